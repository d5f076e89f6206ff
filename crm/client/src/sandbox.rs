//! Files of a sandbox, and the description that all its processes read. Clients find its daemons with them.

use crate::failure::Failure;
use config::NodeId;
use serde::{Deserialize, Serialize};
use std::fs;
use std::net::{IpAddr, SocketAddr};
use std::os::unix::fs::{DirBuilderExt, MetadataExt};
use std::path::{Path, PathBuf};

/// Environment variable with the directory of the sandbox.
pub const DIRECTORY_VARIABLE: &str = "PACELINE_SANDBOX";

/// Environment variable that each power supply sets for its daemon: the directory of the node.
pub const MACHINE_VARIABLE: &str = "PACELINE_SANDBOX_MACHINE";

/// Environment variable that each power supply sets for its daemon: the identity of the node's present boot.
pub const BOOT_VARIABLE: &str = "PACELINE_SANDBOX_BOOT";

/// Maximum length of the path of a Unix socket, in bytes.
const MAX_SOCKET_PATH: usize = 107;

/// Directory of a sandbox. All sockets and files have fixed paths in it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Layout {
    dir: PathBuf,
}

/// Description of a sandbox, stored in `sandbox.json`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SandboxDescription {
    /// Name of the cluster.
    pub cluster: String,
    /// Path of the daemon's program.
    pub pacelined: PathBuf,
    /// Nodes of the sandbox.
    pub seats: Vec<SandboxNode>,
    /// Addresses of this host before the sandbox was started; `None` if the description is lost.
    pub addresses: Option<Vec<IpAddr>>,
}

/// Node of a sandbox.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SandboxNode {
    /// Name of the node.
    pub name: NodeId,
    /// Address that the other nodes know. It belongs to the switch.
    pub public: SocketAddr,
    /// Address on which the daemon listens. The switch forwards datagrams to it.
    pub real: SocketAddr,
}

impl Layout {
    /// Returns the sandbox in this directory, by default `$PACELINE_SANDBOX`, else `paceline-sandbox` in
    /// `$XDG_RUNTIME_DIR`, else `/tmp/paceline-sandbox-UID`.
    pub fn find(dir: Option<&Path>) -> Layout {
        let dir = dir
            .map(Path::to_owned)
            .or_else(|| path_variable(DIRECTORY_VARIABLE))
            .or_else(|| path_variable("XDG_RUNTIME_DIR").map(|base| base.join("paceline-sandbox")))
            .unwrap_or_else(|| PathBuf::from(format!("/tmp/paceline-sandbox-{}", nix::unistd::getuid())));
        Layout { dir: std::path::absolute(&dir).unwrap_or(dir) }
    }

    /// Returns the sandbox to which a control socket belongs, if any.
    pub fn of_socket(socket: &Path) -> Option<Layout> {
        let dir = std::path::absolute(socket).ok()?.parent()?.parent()?.to_owned();
        let layout = Layout { dir };
        layout.exists().then_some(layout)
    }

    /// Returns the directory of the sandbox.
    pub fn dir(&self) -> &Path {
        &self.dir
    }

    pub(crate) fn description_file(&self) -> PathBuf {
        self.dir.join("sandbox.json")
    }

    /// Returns the path of the cluster file.
    pub fn cluster_file(&self) -> PathBuf {
        self.dir.join("cluster.toml")
    }

    /// Returns the directory of the fence agent.
    pub fn agents_dir(&self) -> PathBuf {
        self.dir.join("agents")
    }

    /// Returns the directory of the certificate authority.
    pub fn authority_dir(&self) -> PathBuf {
        self.dir.join("ca")
    }

    /// Returns the socket of the switch.
    pub fn switch_socket(&self) -> PathBuf {
        self.dir.join("switch.sock")
    }

    /// Returns the log of the switch.
    pub fn switch_log(&self) -> PathBuf {
        self.dir.join("switch.log")
    }

    /// Returns the directory of a node.
    pub fn node_dir(&self, node: &NodeId) -> PathBuf {
        self.dir.join(node.as_str())
    }

    /// Returns the directory for services of a node. A power failure empties it, like `/run` on a real host.
    pub fn run_dir(&self, node: &NodeId) -> PathBuf {
        self.node_dir(node).join("run")
    }

    /// Returns the socket of a node's power supply.
    pub fn machine_socket(&self, node: &NodeId) -> PathBuf {
        self.node_dir(node).join("machine.sock")
    }

    /// Returns the log of a node's power supply.
    pub fn machine_log(&self, node: &NodeId) -> PathBuf {
        self.node_dir(node).join("machine.log")
    }

    /// Returns the log of a node's daemon.
    pub fn daemon_log(&self, node: &NodeId) -> PathBuf {
        self.node_dir(node).join("daemon.log")
    }

    /// Returns the control socket of a node's daemon.
    pub fn control_socket(&self, node: &NodeId) -> PathBuf {
        self.node_dir(node).join("control.sock")
    }

    /// Returns the file with the local settings of a node's daemon.
    pub fn local_file(&self, node: &NodeId) -> PathBuf {
        self.node_dir(node).join("local.toml")
    }

    /// Returns `true` if there is a sandbox of this user or root, running or not.
    pub fn exists(&self) -> bool {
        self.description_file().is_file() && is_trusted(&self.dir)
    }

    /// Reads the description of the sandbox.
    pub fn description(&self) -> Result<SandboxDescription, Failure> {
        let file = self.description_file();
        // The description names programs to run.
        let is_trusted = is_trusted(&self.dir);
        if !is_trusted && self.dir.exists() {
            return Err(Failure::refused(format!(
                "{} belongs to another user, or others can write to it",
                self.dir.display()
            ))
            .hint("to use another directory: --dir"));
        }
        let text = if is_trusted { fs::read_to_string(&file) } else { Err(std::io::ErrorKind::NotFound.into()) };
        let text = text.map_err(|error| match error.kind() {
            std::io::ErrorKind::NotFound => Failure::refused(format!("there is no sandbox in {}", self.dir.display()))
                .hint("to start one: paceline sandbox up; to use another directory: --dir"),
            _ => Failure::cannot("read", &file, error),
        })?;
        serde_json::from_str(&text).map_err(|error| {
            Failure::refused(format!("{} is damaged", file.display()))
                .because(error)
                .hint("to start a new sandbox: paceline sandbox down, then paceline sandbox up")
        })
    }

    /// Creates the directory, accessible only to this user. Fails if it belongs to another user or is not empty.
    pub fn create_dir(&self) -> Result<(), Failure> {
        let shown = self.dir.display();
        let made = fs::DirBuilder::new().recursive(true).mode(0o700).create(&self.dir);
        made.map_err(|error| Failure::refused(format!("cannot create the directory {shown}")).because(error))?;
        let found = fs::symlink_metadata(&self.dir)
            .map_err(|error| Failure::refused(format!("cannot access {shown}")).because(error))?;
        let other_place = "choose another directory with --dir";
        if !found.is_dir() || found.uid() != nix::unistd::getuid().as_raw() {
            return Err(Failure::refused(format!("{shown} is not a directory owned by this user")).hint(other_place));
        }
        if found.mode() & 0o077 != 0 {
            return Err(Failure::refused(format!(
                "{shown} is accessible to other users (mode {:03o})",
                found.mode() & 0o777
            ))
            .hint(format!("run `chmod 700 {shown}`, or {other_place}: private keys will be stored there")));
        }
        let strange = fs::read_dir(&self.dir)
            .map_err(|error| Failure::refused(format!("cannot read {shown}")).because(error))?
            .next();
        if strange.is_some() {
            return Err(Failure::refused(format!("{shown} is not empty and is not a sandbox")).hint(other_place));
        }
        Ok(())
    }

    /// Fails if a socket path would be longer than the kernel allows.
    pub fn check_path_lengths(&self, nodes: &[NodeId]) -> Result<(), Failure> {
        let longest = nodes.iter().map(|node| self.machine_socket(node)).max_by_key(|path| path.as_os_str().len());
        match longest {
            Some(path) if path.as_os_str().len() > MAX_SOCKET_PATH => Err(Failure::refused(format!(
                "the socket {} would have a path of {} bytes, and the kernel accepts at most {MAX_SOCKET_PATH}",
                path.display(),
                path.as_os_str().len()
            ))
            .hint("choose a shorter path with --dir")),
            _ => Ok(()),
        }
    }
}

impl SandboxDescription {
    /// Writes the description. From then on, the directory is a sandbox.
    pub fn save(&self, layout: &Layout) -> Result<(), Failure> {
        let file = layout.description_file();
        let text = serde_json::to_string_pretty(self).expect("names, paths and addresses can be written as JSON");
        fs::write(&file, text).map_err(|error| Failure::cannot("write", &file, error))
    }

    /// Returns the node with this name. If there is none, the error lists all nodes.
    pub fn find_node(&self, name: &str) -> Result<&SandboxNode, Failure> {
        self.seats.iter().find(|seat| seat.name.as_str() == name).ok_or_else(|| {
            let names: Vec<&str> = self.seats.iter().map(|seat| seat.name.as_str()).collect();
            Failure::refused(format!("the sandbox has no node {name}"))
                .hint(format!("its nodes are {}", names.join(", ")))
        })
    }
}

/// Returns `true` if only this user and root can change a directory, and the link to it.
pub fn is_trusted(dir: &Path) -> bool {
    let is_own = |found: &fs::Metadata| [0, nix::unistd::geteuid().as_raw()].contains(&found.uid());
    dir.symlink_metadata().is_ok_and(|it| is_own(&it))
        && dir.metadata().is_ok_and(|it| is_own(&it) && it.mode() & 0o022 == 0)
}

/// Returns the path in an environment variable; `None` if it is unset or empty.
pub(crate) fn path_variable(name: &str) -> Option<PathBuf> {
    std::env::var_os(name).filter(|value| !value.is_empty()).map(PathBuf::from)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_socket_path_that_is_too_long_is_refused_with_its_length() {
        let layout = Layout::find(Some(Path::new(&format!("/tmp/{}", "x".repeat(89)))));
        let node = [NodeId::new("alpha").unwrap()];
        let text = layout.check_path_lengths(&node).unwrap_err().to_string();
        assert!(text.contains("113 bytes") && text.contains("107"), "{text}");
        assert!(Layout::find(Some(Path::new("/tmp/x"))).check_path_lengths(&node).is_ok());
    }

    #[test]
    fn a_sandbox_that_others_can_write_to_is_not_used() {
        use std::os::unix::fs::{PermissionsExt, symlink};
        let dir = tempfile::tempdir().unwrap();
        let layout = Layout::find(Some(dir.path()));
        let empty = SandboxDescription { cluster: "c".into(), pacelined: "/x".into(), seats: vec![], addresses: None };
        empty.save(&layout).unwrap();
        assert!(layout.exists() && layout.description().is_ok());
        let link = dir.path().join("link");
        symlink(dir.path(), &link).unwrap();
        fs::set_permissions(dir.path(), fs::Permissions::from_mode(0o777)).unwrap();
        for untrusted in [layout, Layout::find(Some(&link))] {
            assert!(!untrusted.exists());
            assert!(untrusted.description().unwrap_err().to_string().contains("another user"));
        }
    }

    #[test]
    fn a_directory_open_to_others_or_with_other_things_in_it_is_refused() {
        use std::os::unix::fs::PermissionsExt;
        let dir = tempfile::tempdir().unwrap();
        fs::set_permissions(dir.path(), fs::Permissions::from_mode(0o755)).unwrap();
        let layout = Layout::find(Some(dir.path()));
        assert!(layout.create_dir().unwrap_err().to_string().contains("mode 755"));
        fs::set_permissions(dir.path(), fs::Permissions::from_mode(0o700)).unwrap();
        layout.create_dir().unwrap();
        fs::write(dir.path().join("thesis.txt"), "important").unwrap();
        assert!(layout.create_dir().unwrap_err().to_string().contains("not empty"));
    }
}
