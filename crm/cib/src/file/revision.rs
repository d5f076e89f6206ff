//! Check that a change is based on the active revision of the cluster file.

use crate::Durable;
use api::control::Refusal;
use api::{ConfigBase, RefusedChange, text_checksum};

impl Durable {
    /// Returns the base for a change of this cluster file.
    #[must_use]
    pub fn base(&self) -> ConfigBase {
        ConfigBase::Text { revision: self.revision, checksum: text_checksum(&self.text) }
    }
}

impl Durable {
    /// Checks that `base`, if given, is the active cluster file.
    pub fn check_base(&self, base: Option<ConfigBase>) -> Result<(), RefusedChange> {
        let now = self.revision;
        let cause = match base {
            Some(base) if base.revision() != now => {
                format!("revision {} was expected, but {now} is active", base.revision())
            }
            Some(base @ ConfigBase::Text { .. }) if base != self.base() => {
                format!("revision {now} was replaced by another file with the same number")
            }
            _ => return Ok(()),
        };
        let message = format!("the cluster file was not changed: {cause}");
        Err(RefusedChange::new(Refusal::Conflict, message, Some("look at the plan again, then apply again")))
    }
}
