//! Tests the packages: their content, and the Debian package on hosts with systemd and with remains of Pacemaker.

use crate::harness::debian_13;
use crate::harness::hosts::{Hosts, NODES};
use crate::harness::programs::{self, output};
use crate::harness::systemd_host::{self, SystemdHost};
use crate::services::systemd::{Host, ONE_NODE};
use std::fs;
use std::process::Command;

/// Service that records when it stops.
const SERVICE: &str = r#"
[resources.service]
start = "touch /run/service"
stop  = "test ! -e /run/service || { sleep 1; echo service >>/order; rm /run/service; }"
check = "test -e /run/service"
"#;

/// Unit with the order that container agents set.
const CONTAINER: &str = "[Unit]\nBefore=pacemaker.service\n[Service]\nExecStart=/bin/sleep infinity\n\
                         ExecStop=/bin/sh -c 'echo container >>/order'\n";

/// Settings that administrators and other packages attach to Pacemaker's unit.
const DROP_IN: &str = "[Unit]\nRequires=absent.service\nBindsTo=corosync.service\n[Service]\nExecStartPre=/bin/false\n";

const UNITS: &str = "etc/systemd/system";

/// Installs the package, and what remains of Pacemaker: a masked unit that requires sbd, which is masked too.
fn furnish(machine: &SystemdHost) -> Result<(), String> {
    machine.add_package()?;
    machine.write("cluster.toml", &format!("{ONE_NODE}{SERVICE}"))?;
    machine.write(&format!("{UNITS}/container.service"), CONTAINER)?;
    machine.write(&format!("{UNITS}/pacemaker.service.d/override.conf"), DROP_IN)?;
    fs::create_dir_all(machine.file(UNITS).join("pacemaker.service.requires")).map_err(|error| error.to_string())?;
    machine.link("/lib/systemd/system/sbd.service", &format!("{UNITS}/pacemaker.service.requires/sbd.service"))?;
    machine.link("/dev/null", &format!("{UNITS}/sbd.service"))?;
    machine.link("/dev/null", &format!("{UNITS}/pacemaker.service"))
}

/// Remains of Pacemaker do not keep the daemon from starting, stop it, or hide it from systemd. Containers stop after
/// the cluster's services.
pub fn next_to_pacemaker() -> Result<(), String> {
    let mut host = Host::furnished(furnish)?;
    let shell = |host: &Host, line: &str| host.run(&["sh", "-c", line]);
    shell(&host, "dpkg --no-triggers --install /package/paceline_*.deb")?;
    shell(&host, "paceline cluster init one --name alpha --address 127.0.0.1")?;
    shell(&host, "paceline apply /cluster.toml --wait && systemctl start container")?;
    let daemon = host.unit("MainPID")?;
    for line in [
        "paceline cluster disable; systemctl daemon-reexec; paceline cluster enable",
        "systemctl unmask pacemaker sbd; systemctl daemon-reload",
        "paceline cluster disable; systemctl daemon-reexec; paceline cluster enable",
        // Scripts of Pacemaker's package run these commands during an update.
        "! systemctl stop pacemaker && ! systemctl start pacemaker",
    ] {
        shell(&host, line)?;
        let state = (host.unit("ActiveState")?, host.unit("MainPID")?, host.property("pacemaker", "ActiveState")?);
        if state != ("active".to_owned(), daemon.clone(), "active".to_owned()) {
            return Err(format!("after `{line}`, the state of the daemon {daemon} is {state:?}"));
        }
    }
    host.power_off()?;
    let order = fs::read_to_string(host.machine.file("order")).unwrap_or_default();
    if order != "service\ncontainer\n" {
        return Err(format!("services and containers stopped in the wrong order: {order:?}"));
    }
    Ok(())
}

/// Programs that build and read both packages.
pub const FORMATS: &[&str] = &["/usr/bin/rpmbuild", "/usr/bin/dpkg-deb"];

/// Compares the files, their modes and the scripts of both packages.
const COMPARE: &str = r#"
dpkg-deb --raw-extract paceline_*.deb deb
mv deb/DEBIAN scripts
rpm2archive paceline-*.rpm
mkdir rpm
tar -xf paceline-*.tgz -C rpm
diff -r deb rpm
for tree in deb rpm; do (cd $tree; find . -type f -printf '%m %p\n' | sort >../$tree.modes); done
diff deb.modes rpm.modes
for script in postinst:POSTIN prerm:PREUN postrm:POSTUN; do
    rpm -qp --queryformat "%{${script#*:}}\n" paceline-*.rpm | diff scripts/${script%:*} -
done
rpm -qp --configfiles paceline-*.rpm | diff scripts/conffiles -
"#;

/// The RPM has the files and scripts of the Debian package.
pub fn same_content() -> Result<(), String> {
    let directory = tempfile::tempdir().map_err(|error| error.to_string())?;
    let programs = programs::directory();
    output(
        Command::new(programs::xtask())
            .args(["package", "--programs"])
            .arg(&programs)
            .arg("--out")
            .arg(directory.path()),
    )?;
    output(Command::new("sh").current_dir(directory.path()).args(["-ec", COMPARE])).map(drop)
}

/// Files that the test of updates requires.
pub const UPDATES: &[&str] = &[systemd_host::NSPAWN, "/usr/bin/rpmbuild", "/usr/bin/apt-ftparchive", "/usr/bin/gpg"];

/// Builds a signed apt repository, and downloads the packages of other projects. `$0` is the directory of the programs,
/// and `$1` is xtask. `$2` is the root directory of Debian 13 if the hosts use it, which has these packages already.
const REPOSITORY: &str = r#"
export GNUPGHOME="$PWD/keys"
mkdir -m 700 keys
trap 'gpgconf --kill gpg-agent' EXIT
gpg --batch --quiet --passphrase '' --quick-generate-key test
"$1" package --programs "$0" --out repository --key test
test -z "$2" || { cp -r "$2/var/cache/updates" debian; exit; }
mkdir -p debian/partial
apt-get --yes --no-install-recommends --download-only --reinstall install pacemaker needrestart \
    -o Dir::Cache::archives="$PWD/debian" -o Debug::NoLocking=true
"#;

/// A program and a systemd unit on each node.
const SERVICES: &str = r#"
[resources.program]
run = "exec sleep infinity"
[clones.programs]
resource = "program"
[resources.unit]
agent = "systemd:site"
[clones.units]
resource = "unit"
"#;

/// Makes apt use only the repository, and starts a node. `$PWD` is the directory of the hosts.
const JOIN: &str = r#"
rm -rf /etc/apt/sources.list* /usr/sbin/policy-rc.d
mkdir -p /etc/apt/sources.list.d /etc/paceline
echo "deb [signed-by=$PWD/repository/paceline.asc] file:$PWD/repository ./" >/etc/apt/sources.list.d/paceline.list
apt-get update
cp -r bundle/$(hostname)/. /etc/paceline
sed -i '/^state-directory/d; /^control-socket/d' /etc/paceline/local.toml
systemctl enable --now pacelined"#;

/// Updates after which the same processes must run.
const STEPS: [&str; 4] = [
    // The host has an older version, as far as apt knows.
    "sed -i '/^Package: paceline$/,/^$/s/^Version: .*/Version: 0.0.1/' /var/lib/dpkg/status
     apt-get --yes upgrade
     ! dpkg-query --show paceline | grep 0.0.1",
    // The first time may be an installation.
    "dpkg --install debian/*.deb",
    "dpkg --install debian/*.deb",
    "for library in /lib/*/libc.so.6 /lib/*/libgcc_s.so.1; do
         file=$(readlink -f $library)
         cp --archive $file $file.new
         mv $file.new $file
     done
     needrestart -r a | grep 'restart pacelined'",
];

/// Updates of paceline, Pacemaker and a library on three hosts restart no daemon and no service. The removal of the
/// package stops those of its host, and they return with it.
pub fn updates() -> Result<(), String> {
    let hosts = Hosts::with_package("updates", |machine, _| {
        machine.write(&format!("{UNITS}/site.service"), "[Service]\nExecStart=/bin/sleep infinity\n")
    })?;
    output(Command::new("sh").current_dir(&hosts.directory).args(["-ec", REPOSITORY]).args([
        programs::directory(),
        programs::xtask(),
        debian_13::root().unwrap_or_default(),
    ]))?;
    let shell =
        |node, line: &str| hosts.run(node, &["sh", "-ec", &format!("cd {}\n{line}", hosts.directory.display())]);
    let processes = |node| shell(node, "pgrep -x 'pacelined|sleep' || true");
    let all_processes = || NODES.into_iter().map(processes).collect::<Result<String, String>>();
    NODES.into_iter().try_for_each(|node| shell(node, JOIN).map(drop))?;
    shell("alpha", &format!("paceline wait\n(paceline config show; echo '{SERVICES}') | paceline apply - --wait"))?;
    let before = all_processes()?;
    if before.lines().count() != 9 {
        return Err(format!("three daemons and six services do not run: {before:?}"));
    }
    for (step, node) in STEPS.into_iter().flat_map(|step| NODES.map(|node| (step, node))) {
        shell(node, step)?;
        let after = all_processes()?;
        if after != before {
            return Err(format!("`{step}` on {node} changed the processes from {before:?} to {after:?}"));
        }
    }
    shell("gamma", "apt-get --yes remove paceline")?;
    if !processes("gamma")?.is_empty() {
        return Err("the removed package left processes running".to_owned());
    }
    shell("gamma", "apt-get --yes install paceline && systemctl is-enabled pacelined && systemctl start pacelined")?;
    shell("gamma", "paceline wait")?;
    let after = all_processes()?;
    match after.lines().count() == 9 && after.lines().take(6).eq(before.lines().take(6)) {
        true => Ok(()),
        false => Err(format!("after a new installation on gamma, the processes {before:?} are {after:?}")),
    }
}
