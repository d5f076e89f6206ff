//! Volumes that the cluster names for a container. The engine would create anonymous ones, which no later start uses.

use crate::service::SharedState;
use config::{Container, ResourceId};
use std::collections::BTreeMap;
use std::fs;
use std::time::Duration;

/// Option of `image inspect` that prints the id, and then the path of each `VOLUME` in a line. With `.Id`, Docker would
/// read the raw reply, in which a missing `Volumes` is an error.
const IMAGE_FORMAT: &str = "--format={{.ID}}{{range $path, $_ := .Config.Volumes}}\n{{$path}}{{end}}";

impl SharedState {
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
