//! Mounts of a container: directories and files of the node, volumes of the engine, and secrets.

use crate::secret_source::SecretSource;
use std::path::Path;

/// Directories in which each host has its own devices and sockets, but no data.
const HOST_DIRECTORIES: [&str; 5] = ["/dev", "/proc", "/sys", "/run", "/var/run"];

/// Directories with the programs and settings of a host.
const SYSTEM_DIRECTORIES: [&str; 3] = ["/etc", "/usr", "/lib"];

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

    /// Returns the mount in the value of the engine option `--mount`, unless it is in memory.
    pub(crate) fn parse_long(text: &'a str) -> Option<Mount<'a>> {
        let get = |names: &[&str]| text.split(',').filter_map(|it| it.split_once('=')).find(|it| names.contains(&it.0));
        let (source, target) = (get(&["source", "src"]).map(|it| it.1), get(&["target", "destination", "dst"])?.1);
        get(&["type"]).is_none_or(|it| it.1 != "tmpfs").then_some(Mount { source, target, options: text })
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

/// Returns `true` if a path is `parent` or lies below it.
pub(crate) fn is_within(path: &str, parent: &str) -> bool {
    Path::new(path).starts_with(parent) && !path.split('/').any(|it| it == "..")
}
