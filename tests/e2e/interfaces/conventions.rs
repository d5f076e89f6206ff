//! The options that all commands share: `--dry-run`, `--wait`, `--json` and `--yes`.

use crate::harness::hosts::Hosts;
use crate::harness::sandbox::{self, Sandbox, service};
use api::summary::Summary;
use serde_json::{Value, json};

const TABLES: &str = r#"
[jobs.backup]
run = "touch @DIRECTORY@/../job-ran"
with = "web"
schedule = "0 3 29 2 *"
[tags]
all = ["web"]
"#;

/// Prints everything that a dry run must not change.
const STATE: &str = "paceline wait; paceline config log; paceline node attribute; paceline fencing history
paceline sandbox status --json; paceline cluster keys show | sed 's,[0-9]* days,,'; paceline status --json | grep -A3 '\"reboots\\|\"view'
ls; cat disk ca/* $PACELINE_SANDBOX/*/keys/node* $PACELINE_SANDBOX/*/run/web.pid | cksum";

/// Runs a test with `web` on gamma.
fn with_cluster(test: impl FnOnce(&Sandbox) -> Result<(), String>) -> Result<(), String> {
    sandbox::with(&(service("web", "prefer = { gamma = \"mandatory\", beta = 50 }") + TABLES), |sandbox| {
        let prepare = "alert create id=page path=/bin/false --wait && paceline wait web started on gamma && \
                       cp -a $PACELINE_SANDBOX/ca ca && truncate -s 2M disk && paceline config draft draft";
        expect_all(sandbox, &[(prepare, 0, "")], "")?;
        test(sandbox)
    })
}

/// Runs commands on alpha, and checks the exit status and the output of each.
fn expect_all(sandbox: &Sandbox, commands: &[(&str, i32, &str)], options: &str) -> Result<(), String> {
    let run = |(line, code, text): &(&str, i32, &str)| {
        sandbox.shell("alpha", &format!("paceline {line} {options}"))?.expect_output(*code, &[text])
    };
    let errors: Vec<String> = commands.iter().filter_map(|it| run(it).err()).collect();
    if errors.is_empty() { Ok(()) } else { Err(errors.join("\n")) }
}

/// Dry runs change nothing, and fail where the real command would.
pub fn dry_runs() -> Result<(), String> {
    with_cluster(|sandbox| {
        let prepare =
            [("cluster backup backup --ca ca", 0, ""), ("tag create other web --file draft --yes", 0, "changed draft")];
        expect_all(sandbox, &prepare, "")?;
        let before = sandbox.shell("alpha", STATE)?.out;
        let commands = [
            ("apply draft", 0, "other"),
            ("apply draft --base 1", 1, "changed since"),
            ("apply draft --offline", 1, "not waiting for an address"),
            ("resource update web start=/usr/bin/no-such-program", 1, "is not installed"),
            ("resource debug monitor web", 0, "would monitor web on alpha"),
            ("resource debug start web", 1, "paceline resource enable web"),
            ("node attribute beta rack 1", 0, ""),
            ("node attribute delta rack 1", 1, "delta"),
            ("job run backup", 0, ""),
            ("alert test page", 0, "1 test event"),
            ("fencing off gamma", 0, "start web on beta"),
            ("fencing test delta", 1, "delta"),
            ("fencing on delta", 1, "delta"),
            ("fencing confirm gamma", 1, "gamma"),
            ("fencing disk create disk", 1, "not a block device"),
            ("fencing watchdog test missing", 1, "cannot arm"),
            ("quorum force", 1, "is quorate"),
            ("config draft new", 0, "would write"),
            ("config draft no/new", 1, "cannot write"),
            ("cluster backup new --ca ca", 0, "would write"),
            ("cluster init draft --out new", 0, "would create"),
            ("cluster init draft --out ca", 1, "not empty"),
            ("cluster invite --ca ca --address 127.0.52.1", 0, "1 host"),
            ("cluster destroy --directory new", 1, "does not belong"),
            ("cluster restart", 0, "beta, gamma, alpha"),
            ("cluster restart delta", 1, "delta"),
            ("cluster reboot gamma", 0, "gamma: web"),
            ("cluster reboot --permission", 0, "would permit"),
            ("cluster reboot --cancel", 0, ""),
            ("cluster reboot --continue", 0, ""),
            ("cluster stop gamma", 0, "start web on beta"),
            ("cluster upgrade", 0, "nothing to upgrade"),
            ("cluster keys renew beta", 0, "would replace"),
            ("cluster keys renew nosuch", 1, "no node nosuch"),
            ("cluster keys replace-authority", 0, "would create"),
            ("cluster keys revoke alpha", 1, "another member"),
            ("cluster keys revoke beta", 0, "would revoke"),
            ("cluster keys revoke beta --certificate 12", 1, ""),
            ("sandbox up", 1, "already up"),
            ("sandbox up --dir new", 0, "would start"),
            ("sandbox kill beta", 0, "would cut"),
            ("sandbox cut beta", 0, "would disconnect"),
            ("sandbox heal delta", 1, "delta"),
            ("sandbox loss 100", 0, "would drop"),
            ("sandbox down", 0, "would stop"),
        ];
        expect_all(sandbox, &commands, "--dry-run --yes --wait")?;
        let hosts = [
            ("cluster init shop --name a --address 10.0.0.1", 0, "create the cluster shop"),
            ("cluster restore backup --name beta", 0, "make this host beta"),
            ("cluster restore backup --name delta", 1, "has no node"),
        ];
        expect_all(sandbox, &hosts, "--dry-run --no-start --directory new")?;
        let after = sandbox.shell("alpha", STATE)?.out;
        if before != after {
            return Err(format!("before:\n{before}\nafter:\n{after}"));
        }
        Ok(())
    })
}

/// After `--wait`, the service runs on its new node.
pub fn waiting() -> Result<(), String> {
    with_cluster(|sandbox| {
        let check = |command: &str, node: &str| {
            expect_all(sandbox, &[(command, 0, "the cluster is idle")], "--yes --wait")?;
            let nodes = sandbox.running_nodes("web");
            if nodes == [node] { Ok(()) } else { Err(format!("after {command}, web runs on {nodes:?}")) }
        };
        for (leave, join) in
            [("fencing off", "fencing on"), ("cluster stop", "sandbox start"), ("sandbox cut", "sandbox heal")]
        {
            check(&format!("{leave} gamma"), "beta")?;
            check(&format!("{join} gamma"), "gamma")?;
        }
        check("sandbox kill gamma", "beta")?;
        let without_quorum = [
            ("sandbox kill beta --wait", 4, "no quorum"),
            ("quorum force --dry-run", 0, "start web on alpha"),
            ("tag create other web --dry-run", 4, "quorum"),
            ("quorum force", 2, "host alpha, cluster e2e"),
        ];
        expect_all(sandbox, &without_quorum, "")?;
        check("quorum force", "alpha")?;
        expect_all(sandbox, &[("cluster stop --yes --wait", 0, "has ended"), ("status", 3, "")], "")
    })
}

/// A node without services waits for the stop on another node, and reports its failure.
pub fn stopping_all_nodes() -> Result<(), String> {
    [("rm -f", 0, "has ended"), ("false", 1, "services may still run")].into_iter().try_for_each(|(stop, code, text)| {
        let file = "@DIRECTORY@/../on-$PACELINE_NODE";
        let slow = format!("[resources.slow]\nstart = 'touch {file}'\nstop = 'sleep 3; {stop} {file}'\ncheck = 'test -e {file}'\nprefer.beta = 'mandatory'\n");
        let stop = ("cluster stop --all --yes --wait && test ! -e on-beta", code, text);
        sandbox::with(&slow, |sandbox| expect_all(sandbox, &[("wait slow started on beta", 0, ""), stop], ""))
    })
}

/// A node that stops itself reports whether its service has started on another node.
pub fn stopping_own_node() -> Result<(), String> {
    let slow = r#"[resources.slow]
start = "sleep 1; cd @DIRECTORY@/..; test ! -e broken && touch on-$PACELINE_NODE"
stop = "rm -f @DIRECTORY@/../on-$PACELINE_NODE"
check = "test -e @DIRECTORY@/../on-$PACELINE_NODE"
prefer = { alpha = "mandatory", beta = 50 }
"#;
    sandbox::with(slow, |sandbox| {
        let commands = [
            ("wait slow started on alpha", 0, ""),
            ("cluster stop --wait && test -e on-beta", 0, "has ended"),
            ("sandbox start alpha --wait && touch broken", 0, ""),
            ("cluster stop --wait", 1, "slow failed on beta"),
        ];
        expect_all(sandbox, &commands, "")?;
        let last = "paceline wait alpha offline && paceline cluster stop --yes --wait";
        sandbox.shell("beta", last)?.expect_output(1, &["they have no quorum"])
    })
}

/// `--wait` ends with the promotion if the score comes after the cluster has become idle.
pub fn late_promotion() -> Result<(), String> {
    let agent = r#"#!/bin/sh
state=$0.$OCF_RESKEY_CRM_meta_on_node
case $1 in
start | demote) echo 0 >$state ;;
promote) echo 8 >$state ;;
stop) rm -f $state ;;
monitor) exit $(cat $state || echo 7) ;;
esac
"#;
    sandbox::with("", |sandbox| {
        sandbox.write("agent", agent)?;
        sandbox.shell("alpha", "install -D agent ocf/resource.d/test/Late")?.expect_output(0, &[])?;
        sandbox.set_agents(&sandbox::NODES, &sandbox.base.join("ocf"))?;
        sandbox.apply_services(
            "alpha",
            "[resources.db]\nagent = 'ocf:test:Late'\n[clones.dbs]\nresource = 'db'\npromotable = true\n",
        )?;
        let script = "set -e; timeout 20 paceline resource enable dbs --wait 2>notes &
            timeout 20 sh -c 'until grep -q promotion notes; do sleep 0.1; done'
            sleep 0.5; paceline node attribute beta $score 5
            wait $!; grep 8 ocf/resource.d/test/Late.beta";
        sandbox.shell("alpha", &script.replace("$score", "master-db"))?.expect_output(0, &["the cluster is idle"])
    })
}

/// `--wait` of overrides and of fencing, with the nodes on which the service really runs afterwards.
pub fn waiting_for_results() -> Result<(), String> {
    with_cluster(|sandbox| {
        let check = |command: &str, code, text: &str, expected: &str| {
            expect_all(sandbox, &[(command, code, text)], "--yes --wait")?;
            let nodes = sandbox.running_nodes("web").join(" ");
            if nodes == expected { Ok(()) } else { Err(format!("after {command}, web runs on {nodes:?}")) }
        };
        let idle = "the cluster is idle";
        check("resource ban web gamma", 0, idle, "beta")?;
        check("resource clear web", 0, idle, "gamma")?;
        check("resource defaults update maintenance=true", 0, idle, "gamma")?;
        sandbox.shell("alpha", "paceline resource manage web 2>&1")?.expect_output(0, &["web is still unmanaged"])?;
        sandbox.shell("alpha", "paceline status web")?.expect_output(0, &["undo with: paceline config edit"])?;
        check("resource defaults update maintenance=", 0, idle, "gamma")?;
        check("resource unmanage web", 0, idle, "gamma")?;
        check("property set maintenance-mode=true", 0, idle, "gamma")?;
        sandbox.shell("alpha", "paceline property config")?.expect_output(0, &["maintenance-mode = true"])?;
        let file = "paceline config show | grep -c -e maintenance-mode -e managed";
        sandbox.shell("alpha", file)?.expect_output(1, &["0"])?;
        check("property unset maintenance-mode", 0, idle, "gamma")?;
        check("resource disable web", 1, "web is disabled;", "gamma")?;
        check("resource manage web", 0, idle, "")?;
        check("resource enable web", 0, idle, "gamma")?;
        for command in
            ["job suspend backup", "job resume backup", "job reset backup", "config restore 2", "cluster upgrade"]
        {
            check(command, 0, "", "gamma")?;
        }
        // With stickiness, the service does not return to a node that has rebooted.
        sandbox.apply_services("alpha", &service("web", "stickiness = 100\nprefer = { beta = 50, gamma = 20 }"))?;
        for (command, from, to) in [("fence", "gamma", "beta"), ("test", "beta", "gamma")] {
            check(&format!("fencing {command} {from}"), 0, idle, to)?;
            sandbox.wait_for_agreement(&sandbox::NODES)?;
        }
        check("fencing disable power", 0, idle, "gamma")?;
        sandbox.sandbox("kill", "gamma")?;
        sandbox.wait_for_status("alpha", "the loss of gamma", |status| status.to_string().contains("unclean"))?;
        check("fencing confirm gamma", 0, idle, "beta")
    })
}

/// Standard output is one JSON value, with facts as fields.
pub fn json() -> Result<(), String> {
    with_cluster(|sandbox| {
        let prepare = ["node attribute beta rack 1 --wait", "tag create new web -f draft"];
        expect_all(sandbox, &prepare.map(|line| (line, 0, "")), "")?;
        for (line, pointer, expected) in [
            ("apply draft --dry-run", "/changed", json!(false)),
            ("apply draft --wait", "/revision", json!(4)),
            ("config diff", "/keys/0", json!({ "path": ["tags", "new"], "change": "added" })),
            ("health", "/cluster", json!("e2e")),
            ("health --socket missing", "/state", json!("unknown")),
            ("doctor --state .", "/0/id", json!("pacemaker")),
            ("metrics", "/0", json!({ "name": "paceline_up", "labels": {}, "value": 1.0 })),
            ("graph", "/resources/0/parts/0/nodes", json!(["gamma"])),
            ("node attribute beta", "/0/value", json!("1")),
            ("node attribute beta rack", "/permanent", json!(false)),
            ("agent describe ipmi", "/parameters/0/type", json!("text")),
            ("agent list", "/fencing/0", json!("ipmi")),
            ("resource failures", "", json!([])),
            ("resource config web", "/resources/web/prefer/beta", json!(50)),
            ("resource defaults", "/defaults/resource/min-healthy-time", json!("0s")),
            ("constraint config beta", "/0/options/score", json!(50)),
            ("tag config --file draft", "/tags/all", json!(["web"])),
            ("sandbox status", "/nodes/1/on", json!(true)),
        ] {
            let ended = sandbox.shell("alpha", &format!("paceline {line} --json"))?;
            let value: Value = serde_json::from_str(&ended.out).unwrap_or_default();
            if value.pointer(pointer) != Some(&expected) || ended.err.contains("fence_sandbox is not installed") {
                return Err(format!("{line}: {pointer} is not {expected}\n{}{}", ended.out, ended.err));
            }
        }
        Ok(())
    })
}

/// Questions name the host and the cluster, and the commands in hints work.
pub fn questions() -> Result<(), String> {
    with_cluster(|sandbox| {
        let asking = [
            "config draft draft",
            "cluster backup disk --ca ca",
            "cluster stop --all",
            "cluster reboot",
            "fencing fence beta",
            "fencing confirm beta",
            "ticket grant site",
        ];
        expect_all(sandbox, &asking.map(|line| (line, 2, "host alpha, cluster e2e")), "")?;
        let commands = [
            ("cluster destroy --directory $PACELINE_SANDBOX/alpha", 2, ", cluster e2e"),
            ("cluster backup disk --ca ca --yes && tar -tzf disk", 0, "ca.key"),
            ("doctor --state . | grep -c 'no risk of'", 1, "0"),
            ("node standby beta --wait", 0, ""),
            ("resource move web beta", 1, "paceline explain web --node beta"),
            ("explain web --node beta", 0, "standby"),
            ("config draft draft --yes && paceline tag create new web", 0, "wrote draft"),
            ("apply draft", 1, "changed since: tag new"),
            ("apply - <draft 2>&1 | sed -n 's/.* with: //p' >base", 0, ""),
            ("config show | cat - base | paceline apply -", 0, "active"),
            ("apply - <draft", 1, "with: # draft of configuration"),
        ];
        expect_all(sandbox, &commands, "")
    })
}

/// The remedy of a risk is a command that ends it.
pub fn remedies() -> Result<(), String> {
    sandbox::with("", |sandbox| {
        let remedies = || {
            let status: Summary = serde_json::from_value(sandbox.status("alpha")?).map_err(|it| it.to_string())?;
            Ok::<_, String>(Vec::from_iter(status.problems.into_iter().filter_map(|it| it.remedy?.command)))
        };
        expect_all(sandbox, &[("property set fencing-enabled=false", 0, "")], "--yes --wait")?;
        sandbox.shell("alpha", remedies()?.first().ok_or("there is no remedy")?)?.expect_output(0, &[])?;
        remedies()?.first().map_or(Ok(()), |left| Err(format!("a risk remains: {left}")))
    })
}

/// Runs the examples of `docs/api.md`.
pub fn api_examples() -> Result<(), String> {
    let (_, rest) = include_str!("../../../docs/api.md").split_once("```sh\n").ok_or("there are no examples")?;
    let examples =
        rest.split("```").next().unwrap_or_default().replace("/run/paceline/control.sock", "$PACELINE_SOCKET");
    sandbox::with(&service("web", ""), |sandbox| {
        let script = format!("set -e; paceline config show >cluster.toml\n{examples}paceline wait web started on beta");
        sandbox.shell("alpha", &script)?.expect_output(0, &[])
    })
}

/// The commands for the daemon's unit, on a host with systemd.
pub fn on_host() -> Result<(), String> {
    let hosts = Hosts::with_package("conventions", |_, _| Ok(()))?;
    let script = r#"set -ex
paceline cluster start --dry-run && exit 1
printf 10.77.0.1:5405/%096d 0 | paceline cluster join --dry-run
paceline cluster init shop --dry-run
paceline cluster init shop --wait
paceline cluster enable --yes --wait
paceline cluster disable --dry-run
paceline cluster destroy --dry-run --yes
systemctl is-enabled pacelined
paceline cluster stop --wait --yes
paceline cluster start --dry-run
paceline status && exit 1
paceline cluster start --wait
paceline status beta"#;
    hosts.run("beta", &["sh", "-c", script]).map(drop)
}
