//! Host of a sandbox. It has no device: the nodes share the directory of the volume, and a copy catches up in a moment.

use crate::Result;
use crate::cluster::Cluster;
use crate::host::Host;
use crate::settings::Settings;
use api::volume::{CopyState, StoredCopy};
use std::time::{Duration, Instant};
use volume::{Action, Connection, Device, Disk, Mount, Observation, Snapshot};

/// Time in which a copy catches up.
const COPY_TIME: Duration = Duration::from_secs(2);

#[derive(Default)]
pub(crate) struct Imitation {
    device: Option<Device>,
    mount: Mount,
    /// Time since which the peer has been connected.
    connected: Option<Instant>,
}

impl Host for Imitation {
    fn observe(&mut self, settings: &Settings, cluster: Option<Snapshot>) -> Result<Observation> {
        let (me, record) = (&settings.options.node, cluster.as_ref().and_then(|it| it.record.as_ref()));
        let copy = record.and_then(|it| {
            let own = it.holder(me)?;
            Some(StoredCopy { id: it.id, copy: own.copy, pool: own.pool.clone(), size: it.size })
        });
        if let Some((device, (cluster, record))) = self.device.as_mut().zip(cluster.as_ref().zip(record)) {
            let peer = record.peer(me).and_then(|it| cluster.reports.get(&it.node)).map(|it| it.state);
            let peer = peer.filter(|it| *it != CopyState::Spare && device.connection != Connection::StandAlone);
            self.connected = peer.map(|_| self.connected.unwrap_or_else(Instant::now));
            let is_new = record.formatted == 0 || self.connected.is_some_and(|it| it.elapsed() > COPY_TIME);
            let has_all =
                [record.current.contains(me), record.peer(me).is_some_and(|it| record.current.contains(&it.node))];
            [device.disk, device.peer_disk] =
                has_all.map(|it| if it || is_new { Disk::UpToDate } else { Disk::Outdated });
            device.connection = match device.connection {
                Connection::StandAlone => Connection::StandAlone,
                _ if peer.is_none() => Connection::Connecting,
                _ if is_new || has_all == [true; 2] => Connection::Established,
                _ => Connection::Resyncing,
            };
            device.peer_disk = if peer.is_some() { device.peer_disk } else { Disk::Outdated };
            device.is_peer_primary = peer == Some(CopyState::Mounted);
        }
        let (device, mount, stored) = (self.device, self.mount, Vec::from_iter(copy));
        Ok(Observation { cluster, device, mount, stored, proven: None, obstacle: None, wall_ms: client::wall_ms() })
    }

    fn run(&mut self, settings: &Settings, cluster: &mut Cluster, action: Action) -> Result {
        let mut device = self.device.unwrap_or_default();
        match action {
            Action::Store(record) => return cluster.store(&record),
            Action::Connect(_) => device.connection = Connection::Connecting,
            Action::Disconnect => device.connection = Connection::StandAlone,
            Action::Promote { .. } | Action::Demote => device.is_primary = action != Action::Demote,
            Action::Mount => {
                // Without root, the directory of a real cluster file cannot be created.
                let _ = std::fs::create_dir_all(settings.mount());
                self.mount = Mount::Writable;
            }
            Action::Unmount => self.mount = Mount::Absent,
            _ => {}
        }
        self.device = (!matches!(action, Action::Down { .. })).then_some(device);
        Ok(())
    }

    fn public_key(&self) -> Option<String> {
        None
    }
}
