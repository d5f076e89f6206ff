//! Checks that a host has what a volume needs.

use crate::cluster::Cluster;
use crate::program::{is_installed, run};
use crate::settings::{Settings, is_in_sandbox};
use crate::storage::{Storage, check_space};
use crate::{Result, drbd};
use api::join_names;
use std::path::Path;

/// Returns the packages and modules that this host lacks, as the rest of a sentence after its name.
#[must_use]
pub fn find_missing_software(has_pool: bool, is_encrypted: bool) -> Option<String> {
    let programs = [
        ("drbdadm", "drbd-utils", true),
        ("dmsetup", "dmsetup", true),
        ("mkfs.ext4", "e2fsprogs", true),
        ("fuser", "psmisc", true),
        ("modprobe", "kmod", true),
        ("nft", "nftables", true),
        ("lvcreate", "lvm2", has_pool),
        ("wg", "wireguard-tools", is_encrypted),
        ("ip", "iproute2", is_encrypted),
    ];
    let missing = programs.into_iter().filter(|(program, _, is_needed)| *is_needed && !is_installed(program));
    let packages = Vec::from_iter(missing.map(|it| it.1)).join(" ");
    let modules = [("drbd", true), ("dm_snapshot", true), ("loop", true), ("wireguard", is_encrypted)].into_iter();
    let lacks = |it: &&str| !Path::new("/sys/module").join(it).exists() && run(&["modprobe", "--dry-run", it]).is_err();
    let modules = || join_names(modules.filter(|it| it.1).map(|it| it.0).filter(lacks));
    match packages.as_str() {
        _ if is_in_sandbox() => None,
        "" => Some(modules()).filter(|it| !it.is_empty()).map(|it| format!("lacks the kernel module {it}")),
        _ => Some(format!("lacks programs; run there: apt-get install --no-install-recommends {packages}")),
    }
}

/// Checks new parameters before the cluster file is applied.
pub(crate) fn validate(settings: &Settings) -> Result {
    let (me, size, pool) = (&settings.options.node, settings.options.size, settings.options.pool.as_deref());
    let mut cluster = Cluster::new(&settings.name);
    let stored = cluster.read_attributes()?.1.volume(&settings.name);
    let addresses = cluster.read_config()?.nodes.get(me).map_or(usize::MAX, |it| it.addresses.len());
    if settings.link >= addresses {
        return Err(format!("`link` is {}, but the first address of {me} is 0, and it has {addresses}", settings.link));
    } else if is_in_sandbox() {
        return Ok(());
    }
    let check_host = || {
        find_missing_software(pool.is_some(), settings.is_encrypted).map_or(Ok(()), Err)?;
        let own = Storage(&settings.name).list(pool.is_some())?.into_iter().filter(|it| it.pool.as_deref() == pool);
        // A spare that lacks room for a growth only stops being one.
        let is_spare = stored.iter().flatten().any(|it| it.holder(me).is_none());
        let needed = if is_spare { 0 } else { size.saturating_sub(own.map(|it| it.size).sum()) };
        let advice =
            if stored.is_none() { format!("; to give it no copy, add avoid = [\"{me}\"]") } else { String::new() };
        check_space(pool, needed).map_err(|why| why + &advice)
    };
    check_host().map_err(|why: String| format!("{me} {why}"))?;
    let has_files = || std::fs::read_dir(settings.mount()).is_ok_and(|mut files| files.next().is_some());
    if !drbd::file(&settings.name).exists() && stored.is_none() && has_files() {
        return Err(format!(
            "the volume would hide the files in {} on {me}; move them to another directory, apply, and then run: \
             paceline volume import {} DIRECTORY",
            settings.mount().display(),
            settings.name
        ));
    }
    Ok(())
}
