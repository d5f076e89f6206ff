//! Deletes the copies of a volume on this host, after `paceline volume delete`. The daemon starts this.

use crate::Result;
use crate::cluster::Cluster;
use crate::settings::is_in_sandbox;
use crate::storage::Storage;
use api::volume::{RECORD, set_request};
use config::ResourceId;

/// Returns the exit status.
#[must_use]
pub fn purge(volume: &str) -> u8 {
    let result = ResourceId::new(volume).map_err(|error| error.to_string()).and_then(|name| delete_copies(&name));
    u8::from(result.inspect_err(|why| client::supervisor::log(volume, why)).is_err())
}

fn delete_copies(name: &ResourceId) -> Result {
    let (mut cluster, storage) = (Cluster::new(name), Storage(name));
    let (me, attributes) = cluster.read_attributes()?;
    let Some(record) = attributes.volume(name).flatten().filter(|it| it.is_deleted) else { return Ok(()) };
    // A record that a quorum has not stored yet can be dropped. This change shows that it has.
    let record = record.then(|_| {});
    cluster.store(&record)?;
    if !is_in_sandbox() {
        storage.close()?;
        storage.list(true)?.iter().try_for_each(|it| storage.remove(it.pool.as_deref(), Some(it)))?;
    }
    let rest = record.then(|it| it.holders.iter_mut().for_each(|it| _ = it.take_if(|it| it.node == me)));
    if rest.nodes().next().is_some() {
        return cluster.store(&rest);
    }
    cluster.call(|it| it.request_change(&set_request(format!("{RECORD}{name}"), None))).map(drop)
}
