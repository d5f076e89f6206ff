//! Debian's units of PostgreSQL, Postfix and Redis run once, whatever happens to their hosts and their names.

use super::unit_guard::{shell, until};
use crate::harness::hosts::{Hosts, NODES};
use crate::harness::systemd_host;

/// Files that the test requires.
pub const FILES: &[&str] =
    &[systemd_host::NSPAWN, "/etc/postgresql/15/main", "/usr/sbin/postfix", "/usr/bin/redis-server"];

/// Starts a node from the package. The boot of its host reaches `multi-user.target`, without other services.
const JOIN: &str = r#"
mkdir -p /etc/paceline
cp -r bundle/$(hostname)/. /etc/paceline
sed -i '/^state-directory/d; /^control-socket/d' /etc/paceline/local.toml
cd /etc/systemd/system
rm -rf multi-user.target.wants default.target.wants timers.target.wants sockets.target.wants
printf '[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/touch /run/rules\n' >rules.service
printf '[Timer]\nOnActiveSec=1s\nUnit=rules.service\n[Install]\nWantedBy=multi-user.target\n' >rules.timer
systemctl add-wants bus.target multi-user.target
systemctl enable postgresql postfix redis-server rules.timer
systemctl enable --now pacelined"#;

/// Units that have the processes.
const UNITS: &str = "postgresql@15-main postfix@- redis-server";

/// Prints the number of main processes of each service.
const COUNT: &str =
    "echo $(pgrep -cf '^/usr/lib/postgresql/15/bin/postgres') $(pgrep -cx master) $(pgrep -cx redis-server)";

/// Fails unless one host runs one copy of each service, and the others run none.
fn expect_only(hosts: &Hosts, holder: &str) -> Result<(), String> {
    if !holder.is_empty() {
        until(hosts, holder, &format!("test \"$({COUNT})\" = '1 1 1'"))?;
    }
    let mut others = NODES.into_iter().filter(|node| *node != holder && hosts.is_on(node));
    others.try_for_each(|node| shell(hosts, node, &format!("test \"$({COUNT})\" = '0 0 0'")))
}

/// Boots a host that is off, and waits until systemd has run all starts.
fn boot(hosts: &mut Hosts, node: &str) -> Result<(), String> {
    hosts.boot(node)?;
    until(hosts, node, "systemctl is-active multi-user.target; test -z \"$(systemctl list-jobs --no-legend)\"")
}

fn reboot(hosts: &mut Hosts, node: &str) -> Result<(), String> {
    hosts.cut_power(node)?;
    boot(hosts, node)
}

/// Expects that a command fails with this text: by the check of the command itself, and by that of the members.
fn expect_refusal(hosts: &Hosts, command: &str, text: &str) -> Result<(), String> {
    ["$PATH", "/none"].into_iter().try_for_each(|path| {
        let script = format!("PATH={path} /usr/bin/paceline {command} >/run/said 2>&1 && exit 1");
        shell(
            hosts,
            "alpha",
            &format!("{script}\ncat /run/said >&2; xargs -0 </run/said | tr -s ' \\n' ' ' | grep -F '{text}'"),
        )
    })
}

/// A unit that only starts others is refused. If the configuration has one, that is a risk, and no obstacle.
fn umbrellas(hosts: &Hosts) -> Result<(), String> {
    expect_refusal(hosts, "resource create db systemd:postgresql", "use \"systemd:postgresql@15-main\"")?;
    shell(hosts, "alpha", "(paceline config show; echo \"[resources.mail]\nagent = 'systemd:postfix'\") >new.toml")?;
    expect_refusal(hosts, "apply new.toml", "use \"systemd:postfix@-\"")?;
    shell(hosts, "alpha", "paceline apply new.toml --force --wait")?;
    until(hosts, "alpha", "paceline status --json | grep -q 'postfix.service only starts other units'")?;
    shell(
        hosts,
        "alpha",
        "echo \"[resources.rules]\nagent = 'systemd:rules'\" >>new.toml; paceline apply new.toml --wait",
    )?;
    shell(hosts, "alpha", "paceline resource delete mail --yes --wait")?;
    for node in NODES {
        until(hosts, node, "test ! -e /etc/systemd/system/postfix.service.d; systemctl enable postfix")?;
    }
    Ok(())
}

/// A unit whose file is only linked stays installed when its resource is deleted. An alias leads to a unit that has a
/// copy in `/etc`.
fn own_files(hosts: &Hosts) -> Result<(), String> {
    let install = r"
        printf '[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n' >/opt/app.service
        for place in /lib /etc; do cp /opt/app.service $place/systemd/system/maria.service; done
        ln -s maria.service /lib/systemd/system/my.service
        systemctl enable /opt/app.service";
    NODES.into_iter().try_for_each(|node| shell(hosts, node, install))?;
    shell(hosts, "alpha", "for unit in app my; do paceline resource create $unit systemd:$unit --wait; done")?;
    expect_refusal(hosts, "resource create twin systemd:maria", "manage the same unit, maria.service")?;
    shell(hosts, "alpha", "for unit in app my; do paceline resource delete $unit --yes --wait; done")?;
    let released = "cd /etc/systemd/system; test ! -L multi-user.target.wants/app.service; test -e app.service";
    NODES.into_iter().try_for_each(|node| until(hosts, node, released))
}

/// Counts the processes through `systemctl disable`, boots, and each way in which a host or a resource can leave.
pub fn run_once() -> Result<(), String> {
    let mut hosts = Hosts::with_package("debian", |_, _| Ok(()))?;
    NODES.into_iter().try_for_each(|node| shell(&hosts, node, JOIN))?;
    until(&hosts, "alpha", "paceline status | grep -q '3 of 3 votes'; paceline wait")?;
    umbrellas(&hosts)?;
    own_files(&hosts)?;

    // beta has never had the alias while the cluster knew it. On alpha, Redis runs already, with a file of `systemctl
    // edit`.
    shell(&hosts, "beta", "systemctl disable redis-server; test ! -e /etc/systemd/system/redis.service")?;
    let adopt = r#"
        mkdir /etc/systemd/system/redis-server.service.d
        printf '[Service]\nRestart=always\n' >/etc/systemd/system/redis-server.service.d/override.conf
        systemctl daemon-reload; systemctl start redis-server; pgrep -x redis-server >/run/redis.pid
        (paceline config show; echo "
            [resources]
            db.agent = 'systemd:postgresql@15-main'
            mail.agent = 'systemd:postfix@-'
            cache = { agent = 'systemd:redis', monitor = '1s' }
            [groups.all]
            members = ['cache', 'db', 'mail']
            prefer = { alpha = 20, beta = 10 }
            stickiness = 100") >new.toml
        paceline apply new.toml --wait"#;
    shell(&hosts, "alpha", adopt)?;
    expect_only(&hosts, "alpha")?;
    until(&hosts, "alpha", "test $(systemctl show -P Restart redis-server) = no")?;
    shell(&hosts, "alpha", "systemctl show -P Before redis-server | grep pacelined")?;
    expect_refusal(&hosts, "resource create twin systemd:redis-server", "manage the same unit, redis-server.service")?;

    shell(&hosts, "alpha", "systemctl disable redis-server; sleep 3; paceline wait; paceline cluster restart --wait")?;
    expect_only(&hosts, "alpha")?;
    shell(&hosts, "alpha", "test $(pgrep -x redis-server) = $(cat /run/redis.pid)")?;
    hosts.cut_power("alpha")?;
    expect_only(&hosts, "beta")?;
    boot(&mut hosts, "alpha")?;
    until(&hosts, "beta", "paceline status | grep -q '3 of 3 votes'; paceline wait")?;
    expect_only(&hosts, "beta")?;
    shell(&hosts, "alpha", "! systemctl start redis-server")?;

    let expect_report = |command: &str| {
        format!("{command} >/run/said; for unit in {UNITS}; do grep \"enable --now $unit.service\" /run/said; done")
    };
    shell(&hosts, "gamma", &expect_report("dpkg --no-triggers --remove paceline"))?;
    reboot(&mut hosts, "gamma")?;
    expect_only(&hosts, "beta")?;
    shell(&hosts, "gamma", "test $(systemctl is-active rules.timer) = inactive")?;

    // gamma returns, and is then removed while it is off.
    shell(&hosts, "gamma", "dpkg --no-triggers --install package/paceline_*.deb; paceline cluster start")?;
    let guard = "/etc/systemd/system/redis-server.service.d/paceline-guard.conf";
    until(&hosts, "gamma", &format!("test -e {guard}; systemctl enable {UNITS}; paceline wait"))?;
    hosts.run("gamma", &["systemctl", "stop", "pacelined"])?;
    hosts.cut_power("gamma")?;
    until(&hosts, "beta", "paceline node remove gamma --yes")?;
    boot(&mut hosts, "gamma")?;
    until(&hosts, "gamma", &format!("test ! -e {guard}"))?;
    reboot(&mut hosts, "gamma")?;
    expect_only(&hosts, "beta")?;

    // Neither a new name nor the deletion of an unmanaged resource stops its service.
    let delete = r#"
        pgrep -x redis-server >/run/redis.pid
        paceline config show | sed 's/\bcache\b/store/' | paceline apply - --yes --wait
        paceline resource unmanage store --wait
        paceline resource delete store --yes 2>&1 | grep 'redis-server.service starts at boot on no node'"#;
    shell(&hosts, "beta", &format!("systemctl enable redis-server\n{delete}"))?;
    until(&hosts, "beta", "test $(systemctl show -P Restart redis-server) = always")?;
    shell(&hosts, "beta", "test $(systemctl is-enabled redis-server) = disabled")?;
    shell(&hosts, "beta", "test $(pgrep -x redis-server) = $(cat /run/redis.pid)")?;
    shell(&hosts, "beta", "paceline resource delete mail --yes")?;
    until(&hosts, "beta", "! pgrep -x master")?;
    until(&hosts, "alpha", "test ! -e /etc/systemd/system/postfix@-.service.d/paceline-guard.conf")?;

    // alpha has the units of two deleted resources, and leaves with that of the database.
    shell(&hosts, "alpha", "paceline cluster destroy --yes | grep 'enable --now postgresql@15-main'")?;
    reboot(&mut hosts, "alpha")?;
    shell(&hosts, "alpha", &format!("test \"$({COUNT})\" = '0 0 0'"))?;

    hosts.cut_power("beta")?;
    shell(&hosts, "alpha", &format!("systemctl enable --now {UNITS}"))?;
    expect_only(&hosts, "alpha")?;
    reboot(&mut hosts, "alpha")?;
    expect_only(&hosts, "alpha")
}
