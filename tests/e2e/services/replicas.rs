//! Replicas of a container with podman on three hosts: roll-out, roll-back, and an agent in the image.

use crate::benchmarks::speed::apply;
use crate::harness::hosts::{Hosts, NODES};
use crate::harness::programs::run;
use crate::harness::sandbox::poll_until;
use crate::harness::systemd_host;
use std::time::{Duration, Instant};

/// Files that the tests require.
pub const FILES: &[&str] =
    &[systemd_host::NSPAWN, "/usr/sbin/nft", "/usr/bin/podman", "/usr/sbin/runc", "/bin/busybox"];

/// Builds four images. They serve their number after a second, but the third never does, and the fourth soon ends.
const IMAGES: &str = r#"podman image exists localhost/shop:4 && exit
mkdir -p /tmp/shop/bin /tmp/shop/www /tmp/shop/run /tmp/shop/usr/lib/ocf/resource.d/test /srv/shop
cd /tmp/shop
cp /bin/busybox bin
for tool in sh sleep httpd test rm; do ln -f bin/busybox bin/$tool; done
cp /etc/agent usr/lib/ocf/resource.d/test/Store
chmod +x usr/lib/ocf/resource.d/test/Store
for number in 1 2 3 4; do
    echo $number >www/index.html
    echo 'trap exit TERM; sleep 1; httpd -p 80 -h /www && : >/run/ready; sleep 1d & wait' >serve
    [ $number != 3 ] || echo 'trap exit TERM; sleep 1d & wait' >serve
    [ $number != 4 ] || sed -i s/1d/3/ serve
    # With a fixed time, the images have the same ids on all hosts.
    printf 'FROM scratch\nCOPY . /\nCMD ["/bin/sh", "/serve"]\n' >../Containerfile
    podman build --quiet --timestamp 0 --file ../Containerfile --tag localhost/shop:$number .
done
"#;

/// Promotable agent, which prefers the replica with the number 1.
const AGENT: &str = r#"#!/bin/sh
case $1 in
start) : >/data/started; case $OCF_RESOURCE_INSTANCE in *:1) crm_master -v 10 ;; *) crm_master -v 5 ;; esac ;;
promote) echo "$OCF_RESKEY_word" >/data/promoted ;;
demote) rm -f /data/promoted ;;
stop) rm -f /data/started /data/promoted ;;
monitor) test ! -e /data/promoted || exit 8; test -e /data/started || exit 7 ;;
*) exit 3 ;;
esac
"#;

/// Starts three hosts with podman and the images.
pub fn start_hosts(test: &str) -> Result<Hosts, String> {
    start_hosts_with(test, |_| Ok(()))
}

/// Like [`start_hosts`]. `furnish` adds files to each host.
pub fn start_hosts_with(
    test: &str,
    furnish: fn(&mut systemd_host::SystemdHost) -> Result<(), String>,
) -> Result<Hosts, String> {
    let hosts = Hosts::with_systemd(test, "", |machine| {
        furnish(machine)?;
        machine.install_podman("localhost/unused:1", "true")?;
        machine.write("etc/agent", AGENT)?;
        machine.add_start_script("images", IMAGES)
    })?;
    hosts.wait_until_idle("alpha", NODES.len())?;
    Ok(hosts)
}

fn shop(image: u32) -> String {
    format!(
        r#"[resources.shop]
image          = "localhost/shop:{image}"
replicas       = 3
address        = "10.77.0.60/24"
engine-options = ["--network=host"]
check          = "test -e /run/ready"
on-roll-out-failure = "roll-back"
operations     = [{{ name = "start", timeout = "8s" }}]
"#
    )
}

/// Returns the numbers of the images that the client gets from the addresses of the replicas.
fn served(hosts: &Hosts) -> String {
    let ask = "for last in 60 61 62; do curl -s -m 1 10.77.0.$last & done; wait";
    let replies = run("ip", &["netns", "exec", &hosts.network_of("client"), "sh", "-c", ask]);
    replies.unwrap_or_default().replace('\n', "")
}

/// Applies an image, and checks that two replicas reply until the cluster is idle.
fn change_image(hosts: &Hosts, image: u32, expected: &str) -> Result<(), String> {
    let began = Instant::now();
    let mut fewest = 3;
    std::thread::scope(|scope| {
        let change = scope.spawn(|| apply(hosts, &shop(image)));
        while !change.is_finished() {
            fewest = fewest.min(served(hosts).len());
            std::thread::sleep(Duration::from_millis(50));
        }
        change.join().expect("the thread does not panic")
    })?;
    println!("image {image}: idle after {} ms, at least {fewest} replicas replied", began.elapsed().as_millis());
    match served(hosts) {
        last if last == expected && fewest == 2 => Ok(()),
        last => Err(format!("image {image}: {fewest} replicas replied, and now {last:?}\n{}", hosts.logs())),
    }
}

/// Rolls out a new image, and then one that never becomes healthy.
pub fn roll_out() -> Result<(), String> {
    let hosts = start_hosts("replicas")?;
    apply(&hosts, &shop(1))?;
    hosts.wait_until_idle("alpha", NODES.len())?;
    change_image(&hosts, 2, "222")?;
    change_image(&hosts, 3, "222")?;
    let status = hosts.paceline("beta", &["status"])?;
    println!("{status}");
    status.contains("shop was rolled back").then_some(()).ok_or(format!("the status hides the roll-back:\n{status}"))
}

/// Promotes one of three replicas through its agent, and another one when its host fails.
pub fn agent() -> Result<(), String> {
    let hosts = start_hosts("replica-agent")?;
    let store = r#"[resources.store]
image          = "localhost/shop:1"
agent          = "ocf:test:Store"
params         = { word = "leader" }
replicas       = 3
promoted-max   = 1
mounts         = ["/srv/shop/{replica}:/data"]
engine-options = ["--network=none"]

disposable-mounts = ["/srv/shop"]
"#;
    apply(&hosts, store)?;
    hosts.wait_until_idle("alpha", NODES.len())?;
    let promoted = || -> Vec<(&str, String)> {
        let find = |node| Some((node, hosts.run(node, &["grep", "-r", "leader", "/srv/shop"]).ok()?));
        NODES.into_iter().filter_map(find).collect()
    };
    let first = match &promoted()[..] {
        [(node, file)] if file.starts_with("/srv/shop/1/promoted") => *node,
        other => return Err(format!("promoted replicas: {other:?}\n{}", hosts.logs())),
    };
    println!("{}", hosts.paceline("alpha", &["status"])?);
    hosts.cut_power(first)?;
    hosts.wait_until_idle(if first == "alpha" { "beta" } else { "alpha" }, 2)?;
    match &promoted()[..] {
        [_] => Ok(()),
        other => Err(format!("promoted replicas after the loss of {first}: {other:?}\n{}", hosts.logs())),
    }
}

/// Replaces the image of a container that runs on the remote node of a sandbox.
const REMOTE_IMAGE: &str = r#"paceline sandbox up - --wait <<END
cluster.name = "inner"
nodes.near.addresses = ["near"]
nodes.far = { addresses = ["far"], role = "remote", all-resources = true }
resources.one = { image = "localhost/shop:3", engine-options = ["--network=host"], prefer.far = "mandatory" }
END
podman tag localhost/shop:2 localhost/shop:3
timeout 30 sh -c 'until paceline status --json | grep -q "still runs on far"; do sleep 1; done'
podman untag localhost/shop:3 localhost/shop:3
timeout 30 sh -c 'until paceline status --json | grep -q "cannot start on far"; do sleep 1; done'"#;

/// Gives one name to another image on beta. The risk ends when no node has that image under this name, or runs it.
pub fn same_name() -> Result<(), String> {
    let hosts = start_hosts("same-name")?;
    let shell = |node: &str, line: &str| {
        let socket = hosts.directory.join("bundle").join(node).join("control.sock");
        hosts.run(node, &["env", &format!("PACELINE_SOCKET={}", socket.display()), "sh", "-c", line])
    };
    let wait_for_health = |words: &str| {
        // The line of `health` is too short for all ids.
        let health = || shell("gamma", "paceline health; paceline status --json");
        poll_until(|| Ok(health()?.contains(words)), || format!("no {words:?} in {:?}", health()))
    };
    // Each host has built its own images.
    let archive = hosts.directory.join("image.tar").display().to_string();
    let load = format!("podman load -i {archive}");
    shell("alpha", &format!("podman save -o {archive} localhost/shop:1"))?;
    shell("gamma", &load)?;
    let id = shell("beta", "podman tag localhost/shop:2 localhost/shop:1 && podman images -q localhost/shop:2")?;
    let id = id.lines().next().unwrap_or_default();
    let applied =
        shell("alpha", &format!("(paceline config show; echo '{}') | paceline apply - --wait 2>&1", shop(1)))?;
    if !applied.contains(&format!("{id} on beta")) {
        return Err(format!("apply does not warn of {id}:\n{applied}"));
    }
    wait_for_health(&format!("{id} on beta"))?;
    shell("beta", &load)?;
    wait_for_health(&format!("{id} still runs on beta"))?;
    shell("beta", "paceline resource restart shop --wait")?;
    wait_for_health("OK ")?;
    hosts.run("alpha", &["sh", "-ec", REMOTE_IMAGE]).map(drop)
}
