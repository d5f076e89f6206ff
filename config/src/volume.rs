//! Replicated volumes, `[volumes.NAME]`. Each is a resource of a [built-in kind](crate::Shape::Volume) in a promotable
//! clone, and its options are the parameters of this resource.

use crate::written::Resource;
use crate::{AgentRef, Config, ResourceId, Shape};

/// Maximum number of volumes. Each has a port of its own.
pub const MAX_VOLUMES: u8 = 64;

/// Unit of all sizes, in bytes: the default extent of LVM.
const EXTENT: u64 = 4 << 20;

/// Minimum size, in bytes.
pub(crate) const MIN_SIZE: u64 = 64 << 20;

/// Maximum size, in bytes.
pub(crate) const MAX_SIZE: u64 = 256 << 40;

/// Suffixes of sizes, with their powers of 2.
const UNITS: [(&str, u32); 3] = [("T", 40), ("G", 30), ("M", 20)];

/// Options of a volume that not only its agent reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Volume<'c> {
    /// Space of each copy, in bytes.
    pub size: u64,
    /// Directory at which the volume is mounted.
    pub mount: &'c str,
    /// Volume group of LVM; `None` if the copies are files.
    pub pool: Option<&'c str>,
    /// `true` if the traffic between the copies is encrypted.
    pub is_encrypted: bool,
}

/// Parses a size such as `50G`, `1.5 TB` or `512MiB`, and rounds it up to whole extents. All units are powers of 2.
#[must_use]
pub fn parse_size(text: &str) -> Option<u64> {
    let text = text.trim().to_ascii_uppercase();
    let text = text.strip_suffix("IB").or(text.strip_suffix('B')).unwrap_or(&text);
    let (number, power) = UNITS.iter().find_map(|(unit, power)| Some((text.strip_suffix(unit)?, power)))?;
    let bytes = number.trim().parse::<f64>().ok().filter(|it| it.is_finite() && *it > 0.0)? * (1u64 << power) as f64;
    (bytes as u64).checked_next_multiple_of(EXTENT)
}

/// Formats a size with at most one decimal, such as `50G` or `1.5T`.
#[must_use]
pub fn format_size(bytes: u64) -> String {
    let (unit, power) = UNITS.into_iter().find(|(_, power)| bytes >> power > 0).unwrap_or(UNITS[2]);
    format!("{}{unit}", format!("{:.1}", bytes as f64 / (1u64 << power) as f64).trim_end_matches(".0"))
}

impl AgentRef {
    /// Returns `true` for the agent of volumes.
    #[must_use]
    pub fn is_volume(&self) -> bool {
        self.built_in().is_some_and(|kind| kind.shape == Shape::Volume)
    }
}

impl Resource {
    /// Returns the options of the resource, if it is a volume.
    #[must_use]
    pub fn volume(&self) -> Option<Volume<'_>> {
        self.agent().filter(|it| it.is_volume())?;
        let get = |name| self.params.iter().flat_map(|it| &it.values).find(|it| it.name == name)?.value.as_deref();
        Some(Volume {
            size: parse_size(get("size")?)?,
            mount: get("mount")?,
            pool: get("pool"),
            is_encrypted: get("encrypted")? == "true",
        })
    }
}

impl Config {
    /// Returns the volume with this name.
    #[must_use]
    pub fn volume(&self, name: &ResourceId) -> Option<Volume<'_>> {
        self.resources.get(name).filter(|it| it.is_volume())?;
        self.written.chain(name.as_str())?.last()?.volume()
    }

    /// Returns all volumes with their names.
    pub fn volumes(&self) -> impl Iterator<Item = (&ResourceId, Volume<'_>)> {
        let names = self.resources.iter().filter(|(_, agent)| agent.is_volume());
        names.filter_map(|(name, _)| Some((name, self.volume(name)?)))
    }
}

#[cfg(test)]
mod tests {
    use super::{format_size, parse_size};

    #[test]
    fn sizes_are_read_as_people_write_them() {
        for (text, shown) in [("50G", "50G"), ("50 gb", "50G"), ("1.5TiB", "1.5T"), ("65M", "68M"), ("2048m", "2G")] {
            assert_eq!(parse_size(text).map(format_size).as_deref(), Some(shown), "{text}");
        }
        for wrong in ["", "50", "G", "-1G", "0G", "1,5G", "infG", "1e30T", "50K"] {
            assert_eq!(parse_size(wrong), None, "{wrong}");
        }
    }
}
