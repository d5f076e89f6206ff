//! Keys of nodes on disks with SCSI reservations. `fence_scsi` would request the data for them from Corosync.
//!
//! A key begins with four digits of the MD5 hash of the cluster's name, as in that agent. With its `key_value=hash`,
//! four digits of the hash of the node's name follow, and otherwise the position of the node in `corosync.conf`.

use crate::device::Device;
use md5::{Digest, Md5};

/// Agent for disks with one path, or whose paths it registers itself.
pub const FENCE_SCSI: &str = "fence_scsi";

/// Agent for disks of multipathd.
const FENCE_MPATH: &str = "fence_mpath";

fn short_hash(name: &str) -> String {
    Md5::digest(name)[..2].iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Returns the key that `fence_scsi` under Corosync gives by default to the node at this position, from 0.
#[must_use]
pub fn corosync_key(cluster: &str, position: usize) -> String {
    format!("{}{position:04}", short_hash(cluster))
}

impl Device {
    /// Returns `true` if the device locks nodes out of a disk by their keys.
    #[must_use]
    pub fn uses_reservations(&self) -> bool {
        [FENCE_SCSI, FENCE_MPATH].contains(&self.agent.as_str())
    }

    /// Replaces the plugs of such a device by keys. A hexadecimal plug is a key already, unless it is the node's name.
    pub(crate) fn assign_keys(&mut self, cluster: &str) {
        if !self.uses_reservations() || self.parameter(&["key", "plug", "port"]).is_some() {
            return;
        }
        for (node, plug) in &mut self.plugs {
            let given = u64::from_str_radix(plug.trim_start_matches("0x"), 16).ok().filter(|_| plug != node.as_str());
            let key = given.map_or_else(|| short_hash(cluster) + &short_hash(plug), |key| format!("{key:x}"));
            // The agents compare it with the output of programs, which has no leading zeros.
            *plug = key.trim_start_matches('0').to_owned();
        }
        self.plug_parameter = (self.agent == FENCE_SCSI).then(|| "key".to_owned()).or(self.plug_parameter.take());
    }
}

#[cfg(test)]
mod tests {
    fn keys(agent: &str, nodes: &str) -> Result<Vec<String>, String> {
        let text = format!(
            "cluster.name = 'shop'\nnodes.alpha.addresses = ['a']\nnodes.beef.addresses = ['b']\n\
             [fencing.disk]\nagent = '{agent}'\nparams.devices = '/dev/sdb'\nnodes = {nodes}"
        );
        let parsed = crate::parse(&text);
        let config = parsed.config.ok_or_else(|| format!("{:?}", parsed.problems))?;
        Ok(config.devices["disk"].plugs.values().cloned().collect())
    }

    #[test]
    fn keys_follow_from_the_names_unless_they_are_given() {
        assert_eq!(keys("fence_scsi", "'all'").unwrap(), ["fb542c17", "fb543490"]);
        assert_eq!(keys("fence_mpath", "{ alpha = '0x0A', beef = '2' }").unwrap(), ["a", "2"]);
        assert!(keys("fence_scsi", "{ alpha = '1', beef = '01' }").unwrap_err().contains("a key of its own"));
        assert!(keys("fence_scsi", "{ alpha = '1', beef = '0' }").unwrap_err().contains("a key of its own"));
    }
}
