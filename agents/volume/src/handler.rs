//! Handlers that DRBD calls, and for which it waits. They are processes of their own, because the agent may be waiting
//! for DRBD at that time.

use crate::{Connection, Device, Disk};
use api::volume::Record;
use config::NodeId;

/// Event for which DRBD calls a handler.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Handler {
    /// This node is or becomes the primary, and the peer is not connected.
    FencePeer,
    /// This node is about to overwrite blocks of the peer.
    BeforeResyncSource,
}

impl Handler {
    /// All handlers, each with its name for DRBD and its exit status for "continue". 1 means "do not".
    pub const ALL: [(Handler, &'static str, u8); 2] =
        [(Handler::FencePeer, "fence-peer", 4), (Handler::BeforeResyncSource, "before-resync-source", 0)];

    /// Returns `true` if DRBD can still be waiting for this handler. A new connection or its loss ends the wait.
    #[must_use]
    pub fn is_awaited(self, device: &Device) -> bool {
        match self {
            Handler::FencePeer => !device.is_connected(),
            Handler::BeforeResyncSource => device.connection == Connection::Resyncing && device.disk == Disk::UpToDate,
        }
    }

    /// Returns the record that a quorum must store before DRBD continues; `None` if it must not.
    #[must_use]
    pub fn decide(self, me: &NodeId, record: &Record, device: &Device) -> Option<Record> {
        let is_entitled = match self {
            Handler::FencePeer => record.primary.as_ref() == Some(me) && record.current.contains(me),
            // DRBD has found that this copy descends from the other one, whose disk has failed after the last resync.
            Handler::BeforeResyncSource => {
                record.current.contains(me) || !record.is_exact && record.holder(me).is_some()
            }
        };
        (is_entitled && device.disk != Disk::Diskless).then(|| {
            record.then(|it| {
                it.current = [me.clone()].into();
                // The peer can become up to date at any time, and then get writes that this disk fails to store.
                it.is_exact &= self == Handler::FencePeer || it.primary.is_none();
            })
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use api::volume::Holder;

    #[test]
    fn no_copy_overwrites_the_one_that_an_operator_has_chosen() {
        let [alpha, beta] = ["alpha", "beta"].map(|it| NodeId::new(it).unwrap());
        let holders = [&alpha, &beta].map(|it| Some(Holder { node: it.clone(), copy: 1, pool: None }));
        let before = Record { holders, current: [alpha.clone()].into(), formatted: 1, ..Record::default() };
        let copy = api::volume::StoredCopy { id: 0, copy: 1, pool: None, size: 1 };
        let (forced, device) = (crate::force(&before, &beta, Some(&copy), None), Device::default());
        assert_eq!(Handler::BeforeResyncSource.decide(&alpha, &forced, &device), None);
        assert!(Handler::BeforeResyncSource.decide(&beta, &forced, &device).is_some());
    }
}
