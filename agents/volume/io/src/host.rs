//! Observes and changes the real host.

use crate::cluster::Cluster;
use crate::drbd::{self, Configuration};
use crate::program::{cannot, run};
use crate::settings::Settings;
use crate::storage::{self, Storage};
use crate::tunnel::{self, Keys};
use crate::{Result, file_system, firewall, snapshot};
use api::volume::{Record, StoredCopy};
use sha2::{Digest, Sha256};
use std::net::{SocketAddr, ToSocketAddrs};
use std::time::{Duration, Instant};
use volume::{Action, Link, Mount, Observation, Snapshot};

/// Time after which the copies and the free space are read again.
const LISTING_TIME: Duration = Duration::from_secs(30);

/// Host of an instance: a real one, or an imitation.
pub(crate) trait Host {
    /// Returns the state of the host, together with that of the cluster.
    fn observe(&mut self, settings: &Settings, cluster: Option<Snapshot>) -> Result<Observation>;
    /// Runs an action.
    fn run(&mut self, settings: &Settings, cluster: &mut Cluster, action: Action) -> Result;
    /// Returns the public key for the tunnel.
    fn public_key(&self) -> Option<String>;
}

#[derive(Default)]
pub(crate) struct RealHost {
    keys: Option<Keys>,
    /// Last record that was observed.
    record: Record,
    /// Minor number of the device at the last observation.
    minor: u32,
    /// Number of errors that the file system had when it was mounted.
    known_errors: u64,
    stored: Vec<StoredCopy>,
    obstacle: Option<String>,
    /// Time at which these two were read, and the sum of the numbers of the copies in the record then.
    listed: Option<(Instant, u64)>,
}

/// Returns the file with the numbers of the volume and of the copy that has kept its proof.
fn proof_file(settings: &Settings) -> std::path::PathBuf {
    drbd::file(&settings.name).with_extension("proof")
}

impl RealHost {
    pub(crate) fn new(keys: Option<Keys>) -> RealHost {
        RealHost { keys, ..RealHost::default() }
    }

    fn update_listing(&mut self, settings: &Settings) {
        let (pool, holders) = (settings.options.pool.as_deref(), self.record.holders.iter().flatten());
        let mut pools = holders.map(|it| &it.pool).chain(self.stored.iter().map(|it| &it.pool));
        let has_pools = pool.is_some() || pools.any(Option::is_some);
        let listed = Storage(&settings.name).list(has_pools).map(|all| self.stored = all);
        let former = self.stored.iter().filter(|it| it.id == self.record.id && it.pool.as_deref() == pool);
        let needed = settings.options.size.max(self.record.size).saturating_sub(former.map(|it| it.size).sum());
        self.obstacle = listed.and_then(|()| storage::check_space(pool, needed)).err();
        self.listed = Some((Instant::now(), self.record.holders.iter().flatten().map(|it| it.copy).sum()));
    }

    /// Writes the configuration. DRBD does not use the addresses before it connects.
    fn configure(&self, settings: &Settings, connection: Option<([SocketAddr; 2], &str)>) -> Result {
        let unused = tunnel::inner_addresses(self.record.number, 0).map(|it| (it, self.record.port()).into());
        let ((addresses, secret), disk) = (connection.unwrap_or((unused, "none")), Storage(&settings.name).device());
        drbd::configure(&settings.name, &Configuration { number: self.record.number, disk: &disk, addresses, secret })
    }

    fn attach(&self, settings: &Settings, copy: &StoredCopy) -> Result {
        let _ = std::fs::remove_file(proof_file(settings));
        self.configure(settings, None)?;
        Storage(&settings.name).open(copy)?;
        ["new-resource", "new-minor", "attach"].into_iter().try_for_each(|it| drbd::administer(&settings.name, &[it]))
    }

    fn connect(&self, settings: &Settings, password: &str, link: &Link) -> Result {
        let Record { id, number, holders, .. } = &self.record;
        let resolve = |host: &str| {
            let found = (host, self.record.port()).to_socket_addrs().ok().and_then(|mut all| all.next());
            found.ok_or_else(|| format!("cannot find the address of {host}"))
        };
        let addresses = match (&self.keys, &link.key) {
            (Some(keys), Some(peer_key)) => {
                let slot = u8::from(holders[0].as_ref() == Some(&link.peer));
                tunnel::open(*number, slot, keys, peer_key, resolve(&link.addresses[1])?)?;
                tunnel::inner_addresses(*number, slot).map(|it| (it, self.record.port()).into())
            }
            (None, None) => [resolve(&link.addresses[0])?, resolve(&link.addresses[1])?],
            _ => return Err(format!("has another value of `encrypted` than on {}", link.peer.node)),
        };
        firewall::protect(*number, addresses, self.keys.as_ref().map(|_| tunnel::interface(*number)).as_deref())?;
        // Only the two copies in the record get the same secret.
        let secret = Sha256::digest(format!("{password} {id} {}", serde_json::json!(holders)));
        self.configure(settings, Some((addresses, &format!("{secret:x}")[..48])))?;
        drbd::administer(&settings.name, if link.discards { &["connect", "--discard-my-data"] } else { &["connect"] })
    }

    /// Removes the device, and all that it has needed.
    fn take_down(&self, settings: &Settings) -> Result {
        let (name, file) = (&settings.name, drbd::file(&settings.name));
        if drbd::read_state(name)?.is_some() {
            drbd::administer(name, &["down"])?;
        }
        snapshot::abandon(name);
        drbd::number_of(self.minor).into_iter().for_each(firewall::remove);
        Storage(name).close().and_then(|()| drbd::number_of(self.minor).map_or(Ok(()), tunnel::close))?;
        std::fs::remove_file(&file).map_err(cannot("delete", &file))
    }
}

impl Host for RealHost {
    fn observe(&mut self, settings: &Settings, cluster: Option<Snapshot>) -> Result<Observation> {
        if let Some(record) = cluster.as_ref().and_then(|it| it.record.as_ref()) {
            self.record.clone_from(record);
        }
        let (device, minor) = drbd::read_state(&settings.name)?.unzip();
        self.minor = minor.unwrap_or(self.minor);
        if device.is_none() && drbd::file(&settings.name).exists() {
            self.take_down(settings)?;
        }
        let copies: u64 = self.record.holders.iter().flatten().map(|it| it.copy).sum();
        if self.listed.is_none_or(|(at, known)| device.is_none() && (at.elapsed() > LISTING_TIME || known != copies)) {
            self.update_listing(settings);
        }
        snapshot::remove_unused(&settings.name);
        let mount = minor.map_or(Ok(Mount::Absent), |it| file_system::read_state(it, self.known_errors))?;
        let (stored, obstacle) = (self.stored.clone(), self.obstacle.clone());
        let proof = std::fs::read_to_string(proof_file(settings)).unwrap_or_default();
        let proven = proof.strip_prefix(&format!("{} ", self.record.id)).and_then(|it| it.parse().ok());
        Ok(Observation { cluster, device, mount, stored, proven, obstacle, wall_ms: client::wall_ms() })
    }

    fn run(&mut self, settings: &Settings, cluster: &mut Cluster, action: Action) -> Result {
        let (storage, minor) = (Storage(&settings.name), self.minor);
        let administer = |words: &[&str]| drbd::administer(&settings.name, words);
        // After a growth, DRBD finds its metadata by the size that it has last noted on the host.
        let note_size = || administer(&["check-resize"]).and_then(|()| run(&["sync", "-f", "/var/lib/drbd"]).map(drop));
        if matches!(action, Action::Create(_) | Action::Delete(_) | Action::Extend(_) | Action::Down { .. }) {
            self.listed = None;
        }
        match action {
            // The first record is stored by one node, so two do not create the password at once.
            Action::Store(record) => cluster.password().and_then(|_| cluster.store(&record)),
            Action::Create(copy) => {
                self.configure(settings, None)?;
                storage.create(&copy, || administer(&["create-md", "--force"]))
            }
            Action::Delete(copy) => storage.remove(copy.pool.as_deref(), Some(&copy)),
            Action::Extend(copy) => note_size().and_then(|()| storage.extend(&copy)),
            Action::Attach(copy) => self.attach(settings, &copy),
            Action::Down { keeps_proof } => {
                self.take_down(settings)?;
                // A host has only one copy of a volume at a time.
                let (path, copy) =
                    (proof_file(settings), self.stored.iter().find(|it| keeps_proof && it.id == self.record.id));
                copy.map_or(Ok(()), |it| {
                    std::fs::write(&path, format!("{} {}", it.id, it.copy)).map_err(cannot("write", &path))
                })
            }
            Action::Connect(link) => self.connect(settings, &cluster.password()?, &link),
            Action::Disconnect => administer(&["disconnect", "--force"]),
            Action::SkipFirstCopy => administer(&["new-current-uuid", "--clear-bitmap"]),
            Action::Promote { is_forced: true } => administer(&["primary", "--force"]),
            Action::Promote { is_forced: false } => administer(&["primary"]),
            Action::Demote => file_system::release(minor, settings.mount(), || administer(&["secondary"])),
            Action::Format => file_system::format(minor),
            Action::Grow => {
                // The new parts of files have only zeros. Those of logical volumes must be copied.
                let are_files = self.record.holders.iter().flatten().all(|it| it.pool.is_none());
                let clean = are_files.then_some("--assume-clean");
                administer(&Vec::from_iter(
                    ["--", "--assume-peer-has-space"].into_iter().chain(clean).chain(["resize"]),
                ))?;
                file_system::grow(minor, self.record.size)
            }
            Action::Mount => file_system::mount(minor, settings.mount()).map(|errors| self.known_errors = errors),
            Action::Unmount => file_system::unmount(minor, settings.mount()),
            Action::Detach => {
                file_system::kill_users(minor);
                administer(&["detach", "--force"])
            }
            // A failed stop gets the node fenced instead.
            Action::Resume if std::fs::read("/proc/fs/nfsd/threads").is_ok_and(|it| it != b"0\n") => {
                Err("cannot give up its writes: the NFS server would acknowledge them".to_owned())
            }
            Action::Resume => administer(&["resume-io"]),
            Action::Compare => administer(&["verify"]),
        }
    }

    fn public_key(&self) -> Option<String> {
        self.keys.as_ref().map(|it| it.public.clone())
    }
}
