//! Mounts of a container: directories and files of the node, volumes of the engine, and secrets.

use crate::secret_source::SecretSource;
use std::path::{Path, PathBuf};

/// Directories in which each host has its own devices and sockets, but no data.
const HOST_DIRECTORIES: [&str; 5] = ["/dev", "/proc", "/sys", "/run", "/var/run"];

/// Directories with the programs and settings of a host.
const SYSTEM_DIRECTORIES: [&str; 3] = ["/etc", "/usr", "/lib"];

/// Option of a file system in memory.
const IN_MEMORY: &str = "type=tmpfs";

/// An entry of `mounts`: `[SOURCE:]TARGET[:OPTIONS]`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Mount<'a> {
    /// Path on the node, name of a volume, or reference to a secret; `None` for a new volume at each start.
    pub source: Option<&'a str>,
    /// Path in the container.
    pub target: &'a str,
    /// Options of the engine, separated by commas, such as `ro`.
    pub options: &'a str,
}

impl<'a> Mount<'a> {
    /// Splits an entry into its parts.
    #[must_use]
    pub fn parse(text: &'a str) -> Mount<'a> {
        // A reference has a colon of its own.
        let reference = text.find("}:").filter(|_| text.starts_with("${")).map(|at| (&text[..=at], &text[at + 2..]));
        let Some((source, rest)) = reference.or_else(|| text.split_once(':')) else {
            return Mount { source: None, target: text, options: "" };
        };
        let (target, options) = rest.split_once(':').unwrap_or((rest, ""));
        Mount { source: Some(source), target, options }
    }

    /// Returns the mounts in options of an engine, each with the index of its option.
    pub(crate) fn in_options(options: &[&'a str]) -> Vec<(usize, Mount<'a>)> {
        let find = |(at, option): (usize, &&'a str)| {
            let next = options.get(at + 1).copied().unwrap_or_default();
            let mount = match option.split_once(['=', ' ']).unwrap_or((option, next)) {
                ("-v" | "--volume", value) => Mount::parse(value),
                ("--mount", value) => Mount::parse_long(value)?,
                ("--tmpfs", value) => Mount { source: None, target: value.split(':').next()?, options: IN_MEMORY },
                _ => return None,
            };
            Some((at, mount))
        };
        options.iter().enumerate().filter_map(find).collect()
    }

    /// Returns `true` for a file system in memory.
    pub(crate) fn is_in_memory(self) -> bool {
        self.options.split(',').any(|it| it == IN_MEMORY)
    }

    /// Returns the mount in the value of the engine option `--mount`.
    fn parse_long(text: &'a str) -> Option<Mount<'a>> {
        let get = |names: &[&str]| text.split(',').filter_map(|it| it.split_once('=')).find(|it| names.contains(&it.0));
        let (source, target) = (get(&["source", "src"]).map(|it| it.1), get(&["target", "destination", "dst"])?.1);
        Some(Mount { source, target, options: text })
    }

    /// Returns the source, if it is a reference to a secret.
    #[must_use]
    pub fn secret(self) -> Option<&'a str> {
        self.source.filter(|it| SecretSource::is_reference(it))
    }

    /// Returns `true` if the mount can have data of the service, which must move with it.
    #[must_use]
    pub fn has_data(self) -> bool {
        let is_in = |parents: &[&str]| parents.iter().any(|it| is_within(self.source.unwrap_or_default(), it));
        let is_read_only = self.options.split(',').any(|it| matches!(it, "ro" | "readonly"));
        !(self.secret().is_some() || is_in(&HOST_DIRECTORIES) || is_read_only && is_in(&SYSTEM_DIRECTORIES))
    }
}

impl crate::Container {
    /// Returns each `VOLUME` of its image for which the engine would create a volume. Only a mount at exactly its path
    /// prevents that.
    pub fn unmounted_volumes<'v>(
        &self,
        volumes: impl IntoIterator<Item = &'v String>,
    ) -> impl Iterator<Item = &'v String> {
        let mounts = self.all_mounts();
        let has_option = |start: &str| self.options.iter().any(|it| it.starts_with(start));
        let (is_ignored, is_borrowed) = (has_option("--image-volume=ignore"), has_option("--volumes-from"));
        let keeps =
            move |volume: &Path, target: &str| volume == Path::new(target) || is_ignored && volume.starts_with(target);
        let is_lost = move |it: &&String| !mounts.iter().any(|mount| keeps(&Path::new("/").join(it), mount.target));
        volumes.into_iter().filter(is_lost).filter(move |_| !is_borrowed)
    }

    /// Returns the directory of the node that the mounts put at a path of the container.
    #[must_use]
    pub fn directory_at(&self, path: &str) -> Option<PathBuf> {
        let path = Path::new("/").join(path);
        let above = self.all_mounts().into_iter().filter(|it| path.starts_with(it.target));
        let mount = above.max_by_key(|it| it.target.len())?;
        Some(Path::new(mount.source.filter(|it| it.starts_with('/'))?).join(path.strip_prefix(mount.target).ok()?))
    }

    /// Returns the first named volume of the engine. It exists only on the nodes that have run the container.
    #[must_use]
    pub fn named_volume(&self) -> Option<&str> {
        self.all_mounts()
            .into_iter()
            .filter(|it| it.has_data())
            .find_map(|it| it.source.filter(|it| !it.starts_with('/')))
    }

    fn all_mounts(&self) -> Vec<Mount<'_>> {
        let options = Mount::in_options(&Vec::from_iter(self.options.iter().map(String::as_str)));
        self.mounts.iter().map(|it| Mount::parse(it)).chain(options.into_iter().map(|it| it.1)).collect()
    }
}

/// Returns `true` if a path is `parent` or lies below it.
pub(crate) fn is_within(path: &str, parent: &str) -> bool {
    Path::new(path).starts_with(parent) && !path.split('/').any(|it| it == "..")
}

#[cfg(test)]
mod tests {
    use crate::Container;

    #[test]
    fn only_a_mount_at_its_path_keeps_the_data_of_a_volume() {
        let volume = ["/var/lib/db/data".to_owned()];
        for (mount, option, is_kept) in [
            ("/srv:/var/lib/db/data/", "", true),
            ("/srv:/var/lib/db", "", false),
            ("/srv:/var/lib/db", "--image-volume=ignore", true),
            ("/srv:/srv", "--image-volume=ignore", false),
            ("/srv:/var/lib/db/data/base", "", false),
            ("/srv:/srv", "--env=DATA=/var/lib/db/data", false),
            ("/srv:/srv", "--mount=type=bind,src=/srv,dst=/var/lib/db/data", true),
            ("/srv:/srv", "--tmpfs=/var/lib/db/data:size=1m", true),
        ] {
            let container =
                Container { mounts: vec![mount.into()], options: vec![option.into()], ..Container::default() };
            assert_eq!(container.unmounted_volumes(&volume).next().is_none(), is_kept, "{mount} {option}");
        }
    }
}
