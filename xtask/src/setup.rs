//! `cargo xtask setup`: installs the packages that the ignored tests need. No other command installs Debian packages.

use anyhow::{Result, ensure};
use clap::Args;
use std::path::Path;
use std::process::{Command, Stdio};

#[derive(Args)]
pub struct SetupOptions {
    /// Also install the packages for `cargo xtask nightly`
    #[arg(long)]
    nightly: bool,
    /// Only list the missing packages
    #[arg(long)]
    dry_run: bool,
}

/// Package, possible paths of a file that it contains, and the subject of the tests that need it.
type Package = (&'static str, &'static str, &'static str);

const NEEDED: [Package; 40] = [
    ("ansible-core", "/usr/bin/ansible-playbook", "the Ansible role"),
    ("libpam-systemd", "/usr/share/pam-configs/systemd", "login sessions"),
    ("openssh-server", "/usr/sbin/sshd", "`--cluster`, and a virtual machine"),
    ("iproute2", "/usr/sbin/ip /sbin/ip /bin/ip", "network namespaces"),
    ("nftables", "/usr/sbin/nft", "partitions"),
    ("iputils-arping", "/usr/bin/arping", "address takeover"),
    ("resource-agents", "/usr/lib/ocf/resource.d/heartbeat/IPaddr2", "real OCF agents"),
    ("pacemaker-resource-agents", "/usr/lib/ocf/resource.d/pacemaker/Stateful", "promotable agents"),
    ("resource-agents-paf", "/usr/lib/ocf/resource.d/heartbeat/pgsqlms", "PostgreSQL replication"),
    ("libxml2-utils", "/usr/bin/xmllint", "agents that read the CIB"),
    ("pacemaker-cli-utils", "/usr/sbin/crm_mon", "the tools of Pacemaker"),
    ("nginx-light", "/usr/sbin/nginx", "a real web server"),
    ("fence-agents", "/usr/sbin/fence_dummy", "real fence agents"),
    ("openipmi", "/usr/bin/ipmi_sim", "management boards"),
    ("ipmitool", "/usr/bin/ipmitool", "management boards"),
    ("python3-pyghmi", "/usr/lib/python3/dist-packages/pyghmi", "a second implementation of IPMI"),
    ("sbd", "/usr/sbin/sbd", "messages on shared disks"),
    ("bindfs", "/usr/bin/bindfs", "disks that hang"),
    ("python3", "/usr/bin/python3", "Redfish boards"),
    ("faketime", "/usr/bin/faketime", "wrong clocks"),
    ("openssl", "/usr/bin/openssl", "Redfish boards"),
    ("systemd-container", "/usr/bin/systemd-nspawn", "a host with its own systemd"),
    ("postgresql-15", "/usr/lib/postgresql/15/bin/postgres", "a real database"),
    ("python3-psycopg2", "/usr/lib/python3/dist-packages/psycopg2", "a client of that database"),
    ("postfix", "/usr/sbin/postfix", "a unit that only starts others"),
    ("redis-server", "/usr/bin/redis-server", "a unit with an alias, and Redis with replication"),
    ("drbd-utils", "/usr/lib/ocf/resource.d/linbit/drbd", "cluster files with DRBD"),
    ("kmod", "/usr/sbin/modprobe /sbin/modprobe", "managed file systems"),
    ("psmisc", "/usr/bin/fuser", "managed file systems"),
    ("podman", "/usr/bin/podman", "containers"),
    ("runc", "/usr/sbin/runc /usr/bin/runc", "containers"),
    ("docker.io", "/usr/sbin/dockerd /usr/bin/dockerd", "containers of docker"),
    ("docker-registry", "/usr/bin/docker-registry", "a registry of images"),
    ("aardvark-dns", "/usr/lib/podman/aardvark-dns", "names of containers"),
    ("iptables", "/usr/sbin/iptables", "networks of containers"),
    ("busybox-static", "/bin/busybox", "containers"),
    ("prometheus", "/usr/bin/prometheus", "a real Prometheus"),
    ("tmux", "/usr/bin/tmux", "`paceline monitor`"),
    ("curl", "/usr/bin/curl", "other clients of the daemon"),
    ("valgrind", "/usr/bin/valgrind", "instruction counts"),
];

/// Packages for the nightly run.
const NEEDED_AT_NIGHT: [Package; 26] = [
    ("pgbackrest", "/usr/bin/pgbackrest", "backups of PostgreSQL"),
    ("pgbouncer", "/usr/sbin/pgbouncer", "a pooler for PostgreSQL"),
    ("keepalived", "/usr/sbin/keepalived", "the comparison with keepalived"),
    ("etcd-server", "/usr/bin/etcd", "Patroni"),
    ("python3-pip", "/usr/lib/python3/dist-packages/pip", "Patroni"),
    ("python3-boto3", "/usr/lib/python3/dist-packages/boto3", "fencing in AWS"),
    ("rpm", "/usr/bin/rpmbuild", "the RPM"),
    ("gnupg", "/usr/bin/gpg", "the apt repository"),
    ("apt-utils", "/usr/bin/apt-ftparchive", "the apt repository"),
    ("haproxy", "/usr/sbin/haproxy", "a load balancer"),
    ("mariadb-server", "/usr/sbin/mariadbd", "a Galera cluster"),
    ("rsync", "/usr/bin/rsync", "a Galera cluster"),
    ("libvirt-daemon-system", "/usr/sbin/libvirtd", "a virtual machine"),
    ("binutils", "/usr/bin/as", "a virtual machine"),
    ("qemu-system-x86", "/usr/bin/qemu-system-x86_64", "virtual and emulated machines"),
    ("qemu-utils", "/usr/bin/qemu-img", "emulated machines"),
    ("mmdebstrap", "/usr/bin/mmdebstrap", "emulated machines"),
    ("libnfs-utils", "/usr/bin/nfs-cp", "an NFS server"),
    ("pacemaker", "/usr/sbin/pacemakerd", "a cluster of Pacemaker"),
    ("pcs", "/usr/sbin/pcs", "a cluster of Pacemaker"),
    ("python3-venv", "/usr/share/doc/python3-venv", "generated clients"),
    ("chromium", "/usr/bin/chromium", "`paceline console`"),
    ("cockpit-ws", "/usr/lib/cockpit/cockpit-ws", "the page for Cockpit"),
    ("cockpit-bridge", "/usr/bin/cockpit-bridge", "the page for Cockpit"),
    ("npm", "/usr/bin/npm", "`paceline console`"),
    ("iputils-ping", "/usr/bin/ping /bin/ping", "services that need the network"),
];

fn is_installed(files: &str) -> bool {
    files.split(' ').any(|file| Path::new(file).exists())
}

/// Directory for Docker Compose, and its package in conda-forge. Debian 12 has only version 1.
const COMPOSE: [&str; 2] = ["/var/cache/paceline-e2e/compose", "docker-compose=5.5.1"];

/// Installs the missing packages. Fails without root, apt or micromamba, and if a package cannot be installed.
pub fn run(options: &SetupOptions) -> Result<bool> {
    install_debian_packages(options)?;
    let [directory, package] = COMPOSE;
    if !Path::new(directory).join("bin/docker-compose").exists() {
        println!("missing: {package} from conda-forge, for the import of compose files");
        let mut create = Command::new("micromamba");
        create.args(["create", "-qy", "-c", "conda-forge", "-p", directory, package]).stdin(Stdio::null());
        let is_done = options.dry_run || create.status().is_ok_and(|status| status.success());
        ensure!(is_done, "cannot install {package}: this needs root, and micromamba in PATH");
    }
    Ok(true)
}

fn install_debian_packages(options: &SetupOptions) -> Result<()> {
    let needed = NEEDED.iter().chain(NEEDED_AT_NIGHT.iter().filter(|_| options.nightly));
    let missing: Vec<_> = needed.filter(|(_, files, _)| !is_installed(files)).collect();
    for (package, _, purpose) in &missing {
        println!("missing: {package}, for {purpose}");
    }
    if missing.is_empty() {
        println!("all Debian packages are installed");
    }
    if missing.is_empty() || options.dry_run {
        return Ok(());
    }
    ensure!(Path::new("/usr/bin/apt-get").exists(), "cannot install the packages: this needs Debian 12");
    ensure!(nix::unistd::geteuid().is_root(), "cannot install the packages: run this command as root");
    let names: Vec<&str> = missing.iter().map(|(package, _, _)| *package).collect();
    println!("installing {} packages ...", names.len());
    let apt = |arguments: &[&str]| {
        Command::new("apt-get")
            .args(arguments)
            .env("DEBIAN_FRONTEND", "noninteractive")
            // Services in these packages must not start on the host that runs the tests.
            .env("RUNLEVEL", "1")
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .status()
            .is_ok_and(|status| status.success())
    };
    let install = |names: &[&str]| apt(&[&["install", "-y", "-qq", "--no-install-recommends"], names].concat());
    ensure!(apt(&["update", "-qq"]), "apt-get update failed; see above");
    if !install(&names) {
        // One package that conflicts with the host must not keep out the others.
        let failed: Vec<&str> = names.iter().copied().filter(|name| !install(&[name])).collect();
        ensure!(failed.is_empty(), "apt-get cannot install {}; see above", failed.join(", "));
    }
    Ok(())
}
