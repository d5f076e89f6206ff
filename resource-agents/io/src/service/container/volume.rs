//! Places that the cluster prepares for the data of a container: directories in replicated volumes, and named volumes
//! of the engine. The engine would create anonymous ones, which no later start uses.

use crate::service::SharedState;
use config::{Container, Mount, ResourceId};
use resource_agents::{Exit, Invocation};
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::time::Duration;

/// Option of `image inspect` that prints the id, and then the path of each `VOLUME` in a line. With `.Id`, Docker would
/// read the raw reply, in which a missing `Volumes` is an error.
const IMAGE_FORMAT: &str = "--format={{.ID}}{{range $path, $_ := .Config.Volumes}}\n{{$path}}{{end}}";

/// Script that creates the directory `$3` with the files and the owner that `$4` has in the image `$2`. `$0` is the
/// engine, and `$1` the name for a container that never runs. If the image has nothing or a link there, the directory
/// is empty.
const FILL: &str = r#"new=$3.paceline-new; rm -rf "$new"; mkdir -p "$new/files" || exit
"$0" rm --force --volumes "$1" >/dev/null 2>&1
"$0" create --pull=never --name="$1" --entrypoint=none -- "$2" >/dev/null || exit
if "$0" cp "$1:$4" - >"$new/tar" 2>"$new/error"; then
    tar --extract --numeric-owner --file="$new/tar" --directory="$new/files" || exit
else
    grep -qiE 'could not (be found|find the file)|no such container:path' "$new/error" || { cat "$new/error" >&2; exit 1; }
fi
"$0" rm --force --volumes "$1" >/dev/null
find "$new/files" -maxdepth 1 -type l -delete; [ -n "$(ls -A "$new/files")" ] || mkdir "$new/files/empty"
sync --file-system "$new" && find "$new/files" -mindepth 1 -maxdepth 1 -exec mv -T {} "$3" ';' && rm -r "$new""#;

impl SharedState {
    /// Creates the missing sources of mounts in replicated volumes, as the engine fills a new volume of its own.
    pub(in crate::service) async fn create_directories(
        &self,
        id: &ResourceId,
        container: &Container,
        limit: Duration,
    ) -> Result<(), String> {
        let is_in_volume = |source: &&str| container.volumes.iter().any(|it| Path::new(source).starts_with(it));
        for Mount { source, target, .. } in container.mounts.iter().map(|it| Mount::parse(it)) {
            let Some(source) = source.filter(is_in_volume).map(|it| it.trim_end_matches('/')) else { continue };
            let path = source.to_owned();
            if Self::run_blocking(move || Path::new(&path).exists()).await {
                continue;
            }
            let (engine, name) = (container.engine.as_str(), format!("{}.files", self.container_name(id)));
            let words = ["-c", FILL, engine, &name, &container.image, source, target].map(str::to_owned);
            let finished = crate::run(Invocation::new("/bin/sh", words.into(), limit), &self.options.runner).await;
            if finished.exit != Exit::Code(0) {
                return Err(format!(
                    "cannot create {source}: {}",
                    finished.stderr.lines().last().unwrap_or("no reply")
                ));
            }
        }
        Ok(())
    }

    /// Returns options that keep the data of each `VOLUME` without a mount on this node. `apply` refuses such a file,
    /// but an image can change later. Fails if the volume would hide data that the container has had in that place.
    pub(in crate::service) async fn keep_volumes(
        &self,
        id: &ResourceId,
        container: &Container,
        limit: Duration,
    ) -> Result<Vec<String>, String> {
        let words = ["image", "inspect", IMAGE_FORMAT, "--", &container.image].map(str::to_owned);
        let lines = self.run_engine(container, &BTreeMap::new(), words.into(), limit).await.stdout;
        let (name, container) = (self.container_name(id), container.clone());
        Self::run_blocking(move || {
            let volumes = Vec::from_iter(lines.lines().skip(1).filter(|it| !it.is_empty()).map(str::to_owned));
            container.unmounted_volumes(&volumes).map(|path| keep_volume(&name, &container, path)).collect()
        })
        .await
    }
}

fn keep_volume(name: &str, container: &Container, path: &str) -> Result<String, String> {
    let has_files = |it: &std::path::PathBuf| fs::read_dir(it).is_ok_and(|mut files| files.next().is_some());
    if let Some(hidden) = container.directory_at(path).filter(has_files) {
        let hidden = hidden.display();
        return Err(format!("the image has a volume that would hide {hidden}: add \"{hidden}:{path}\" to `mounts`"));
    }
    let path = path.trim_matches('/');
    Ok(format!("--volume={name}.kept-{}:/{path}", path.replace(|it: char| !it.is_ascii_alphanumeric(), "-")))
}
