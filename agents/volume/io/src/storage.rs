//! Files and logical volumes with the copies. The name of each has that of the volume, and the numbers of the volume
//! and the copy. A copy gets this name when it is complete.
//!
//! DRBD uses a copy through a device of the device mapper. This allows snapshots, and drops discards, which would give
//! the space of a file away.

use crate::Result;
use crate::program::{cannot, is_installed, run};
use api::volume::StoredCopy;
use config::{ResourceId, format_size};
use std::fs::{self, DirBuilder, File};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

/// Directory of the files.
pub(crate) const DIRECTORY: &str = "/var/lib/paceline-volumes";

/// Space that files leave to the host, in bytes.
const RESERVE: u64 = 256 << 20;

/// Option for the commands of LVM. They would hang while they look for signatures on a suspended device.
const SKIP_DRBD: &str = r#"--config=devices/filter=["r|^/dev/drbd|"]"#;

/// Copies of the volumes with one name on this host.
pub(crate) struct Storage<'a>(pub(crate) &'a ResourceId);

/// Returns the bytes that a new copy can have.
pub(crate) fn free_space(pool: Option<&str>) -> Result<u64> {
    if let Some(pool) = pool {
        let free = run(&["vgs", SKIP_DRBD, "--noheadings", "--units=b", "--nosuffix", "--options=vg_free", pool]);
        return free.ok().and_then(|it| it.parse().ok()).ok_or_else(|| format!("has no volume group {pool}"));
    }
    let space = Path::new(DIRECTORY).ancestors().find_map(|it| nix::sys::statvfs::statvfs(it).ok());
    Ok(space.map_or(0, |it| it.blocks_available() * it.fragment_size()).saturating_sub(RESERVE))
}

/// Checks that a copy can get this many bytes more.
pub(crate) fn check_space(pool: Option<&str>, needed: u64) -> Result {
    let (free, place) = (free_space(pool)?, pool.unwrap_or(DIRECTORY));
    let why = || format!("needs {} in {place}, which has room for {}", format_size(needed), format_size(free));
    (free >= needed).then_some(()).ok_or_else(why)
}

/// Opens or creates a file that only root can read. An operator may have created its directory.
pub(crate) fn create_file(path: &Path) -> Result<File> {
    let directory = DirBuilder::new().recursive(true).mode(0o700).create(DIRECTORY);
    directory
        .and_then(|()| File::options().create(true).append(true).mode(0o600).open(path))
        .map_err(cannot("create", path))
}

/// Runs `action` with a loop device for a file. The device goes away with its last user.
pub(crate) fn with_loop_device(file: &Path, action: impl FnOnce(&str) -> Result) -> Result {
    let device = run(&["losetup", "--find", "--show", "--direct-io=on", &file.to_string_lossy()])?;
    action(&device).and(run(&["losetup", "--detach", &device]).map(drop))
}

impl Storage<'_> {
    /// Returns the name of the device that DRBD uses.
    pub(crate) fn mapping(&self) -> String {
        format!("paceline.{}", self.0)
    }

    pub(crate) fn device(&self) -> String {
        format!("/dev/mapper/{}", self.mapping())
    }

    /// Returns the name of a copy; without one, the name during its creation.
    fn name(&self, copy: Option<&StoredCopy>) -> String {
        format!("{}.{}", self.mapping(), copy.map_or("new".to_owned(), |it| format!("{}.{}", it.id, it.copy)))
    }

    fn path(&self, pool: Option<&str>, copy: Option<&StoredCopy>) -> PathBuf {
        pool.map_or(DIRECTORY.into(), |it| Path::new("/dev").join(it)).join(self.name(copy))
    }

    /// Returns the copies. Without `has_pools`, only files are considered.
    pub(crate) fn list(&self, has_pools: bool) -> Result<Vec<StoredCopy>> {
        let parse = |name: &str, pool: Option<&str>, size| {
            let (id, copy) = name.strip_prefix(&self.mapping())?.strip_prefix('.')?.split_once('.')?;
            Some(StoredCopy { id: id.parse().ok()?, copy: copy.parse().ok()?, pool: pool.map(str::to_owned), size })
        };
        let files = fs::read_dir(DIRECTORY).into_iter().flatten().flatten();
        let mut all =
            Vec::from_iter(files.filter_map(|it| parse(it.file_name().to_str()?, None, it.metadata().ok()?.len())));
        if has_pools && is_installed("lvs") {
            let lines =
                run(&["lvs", SKIP_DRBD, "--noheadings", "--units=b", "--nosuffix", "-olv_name,vg_name,lv_size"])?;
            all.extend(lines.lines().filter_map(|line| {
                let [name, pool, size] = Vec::from_iter(line.split_whitespace())[..] else { return None };
                parse(name, Some(pool), size.parse().ok()?)
            }));
        }
        all.sort_by_key(|it| (it.id, it.copy));
        Ok(all)
    }

    /// Creates a copy. `prepare` writes its metadata to [`Storage::device`].
    pub(crate) fn create(&self, copy: &StoredCopy, prepare: impl FnOnce() -> Result) -> Result {
        let (pool, size) = (copy.pool.as_deref(), format!("{}b", copy.size));
        let (draft, path) = (self.path(pool, None), self.path(pool, Some(copy)));
        // An earlier attempt may have been interrupted.
        let _ = self.close().and_then(|()| self.remove(pool, None));
        check_space(pool, copy.size)?;
        match pool {
            // Nothing but this agent may activate it: a file system that is mounted directly would differ from its
            // copy.
            Some(pool) => {
                run(&["lvcreate", SKIP_DRBD, "-y", "-ky", "-K", "-L", &size, "-n", &self.name(None), pool]).map(drop)
            }
            None => allocate(&draft, copy.size),
        }?;
        self.map(&draft, pool.is_some(), copy.size).and_then(|()| prepare()).and(self.close())?;
        match pool {
            Some(pool) => run(&["lvrename", SKIP_DRBD, pool, &self.name(None), &self.name(Some(copy))]).map(drop),
            None => {
                let renamed = File::open(&draft).and_then(|it| it.sync_all()).and_then(|()| fs::rename(&draft, &path));
                renamed.and_then(|()| File::open(DIRECTORY)?.sync_all()).map_err(cannot("create", &path))
            }
        }
    }

    /// Deletes a copy, or the remains of an interrupted creation.
    pub(crate) fn remove(&self, pool: Option<&str>, copy: Option<&StoredCopy>) -> Result {
        let path = self.path(pool, copy);
        match pool {
            Some(_) => run(&["lvremove", SKIP_DRBD, "-y", &path.to_string_lossy()]).map(drop),
            None => fs::remove_file(&path).map_err(cannot("delete", &path)),
        }
    }

    /// Makes a copy available as [`Storage::device`].
    pub(crate) fn open(&self, copy: &StoredCopy) -> Result {
        self.close()?;
        self.map(&self.path(copy.pool.as_deref(), Some(copy)), copy.pool.is_some(), copy.size)
    }

    fn map(&self, path: &Path, is_in_pool: bool, size: u64) -> Result {
        let create =
            |below: &str| run(&["dmsetup", "create", &self.mapping(), "--table", &table(size, below)]).map(drop);
        if !is_in_pool {
            return with_loop_device(path, create);
        }
        let path = path.to_string_lossy();
        run(&["lvchange", SKIP_DRBD, "-ay", "-K", &path]).and_then(|_| create(&path))
    }

    /// Returns the size in sectors, and the device, of the copy that is open.
    pub(crate) fn read_table(&self) -> Result<(String, String)> {
        match Vec::from_iter(run(&["dmsetup", "table", &self.mapping()])?.split(' '))[..] {
            [_, sectors, "snapshot-origin", below] => Ok((sectors.to_owned(), below.to_owned())),
            _ => Err(format!("has an unknown table in {}", self.device())),
        }
    }

    /// Removes [`Storage::device`].
    pub(crate) fn close(&self) -> Result {
        if !Path::new(&self.device()).exists() {
            return Ok(());
        }
        let below = self.read_table().and_then(|(_, it)| {
            fs::read_to_string(format!("/sys/dev/block/{it}/dm/name")).map_err(|error| error.to_string())
        });
        run(&["dmsetup", "remove", "--retry", &self.mapping()])?;
        // Only a logical volume has such a name.
        let _ = below.map(|it| run(&["lvchange", SKIP_DRBD, "-an", &format!("/dev/mapper/{}", it.trim())]));
        Ok(())
    }

    /// Gives the open copy its new size.
    pub(crate) fn extend(&self, copy: &StoredCopy) -> Result {
        let (path, (_, below)) = (self.path(copy.pool.as_deref(), Some(copy)), self.read_table()?);
        if copy.pool.is_some() {
            run(&["lvextend", SKIP_DRBD, "-L", &format!("{}b", copy.size), &path.to_string_lossy()])?;
        } else {
            check_space(None, copy.size.saturating_sub(fs::metadata(&path).map_or(0, |it| it.len())))?;
            allocate(&path, copy.size)?;
            run(&["losetup", "--set-capacity", &format!("/dev/block/{below}")])?;
        }
        run(&["dmsetup", "load", &self.mapping(), "--table", &table(copy.size, &below)])?;
        run(&["dmsetup", "resume", "--nolockfs", &self.mapping()]).map(drop)
    }
}

fn table(size: u64, below: &str) -> String {
    format!("0 {} snapshot-origin {below}", size / 512)
}

/// Reserves the blocks of a file, so that no write fails on a full disk.
fn allocate(path: &Path, size: u64) -> Result {
    let file = create_file(path)?;
    let allocated = nix::fcntl::fallocate(&file, nix::fcntl::FallocateFlags::empty(), 0, size as i64);
    allocated.map_err(Into::into).and_then(|()| file.sync_all()).map_err(cannot("reserve the space of", path))
}
