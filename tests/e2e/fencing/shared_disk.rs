//! `docs/stacks/shared-disk.md` on two emulated machines. A third one is their iSCSI target.

use crate::guides::documents::read_files;
use crate::harness::machines::{Machines, Model, wait_for};
use crate::harness::page::NETWORKS;
use crate::harness::programs::run;
use std::time::Instant;

const NODES: [&str; 2] = ["alpha", "beta"];

static MODEL: Model = Model {
    name: "disk-machines",
    nodes: &["alpha", "beta", "target"],
    packages: "linux-image-amd64,open-iscsi,targetcli-fb,sg3-utils,multipath-tools,fence-agents,resource-agents,lvm2,\
               lvm2-lockd,sanlock",
    boot_options: "systemd.unit=shell.service",
    arguments: |_| &[],
};

const TARGET: &str = "targetcli <<END
/backstores/block create disk /dev/vdc
/iscsi create iqn.2027-01.org.example:disk
/iscsi/iqn.2027-01.org.example:disk/tpg1/luns create /backstores/block/disk
/iscsi/iqn.2027-01.org.example:disk/tpg1 set attribute generate_node_acls=1 demo_mode_write_protect=0
END";

/// Installs paceline, and connects to the disk. The session outlasts a pause of the machine.
const HOST: &str = "tar -C / -xf /dev/vdd && systemd-sysusers paceline.conf
echo InitiatorName=iqn.2027-01.org.example:$(hostname) >/etc/iscsi/initiatorname.iscsi
systemctl start iscsid && iscsiadm -m discovery -t st -p 10.77.0.3 && iscsiadm -m node --login
udevadm settle && timeout 30 sh -c 'until [ -e /dev/disk/by-path/*iscsi* ]; do sleep 1; done'";

/// Start of the cluster file. The timeouts are long, because the machines are emulated.
const CLUSTER: &str = r#"cluster = { name = "shop", token = "8s" }
nodes = { alpha.addresses = ["10.77.0.1"], beta.addresses = ["10.77.0.2"] }
quorum.two-node = true
defaults = { operation.timeout = "120s", resource.min-healthy-time = "0s" }
"#;

/// Records if the host gets its key back while it has the old mount.
const OBSERVER: &str = "while mountpoint -q /srv/files; do
    case $(sg_persist -nik /dev/sda) in
    *0x$(cat /run/cluster.key)*) [ $was_locked ] && mountpoint -q /srv/files && date >/run/could-write ;;
    *registered*) was_locked=1 ;;
    esac
    sleep 2
done";

/// Loses the holder of the disk in three ways. Each time, it returns without a boot.
pub fn everything() -> Result<(), String> {
    let (machines, began) = (&Machines::start(&MODEL)?, Instant::now());
    let page = include_str!("../../../docs/stacks/shared-disk.md").replace(NETWORKS.0, NETWORKS.1);
    machines.shell("target", TARGET)?;
    NODES.iter().try_for_each(|node| machines.shell(node, HOST).map(drop))?;
    for (prompt, command) in page.lines().filter_map(|line| line.strip_prefix("    ")?.split_once("# ")) {
        let mut nodes = NODES.iter().filter(|node| prompt == **node || prompt == "each");
        nodes.try_for_each(|node| machines.shell(node, command).map(drop))?;
    }
    let file = CLUSTER.to_owned() + read_files(&page).into_iter().next().ok_or("the page has no file")?.1;
    let init =
        format!("cd /run; cat >shop.toml <<'END'\n{file}\nEND\npaceline cluster init shop.toml --out nodes >/dev/null");
    let bundle = machines.shell("alpha", &format!("{init} && tar -cz nodes | base64"))?;
    for node in NODES {
        let install =
            format!("mkdir -p /etc/paceline && cp -a nodes/{node}/. /etc/paceline && systemctl start pacelined");
        machines.shell(node, &format!("cd /tmp; echo '{bundle}' | base64 -d | tar -xz && {install}"))?;
    }
    let result = lose_holders(machines, began);
    let log =
        |node| machines.shell(node, "paceline status; journalctl -u pacelined -n 60 -o cat; true").unwrap_or_default();
    result.map_err(|why| format!("{why}\n{}", NODES.map(log).join("\n---\n")))
}

fn lose_holders(machines: &Machines, began: Instant) -> Result<(), String> {
    let is_mounted = |node: &&str| machines.shell(node, "mountpoint /srv/files").is_ok();
    let await_keys = || {
        wait_for("both keys", || {
            machines.shell("alpha", "sg_persist -nik /dev/sda | grep '2 registered' && paceline wait --timeout 20s")
        })
    };
    let partition = |verb: &str| {
        let rule = "table bridge cut { chain cut { type filter hook forward priority 0; udp dport 5405 drop; }; }";
        let script = if verb == "cut" { rule } else { "flush ruleset" };
        run("ip", &["netns", "exec", &machines.network, "nft", script]).map(drop)
    };
    let mut written = String::new();
    for fault in ["killed", "paused", "partitioned"] {
        await_keys()?;
        let old = wait_for("the mount", || NODES.into_iter().find(is_mounted).ok_or("not mounted".to_owned()))?;
        let new = NODES[usize::from(old == NODES[0])];
        let write =
            |node, name: &str| machines.shell(node, &format!("cd /srv/files && echo {name} >{name} && sync {name} ."));
        write(old, &format!("before-{fault}"))?;
        machines.install(old, "/run/stale", OBSERVER)?;
        machines.shell(old, "setsid sh /run/stale >/dev/null 2>&1 &")?;
        let lost = Instant::now();
        match fault {
            "killed" => machines
                .shell(old, "systemctl kill -s KILL --kill-whom=main pacelined; systemctl stop pacelined")
                .map(drop)?,
            "paused" => machines.set_paused(old, true)?,
            // The holder would win the race, so it fences late.
            _ => machines.shell(old, "chmod -x /usr/sbin/fence_scsi").and_then(|_| partition("cut"))?,
        }
        wait_for("the failover", || machines.shell(new, "mountpoint /srv/files"))?;
        let (outage, mounts) = (lost.elapsed(), "dmesg | grep -c 'mounted filesystem'");
        write(new, &format!("after-{fault}"))?;
        written += &format!(" before-{fault} after-{fault}");
        let before = machines.shell(new, mounts)?;
        match fault {
            "killed" => machines.shell(old, "systemctl start pacelined").map(drop)?,
            "paused" => machines.set_paused(old, false)?,
            _ => {
                machines.shell(old, "chmod +x /usr/sbin/fence_scsi")?;
                wait_for("the lost key", || {
                    machines.shell(old, "paceline status | tr -s ' \\n' ' ' | grep 'has no key'")
                })?;
                partition("heal")?;
            }
        }
        await_keys()?;
        machines.shell(old, "! mountpoint /srv/files && ! cat /run/could-write")?;
        if machines.shell(new, mounts)? != before {
            return Err(format!("{fault}: the return of {old} has interrupted {new}"));
        }
        machines.shell(new, &format!("cd /srv/files; for name in {written}; do grep $name $name || exit; done"))?;
        println!("{:4} s  {old} {fault}: mounted on {new} after {outage:.0?}", began.elapsed().as_secs());
    }
    let holder = NODES.into_iter().find(is_mounted).ok_or("not mounted")?;
    machines.shell(holder, "paceline resource disable files-disk --yes --wait && e2fsck -fn /dev/files/data").map(drop)
}
