//! Programs for agents: links to `paceline` under the names of Pacemaker's commands, first in the agents' `PATH`.
//! Agents thus do not call the commands of a Pacemaker that is installed but not in use.
//!
//! Some agents do not search `PATH`: they run `$HA_SBIN_DIR/crm_attribute`, and from the same directory system programs
//! such as `sm-notify`. That directory therefore also has links to all programs in `/usr/sbin`. It is not in `PATH`,
//! because there these links would hide what an administrator has installed in `/usr/local`.

use api::control::AGENT_COMMANDS;
use membership_io::durable;
use std::collections::BTreeMap;
use std::io;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

/// Search path after the directory of links. Agents expect the `sbin` directories.
const PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/// Value of `HA_SBIN_DIR` in Pacemaker.
const SBIN: &str = "/usr/sbin";

/// Programs that public agents run from `HA_SBIN_DIR`. They are linked even if they are missing, because their package
/// may be installed while this daemon runs.
const EXTRA_PROGRAMS: [&str; 4] = ["clvmd", "cmirrord", "lvmconf", "sm-notify"];

/// Creates both directories of links in `state`, and returns the environment variables that agents need to use them.
///
/// # Errors
/// Fails if `paceline` is neither next to this program nor in [`PATH`].
pub(crate) fn create_tools(state: &Path, socket: &Path) -> Result<BTreeMap<String, String>, String> {
    let program = resource_agents_io::find_own_program()
        .ok_or_else(|| format!("the program `paceline` is neither next to this one nor in {PATH}"))?;
    // On a full disk, agents can still use the files of the last daemon.
    let make = |name: &str, links: BTreeMap<String, PathBuf>| {
        let directory = state.join(name);
        if let Err(error) = update_links(&directory, &links) {
            tracing::warn!(%error, "cannot update {}: agents may miss commands", directory.display());
        }
        directory.display().to_string()
    };
    let commands = make("agent-commands", command_links(&program));
    let docker = PATH.split(':').map(|directory| Path::new(directory).join("docker")).find(|it| it.is_file());
    let path = Path::new(&commands).join("docker");
    let written = match docker.map(|real| resource_agents_io::docker_wrapper(&real)) {
        Some(text) if std::fs::read_to_string(&path).is_ok_and(|old| old == text) => Ok(()),
        Some(text) => durable::write(&path, 0o755, text),
        None => durable::remove(&path),
    };
    if let Err(error) = written {
        tracing::warn!(%error, "cannot write {}: containers of agents may survive a stop", path.display());
    }
    let sbin = make("agent-sbin", sbin_links(Path::new(SBIN), &program));
    Ok([
        ("PATH".to_owned(), format!("{commands}:{PATH}")),
        ("HA_SBIN_DIR".to_owned(), sbin),
        ("PACELINE_SOCKET".to_owned(), socket.display().to_string()),
    ]
    .into())
}

/// Returns links from Pacemaker's commands to `program`.
fn command_links(program: &Path) -> BTreeMap<String, PathBuf> {
    AGENT_COMMANDS.iter().map(|name| ((*name).to_owned(), program.to_owned())).collect()
}

/// Returns links for Pacemaker's commands and for all other programs of `directory`.
fn sbin_links(directory: &Path, program: &Path) -> BTreeMap<String, PathBuf> {
    // The directory may not exist.
    let there = std::fs::read_dir(directory).into_iter().flatten().flatten();
    let names = there.filter_map(|entry| entry.file_name().into_string().ok());
    let mut links: BTreeMap<String, PathBuf> =
        names.chain(EXTRA_PROGRAMS.map(str::to_owned)).map(|name| (name.clone(), directory.join(name))).collect();
    links.extend(command_links(program));
    links
}

/// Makes `directory` contain exactly these links, next to its other files. Since the last start, programs may have been
/// installed, removed or moved.
fn update_links(directory: &Path, links: &BTreeMap<String, PathBuf>) -> io::Result<()> {
    std::fs::create_dir_all(directory)?;
    for entry in std::fs::read_dir(directory)? {
        let entry = entry?;
        let wanted = entry.file_name().to_str().and_then(|name| links.get(name));
        if std::fs::read_link(entry.path()).ok().as_ref() != wanted {
            std::fs::remove_file(entry.path())?;
        }
    }
    for (name, program) in links {
        match symlink(program, directory.join(name)) {
            Err(error) if error.kind() != io::ErrorKind::AlreadyExists => return Err(error),
            _ => {}
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn scratch(name: &str) -> PathBuf {
        let directory = std::env::temp_dir().join(format!("paceline-tools-{name}-{}", std::process::id()));
        let _ = std::fs::remove_dir_all(&directory);
        directory
    }

    #[test]
    fn links_point_to_the_program_that_is_there_now() {
        let directory = scratch("commands");
        for program in ["/old/paceline", "/new/paceline"] {
            update_links(&directory, &command_links(Path::new(program))).unwrap();
            for name in AGENT_COMMANDS {
                assert_eq!(std::fs::read_link(directory.join(name)).unwrap(), PathBuf::from(program));
            }
        }
        std::fs::remove_dir_all(&directory).unwrap();
    }

    #[test]
    fn agents_find_their_own_programs_beside_the_commands_and_no_command_of_the_peer() {
        let (system, directory) = (scratch("system"), scratch("sbin"));
        std::fs::create_dir_all(&system).unwrap();
        for name in ["rpc.statd", "crm_failcount"] {
            std::fs::write(system.join(name), "").unwrap();
        }
        update_links(&directory, &sbin_links(&system, Path::new("/p/paceline"))).unwrap();
        let target = |name: &str| std::fs::read_link(directory.join(name)).ok();
        assert_eq!(target("rpc.statd"), Some(system.join("rpc.statd")));
        assert_eq!(target("sm-notify"), Some(system.join("sm-notify")), "its package may come later");
        assert_eq!(target("crm_failcount"), Some(PathBuf::from("/p/paceline")), "not Pacemaker's own");
        std::fs::remove_file(system.join("rpc.statd")).unwrap();
        update_links(&directory, &sbin_links(&system, Path::new("/p/paceline"))).unwrap();
        assert_eq!(target("rpc.statd"), None, "it was removed since");
        for path in [system, directory] {
            std::fs::remove_dir_all(path).unwrap();
        }
    }
}
