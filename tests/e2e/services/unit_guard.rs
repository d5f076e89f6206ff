//! Managed units start only where the cluster starts them.

use crate::harness::hosts::{FAR, Hosts, NODES};
use crate::harness::systemd_host::SystemdHost;
use crate::nodes::remote_hosts::{NODE, POWER};
use std::time::{Duration, Instant};

/// Generator of a unit that starts at boot, like those of Quadlet and of Debian's PostgreSQL.
const GENERATOR: &str = r#"#!/bin/sh
printf '[Service]\nExecStart=/bin/sleep infinity\nExecStartPre=/bin/touch /run/ran\n' >"$1/made@.service"
mkdir -p "$1/bus.target.wants"
ln -s ../made@.service "$1/bus.target.wants/made@a\x2db.service"
"#;

/// Units by name. `/run/ran` shows that one of their commands has run on a host.
const UNITS: [(&str, &str); 6] = [
    (
        "site.service",
        "[Unit]\nOnFailure=alarm.service\nStartLimitIntervalSec=0\n\
         [Service]\nExecStart=/bin/sleep infinity\nExecStartPre=/bin/touch /run/ran\n\
         ExecStopPost=/bin/touch /run/ran\n[Install]\nWantedBy=bus.target\n",
    ),
    ("alarm.service", "[Service]\nExecStart=/bin/touch /run/ran\nRemainAfterExit=yes\n"),
    ("front.service", "[Unit]\nRequires=back.service\nAfter=back.service\n[Service]\nExecStart=/bin/sleep infinity\n"),
    ("back.service", "[Service]\nExecStart=/bin/sleep infinity\n"),
    ("alarm.timer", "[Timer]\nOnActiveSec=1d\n"),
    ("srv.mount", "[Mount]\nWhat=none\nWhere=/srv\nType=tmpfs\n[Install]\nRequiredBy=local-fs.target\n"),
];

/// `front` requires a later member of its group. `www` is an alias of `site`.
const RESOURCES: &str = r#"
[resources.site]
agent = "systemd:www"
[resources.made]
agent = 'systemd:made@a\x2db'
[resources.front]
agent = "systemd:front"
[resources.back]
agent = "systemd:back"
[resources.timer]
agent = "systemd:alarm.timer"
[resources.files]
agent = "systemd:srv.mount"
[groups.all]
members = ["files", "site", "made", "front", "back", "timer"]
"#;

/// Units of [`RESOURCES`], for a shell.
const MANAGED: &str = r"site 'made@a\x2db' front back alarm.timer srv.mount";

/// Starts a node from the package. `$PWD` is the directory of the hosts.
const JOIN: &str = r#"
mkdir -p /etc/paceline
cp -r bundle/$(hostname)/. /etc/paceline
sed -i '/^state-directory/d; /^control-socket/d' /etc/paceline/local.toml
chmod +x /etc/systemd/system-generators/made
systemctl add-wants bus.target pacelined
systemctl enable site
systemctl enable --now pacelined"#;

/// Installs a package that fails if its service does not start.
const UPDATE: &str = r#"
rm -f /usr/sbin/policy-rc.d
mkdir -p /run/site/DEBIAN; cd /run/site/DEBIAN
printf 'Package: site\nVersion: 2\nArchitecture: all\nMaintainer: none\nDescription: none\n' >control
printf '#!/bin/sh\ninvoke-rc.d site stop || exit 1\n' >preinst
printf '#!/bin/sh -e\nsystemctl daemon-reload\ninvoke-rc.d site start || exit 1\nsystemctl restart site\n' >postinst
chmod 755 . preinst postinst
dpkg-deb --build /run/site /run/site.deb
dpkg --no-triggers --install /run/site.deb"#;

fn write_units(machine: &SystemdHost, _: &str) -> Result<(), String> {
    UNITS.iter().try_for_each(|(name, text)| machine.write(&format!("etc/systemd/system/{name}"), text))?;
    machine.write("etc/systemd/system-generators/made", GENERATOR)?;
    machine.link("site.service", "etc/systemd/system/www.service")
}

/// Runs a script in the directory of the hosts.
pub(super) fn shell(hosts: &Hosts, node: &str, script: &str) -> Result<(), String> {
    let result = hosts.run(node, &["sh", "-exc", &format!("cd {}\n{script}", hosts.directory.display())]);
    result.map(drop).map_err(|error| format!("on {node}: {error}\n{}", hosts.logs()))
}

/// Repeats a script until it succeeds.
pub(super) fn until(hosts: &Hosts, node: &str, script: &str) -> Result<(), String> {
    let began = Instant::now();
    while hosts.run(node, &["sh", "-ec", script]).is_err() {
        if began.elapsed() > Duration::from_secs(90) {
            return shell(hosts, node, script);
        }
        std::thread::sleep(Duration::from_millis(200));
    }
    Ok(())
}

/// Waits until systemd has read the guard of a unit, and nothing permits its start.
fn await_guard(hosts: &Hosts, node: &str, unit: &str) -> Result<(), String> {
    let guard = format!("systemctl show -p Wants {unit} | grep -q paceline-guard");
    until(hosts, node, &format!("{guard}; test -z \"$(find /run/paceline/units/{unit}.service -type f)\""))
}

fn expect_refusal(hosts: &Hosts, node: &str) -> Result<(), String> {
    await_guard(hosts, node, "site")?;
    let starts = format!(
        "for unit in {MANAGED}; do
             if systemctl start $unit || systemctl restart $unit; then exit 1; fi
             test $(systemctl is-active $unit) = inactive
         done
         test ! -e /run/ran"
    );
    shell(hosts, node, &starts)?;
    until(hosts, node, "systemctl status --full site | grep -q 'paceline resource move all NODE'")
}

fn await_holder(hosts: &Hosts, node: &str) -> Result<(), String> {
    until(hosts, node, &format!("for unit in {MANAGED}; do systemctl is-active $unit; done; paceline wait"))
}

/// Starts by hand, boots and updates of a package start no second copy. Everything that must lift the guard does.
pub fn with_package() -> Result<(), String> {
    const BY_HAND: &str = "systemctl start site; systemctl is-active site; systemctl stop site; rm /run/ran";
    const NO_GUARD: &str =
        "test -z \"$(find /etc/systemd /run/systemd/system -name 'paceline-guard*' -o -name '*-paceline.conf')\"";
    let mut hosts = Hosts::with_package("guard", write_units)?;
    NODES.into_iter().try_for_each(|node| shell(&hosts, node, JOIN))?;
    let file = format!("{RESOURCES}prefer = {{ alpha = 1 }}\nstickiness = 100");
    shell(&hosts, "alpha", &format!("paceline wait\n(paceline config show; cat <<'END'\n{file}\nEND\n) >new.toml"))?;
    shell(&hosts, "alpha", "paceline apply new.toml --wait")?;
    await_holder(&hosts, "alpha")?;
    for node in ["beta", "gamma"] {
        expect_refusal(&hosts, node)?;
        shell(&hosts, node, &format!("{UPDATE}\ntest ! -e /run/ran"))?;
        expect_refusal(&hosts, node)?;
    }
    shell(&hosts, "alpha", &format!("systemctl restart site\n{UPDATE}\nsystemctl is-active site"))?;
    await_holder(&hosts, "alpha")?;
    shell(&hosts, "alpha", "paceline status --json | grep -q '\"failures\": *\\[\\]'")?;

    // Release 0.1.0 wrote the guard under the alias, and had another name for the settings.
    let old_files = "cd /etc/systemd/system; mv site.service.d www.service.d; rm -r paceline-aliases
        sed -i s/site.service/www.service/g www.service.d/*
        mv /run/systemd/system/site.service.d/zz-paceline.conf /run/systemd/system/site.service.d/50-paceline.conf
        systemctl daemon-reload; systemctl restart pacelined";
    shell(&hosts, "beta", old_files)?;
    until(&hosts, "beta", "test ! -e /etc/systemd/system/www.service.d; paceline wait")?;
    shell(&hosts, "beta", "test $(systemctl is-enabled site) = enabled")?;
    expect_refusal(&hosts, "beta")?;

    // No unit file has this alias, so only the nodes themselves know it from now on.
    for node in NODES {
        let disable = "systemctl disable site; systemctl enable site; test ! -L /etc/systemd/system/www.service";
        shell(&hosts, node, disable)?;
    }

    // The holder loses power, and boots without its daemon.
    shell(&hosts, "alpha", "systemctl start alarm.service; paceline resource move all beta")?;
    await_holder(&hosts, "beta")?;
    // systemd stops `front` with `back`, and a monitor can notice that before the cluster's own stop.
    shell(&hosts, "alpha", "paceline resource cleanup front --wait")?;
    // The service of the timer has stopped with it.
    shell(&hosts, "alpha", "test $(systemctl is-active alarm.service) = inactive")?;
    shell(&hosts, "alpha", "rm /run/ran")?;
    expect_refusal(&hosts, "alpha")?;
    shell(&hosts, "beta", "paceline cluster disable; systemctl enable --no-reload srv.mount")?;
    hosts.cut_power("beta")?;
    await_holder(&hosts, "alpha")?;
    hosts.boot("beta")?;
    until(&hosts, "beta", "systemctl is-active bus.target; systemctl is-active local-fs.target")?;
    shell(&hosts, "beta", "systemctl disable srv.mount")?;
    expect_refusal(&hosts, "beta")?;

    // The daemon of beta is still stopped when a resource is deleted.
    // The stop of a timer includes its service, also without the message bus.
    shell(&hosts, "alpha", "systemctl start alarm.service; systemctl stop dbus.socket dbus.service")?;
    shell(&hosts, "alpha", "paceline resource delete timer --yes --wait")?;
    shell(&hosts, "alpha", "test $(systemctl is-active alarm.service) = inactive; systemctl start dbus.socket")?;
    until(&hosts, "gamma", "systemctl start alarm.timer; systemctl is-active alarm.timer; systemctl stop alarm.timer")?;
    shell(&hosts, "beta", "paceline cluster start")?;
    until(&hosts, "beta", "systemctl start alarm.timer; systemctl is-active alarm.timer; systemctl stop alarm.timer")?;

    for (lift, end) in [
        ("property set maintenance-mode=true", "property set maintenance-mode=false"),
        ("node maintenance alpha", "node online alpha"),
        ("resource unmanage site", "resource manage site"),
    ] {
        shell(&hosts, "gamma", &format!("paceline {lift} --wait"))?;
        until(&hosts, "gamma", "test -e /run/paceline/unmanaged/site.service")?;
        shell(&hosts, "gamma", &format!("{UPDATE}\ntest ! -e /run/ran"))?;
        if lift.starts_with("property") {
            hosts.cut_power("gamma")?;
            hosts.boot("gamma")?;
            until(&hosts, "gamma", "test -e /run/paceline/unmanaged/site.service; systemctl is-active bus.target")?;
            shell(&hosts, "gamma", "test ! -e /run/ran")?;
        }
        until(&hosts, "gamma", BY_HAND)?;
        shell(&hosts, "gamma", &format!("{UPDATE}\ntest ! -e /run/ran"))?;
        // The name of a process means nothing.
        shell(
            &hosts,
            "gamma",
            &format!("cp /bin/sleep /run/dpkg; /run/dpkg 60 >/dev/null 2>&1 &\n{BY_HAND}; kill $!"),
        )?;
        if lift.starts_with("node") {
            shell(
                &hosts,
                "gamma",
                "systemctl stop pacelined; systemctl start site && exit 1; systemctl start pacelined",
            )?;
            until(&hosts, "gamma", "paceline wait")?;
        }
        shell(&hosts, "gamma", &format!("paceline {end} --wait"))?;
        until(
            &hosts,
            "gamma",
            "! systemctl -q is-active site && test ! -e /run/paceline/units/site.service/unmanaged",
        )?;
        until(&hosts, "gamma", "systemctl show -p Wants site | grep -q paceline-guard")?;
        shell(&hosts, "gamma", "! systemctl start site")?;
    }

    // The maintenance mode of a node opens the guards only of what runs there.
    shell(&hosts, "gamma", "paceline node maintenance gamma --wait; sleep 1; ! systemctl start back")?;
    shell(&hosts, "gamma", "paceline node online gamma --wait")?;

    // A copy that was started during maintenance stops, and the one of the cluster continues.
    let process = || hosts.run("alpha", &["systemctl", "show", "-p", "MainPID", "back"]);
    let before = process()?;
    shell(&hosts, "gamma", "paceline property set maintenance-mode=true --wait")?;
    until(&hosts, "gamma", "systemctl start back")?;
    until(&hosts, "gamma", "paceline status back | grep -q 'was started on gamma\\|may only run once'")?;
    shell(&hosts, "gamma", "paceline property set maintenance-mode=false --yes")?;
    until(&hosts, "gamma", "test $(systemctl is-active back) = inactive; paceline wait")?;
    if process()? != before {
        return Err(format!("the second copy has interrupted the healthy one\n{}", hosts.logs()));
    }

    shell(
        &hosts,
        "gamma",
        &format!(
            "dpkg --no-triggers --remove paceline >/run/said; grep 'enable --now site' /run/said; {NO_GUARD}; {BY_HAND}"
        ),
    )?;
    shell(&hosts, "beta", &format!("paceline cluster destroy --yes; {NO_GUARD}; {BY_HAND}"))?;
    // `site` was enabled, and a generator starts `made`.
    hosts.cut_power("beta")?;
    hosts.boot("beta")?;
    until(&hosts, "beta", "systemctl is-active bus.target")?;
    shell(&hosts, "beta", &format!("test ! -e /run/ran; {BY_HAND}"))
}

/// A remote node has guards too. A read-only `/etc` keeps neither them nor the cluster from working, and the cluster
/// starts a unit only on the node of a managed unit that it requires.
pub fn on_remote_node() -> Result<(), String> {
    let file = format!(
        "{NODE}all-resources = true\n{POWER}[resources.back]\nagent = 'systemd:back'\nprefer = {{ alpha = 100 }}\n"
    );
    let hosts = Hosts::with_systemd("guard-remote", &file, |machine| write_units(machine, ""))?;
    let paceline = |line: &str| hosts.paceline("alpha", &Vec::from_iter(line.split(' ')));
    let expect_refusal = |unit: &str| {
        await_guard(&hosts, FAR, unit)?;
        shell(&hosts, FAR, &format!("! systemctl start {unit}"))
    };
    hosts.wait_until_idle("alpha", 4)?;
    expect_refusal("back")?;
    shell(&hosts, FAR, "mount --bind -o ro /etc/systemd /etc/systemd")?;
    paceline("resource create front systemd:front")?;
    until(&hosts, "alpha", "systemctl is-active front")?;
    expect_refusal("front")?;
    for node in ["beta", "gamma", FAR] {
        shell(&hosts, node, "test $(systemctl show -P ActiveEnterTimestampMonotonic back) = 0")?;
    }
    paceline("resource delete front --yes --wait")?;
    paceline("resource move back far --wait")?;
    shell(&hosts, FAR, "systemctl restart back; systemctl is-active back")?;
    paceline("resource move back alpha --wait")?;
    expect_refusal("back")?;
    paceline("resource unmanage back --wait")?;
    until(&hosts, FAR, "systemctl start back; systemctl is-active back")
}
