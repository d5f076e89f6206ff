//! Processes that logind or a container engine would take away from their resource.

use crate::benchmarks::speed::apply;
use crate::harness::hosts::{Hosts, NODES};
use crate::harness::sandbox::poll_until;
use crate::harness::systemd_host;

/// Files that the test requires.
pub const FILES: &[&str] = &[
    systemd_host::NSPAWN,
    "/usr/share/pam-configs/systemd",
    "/usr/bin/podman",
    "/usr/sbin/dockerd",
    "/bin/busybox",
    "/usr/bin/redis-server",
    "/usr/lib/ocf/resource.d/heartbeat/redis",
];

/// The agent of Redis uses `su`. While `app` stops, it counts the servers that still run.
const SERVICES: &str = r#"[resources.redis]
agent = "ocf:heartbeat:redis"
monitor = "1s"
[resources.login]
start = "/usr/sbin/runuser - nobody -s /bin/sh -c 'setsid sleep 7777 </dev/null >/dev/null 2>&1 &'; : >/run/login"
stop = "rm -f /run/login"
check = "test -e /run/login"
[resources.nested]
start = """su - -c "su - nobody -s /bin/sh -c '(sleep 0.3; setsid -f sleep 7777) >/dev/null 2>&1 &'"; : >/run/nested"""
stop = "rm -f /run/nested"
check = "test -e /run/nested"
[resources.engines]
start = """
su - -c 'podman run --detach --network=none --restart=always localhost/box:1' &&
podman run --detach --network=none --cgroup-manager=cgroupfs localhost/box:1 && : >/run/engines"""
stop = "rm -f /run/engines"
check = "test -e /run/engines"
[resources.late]
start = "(sleep 0.3; exec systemd-run --scope sh -c 'exec sleep 7777') & : >/run/late"
stop = "rm -f /run/late"
check = "test -e /run/late"
monitor = "500ms"
[resources.docker]
start = "docker run --name $PACELINE_RESOURCE --detach --restart=always box || docker start other docker; : >/run/own"
stop = "rm -f /run/own"
check = "test -e /run/own"
[resources.cleared]
run = "env -i /bin/su - -c 'sleep 7777'"
monitor = "500ms"
[resources.box]
image = "localhost/box:1"
engine-options = ["--network=none"]
[resources.detached]
start = "podman run --detach --network=none localhost/box:1; : >/run/detached"
stop = "rm -f /run/detached"
check = "test -e /run/detached"
[resources.attached]
run = "podman run --rm --network=none localhost/box:1"
monitor = "500ms"
[resources.unit]
agent = "systemd:box"
monitor = "500ms"
[resources.session]
agent = "systemd:session"
[resources.agent]
agent = "ocf:heartbeat:podman"
params = { image = "localhost/box:1", run_opts = "--network=none", monitor_cmd = "/bin/sh -c :" }
[resources.app]
start = ": >/run/app"
stop = "sleep 2; pgrep -cf '^(/usr/bin/redis-server|sleep 7777|/bin/sh -c trap exit)' >@COUNT@; rm -f /run/app"
check = "test -e /run/app"
[resources.deaf]
start = "podman run --detach --name deaf --network=none localhost/box:1 /bin/sh -c 'sleep 1d; :'; : >/run/deaf"
stop = "rm -f /run/deaf"
check = "test -e /run/deaf"
prefer = { beta = 100 }
operations = [{ name = "stop", timeout = "6s" }]
[groups.all]
members = [
    "redis", "login", "nested", "late", "docker", "cleared", "engines", "session",
    "box", "unit", "attached", "detached", "agent", "app"
]
prefer = { gamma = 100 }
"#;

/// Starts docker, with the image of podman and a container that belongs to no resource.
const DOCKER: &str = r#"mkdir -p /etc/docker /var/lib/docker; mount -t tmpfs docker /var/lib/docker
echo '{"bridge": "none", "iptables": false, "storage-driver": "vfs"}' >/etc/docker/daemon.json
systemctl unmask containerd docker docker.socket; systemctl restart docker
tar -C /tmp/image -c . | docker import --change 'CMD ["/bin/sh", "-c", "trap exit TERM; sleep 1d & wait"]' - box
docker run --detach --name other box /bin/sh -c ':; trap exit TERM; sleep 1d & wait'"#;

/// Deletes the PID file of Redis, and then shuts its host down.
pub fn sessions_and_containers() -> Result<(), String> {
    let hosts = Hosts::with_systemd("ownership", "", |it| {
        it.write("etc/systemd/system/box.service", "[Service]\nExecStart=podman run --network=none localhost/box:1")?;
        it.write("etc/systemd/system/session.service", "[Service]\nExecStart=/bin/sh /etc/session")?;
        it.write("etc/session", "su - root -c 'sleep 7777'")?;
        it.install_podman("localhost/box:1", "trap exit TERM; sleep 1d & wait")
    })?;
    hosts.wait_until_idle("alpha", NODES.len())?;
    check_ownership(&hosts).map_err(|error| format!("{error}\n{}", hosts.logs()))
}

fn check_ownership(hosts: &Hosts) -> Result<(), String> {
    let (count, shell) = (hosts.directory.join("count"), |script| hosts.run("gamma", &["sh", "-ec", script]));
    // Other users of `su` still get their session.
    shell("systemd-run --wait su nobody -s /bin/sh -c 'grep session- /proc/self/cgroup'")?;
    shell("systemd-run su nobody -s /bin/sh -c 'setsid -f sleep 5555'")?;
    NODES.iter().try_for_each(|node| hosts.run(node, &["sh", "-ec", DOCKER]).map(drop))?;
    apply(hosts, &SERVICES.replace("@COUNT@", &count.to_string_lossy()))?;
    hosts.paceline("alpha", &["resource", "disable", "deaf", "--wait"])?;
    hosts.run("beta", &["sh", "-ec", "podman inspect --format '{{.State.Running}}' deaf | grep false"])?;
    let old =
        shell("pgrep -f '^(/usr/bin/redis-server|sleep 7777|/bin/sh -c trap exit)'; rm /run/redis/redis-server.pid")?;
    poll_until(|| Ok(count.exists()), || "the lost PID file is not noticed".to_owned())?;
    hosts.wait_until_idle("alpha", NODES.len())?;
    if let Some(pid) = old.lines().find(|pid| hosts.run("gamma", &["kill", "-0", pid]).is_ok()) {
        return Err(format!("process {pid} has survived the stop of its resource"));
    }
    hosts.paceline("alpha", &["resource", "cleanup", "--yes", "--wait"])?;
    shell("pgrep -fx 'sleep 5555'; docker top other")?;
    shell("test $(systemctl list-units --no-legend 'paceline-container-*' | wc -l) -le 7")?;
    std::fs::remove_file(&count).map_err(|error| error.to_string())?;
    let incidents = hosts.paceline("alpha", &["incident"])?;
    shell("systemctl poweroff --no-block")?;
    poll_until(|| Ok(!hosts.is_on("gamma")), || "gamma does not shut down".to_owned())?;
    hosts.wait_until_idle("alpha", 2)?;
    match (std::fs::read_to_string(count).unwrap_or_default().trim(), hosts.paceline("alpha", &["incident"])?) {
        ("14", after) if after.lines().take(3).eq(incidents.lines().take(3)) => Ok(()),
        (servers, after) => Err(format!("{servers} of 14 servers ran while their dependent stopped:\n{after}")),
    }
}
