//! A real registry of images on the client's host, and container engines that use it.

use super::hosts::Hosts;
use super::programs::{KilledOnDrop, run};
use super::sandbox::poll_until;
use super::systemd_host::{self, SystemdHost};
use std::fs;
use std::process::{Command, Stdio};

/// Address of the registry.
pub const REGISTRY: &str = "10.77.0.4:5000";

/// Registry of images, which ends with the value. The next one has the same images.
pub struct Registry {
    _process: KilledOnDrop,
}

impl Registry {
    pub fn start(hosts: &Hosts) -> Result<Registry, String> {
        let (file, store) = (hosts.directory.join("registry.yml"), hosts.directory.join("registry"));
        let settings =
            format!("version: 0.1\nstorage: {{filesystem: {{rootdirectory: {store:?}}}}}\nhttp: {{addr: ':5000'}}\n");
        fs::write(&file, settings).map_err(|error| error.to_string())?;
        let (mut command, client) = (Command::new("ip"), hosts.network_of("client"));
        command.args(["netns", "exec", &client, "docker-registry", "serve"]).arg(file);
        let process = command.stdout(Stdio::null()).stderr(Stdio::null()).spawn().map_err(|it| it.to_string())?;
        let registry = Registry { _process: KilledOnDrop(process) };
        let replies = || Ok(run("ip", &["netns", "exec", &client, "curl", "-sf", "-m", "1", REGISTRY]).is_ok());
        poll_until(replies, || "the registry does not start".to_owned()).map(|()| registry)
    }
}

/// Lets podman run, and find the images of all registries in that of the test.
pub fn set_up_podman(host: &SystemdHost) -> Result<(), String> {
    host.write("etc/containers/containers.conf", systemd_host::CONTAINERS)?;
    let entry = |prefix| format!("[[registry]]\nprefix = \"{prefix}\"\nlocation = \"{REGISTRY}\"\ninsecure = true\n");
    host.write("etc/containers/registries.conf", &[REGISTRY, "docker.io", "ghcr.io"].map(entry).concat())?;
    // This driver works on the overlay of the host. A new storage also gets the default network backend.
    host.write(
        "etc/containers/storage.conf",
        "[storage]\ndriver = \"vfs\"\nrunroot = \"/run/containers/storage\"\ngraphroot = \"/srv/containers\"\n",
    )
}

/// Starts Docker at each boot, and lets it use the registry.
pub fn set_up_docker(host: &mut SystemdHost) -> Result<(), String> {
    host.add_volume("/var/lib/docker".as_ref())?;
    host.write(
        "etc/docker/daemon.json",
        &format!(r#"{{"storage-driver": "vfs", "insecure-registries": ["{REGISTRY}"]}}"#),
    )?;
    host.link("/lib/systemd/system/docker.service", "etc/systemd/system/bus.target.wants/docker.service")
}
