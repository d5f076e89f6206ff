//! Agents that are missing or misbehave: they hang, print megabytes, return garbage, or do not stop.

use crate::harness::sandbox::{CHECK, NODES, START, STOP, poll_until, service, with};
use crate::harness::{programs, watch};
use crate::nodes::daemon_restart::restart_daemon;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::Command;

/// Maximum growth of a daemon's memory when an agent prints 20 MB to each output, in KiB.
const GROWTH: u64 = 8 * 1024;

/// Returns a resource like [`service`], with additional lines before its start, stop and check commands.
fn tampered(name: &str, before: [&str; 3], options: &str) -> String {
    let [start, stop, check] = before;
    format!(
        "\n[resources.{name}]\nparams = {{ RUN = \"@DIRECTORY@\" }}\nstart = '''\n{start}\n{START}'''\n\
         stop = '''\n{stop}\n{STOP}'''\ncheck = '''\n{check}\n{CHECK}'''\n{options}\n"
    )
}

/// An agent that is not installed: the expected path is reported for every node, and other resources run.
pub fn unknown() -> Result<(), String> {
    let ghost = "\n[resources.ghost]\nagent = \"ocf:heartbeat:NoSuchThing\"\nmonitor = \"1s\"\n";
    with(&format!("{ghost}{}", service("web", "monitor = \"1s\"")), |sandbox| {
        let path = "/usr/lib/ocf/resource.d/heartbeat/NoSuchThing";
        for node in NODES {
            sandbox.wait_for_event("alpha", 0, &[&format!("ghost on {node}: not installed"), path])?;
            sandbox.expect_status_text(node, &["ghost", "not installed", path])?;
        }
        // A typing error must not cost a running service. A new resource or alert only gets a warning.
        let (config, typo) = (sandbox.paceline("alpha", &["config", "show"])?, "/usr/bin/wroker");
        let apply =
            |text: String| sandbox.run_on("alpha", &["apply", &sandbox.write("typo.toml", &text)?.to_string_lossy()]);
        let missing = format!("{typo} is not installed");
        let replaced = config.replacen("start = '''", &format!("start = '''{typo} "), 1);
        apply(replaced)?.expect_output(1, &["no node can run", &format!("web: {missing}")])?;
        let added = format!("{config}[resources.new]\nrun = \"{typo}\"\n[alerts.mail]\nrun = \"{typo}\"\n");
        let on = "on alpha, beta, gamma";
        apply(added)?.expect_output(0, &[&format!("new cannot run {on}"), &format!("alert mail fails {on}")])?;
        sandbox.running_node("web")?;
        sandbox.check_cluster(&NODES)
    })
}

/// A monitor that hangs is stopped at its timeout, and the service is recovered.
pub fn hanging_monitor() -> Result<(), String> {
    let check = r#"if [ -e "$RUN/hang" ]; then rm "$RUN/hang"; exec tail -f /dev/null; fi"#;
    let options = "operations = [{ name = \"monitor\", interval = \"500ms\", timeout = \"1s\" }]";
    with(&tampered("slow", ["", "", check], options), |sandbox| {
        let home = sandbox.running_node("slow")?;
        let mark = watch::now_ms();
        fs::write(sandbox.dir.join("hang"), "").map_err(|error| error.to_string())?;
        sandbox.wait_for_event("beta", mark, &[&format!("monitor slow on {home}"), "timed out"])?;
        sandbox.wait_for_event("beta", mark, &["start slow on", "ok"])?;
        sandbox.wait_for_agreement(&NODES)?;
        sandbox.running_node("slow")?;
        sandbox.expect_status_text(
            "gamma",
            &[&format!("slow on {home} failed 1 time"), "paceline resource cleanup slow"],
        )?;
        sandbox.paceline("gamma", &["resource", "cleanup", "slow", "--wait"])?;
        let failures = sandbox.status("beta")?["failures"].clone();
        if failures != serde_json::json!([]) {
            return Err(format!("failures remain after the cleanup: {failures:#}"));
        }
        sandbox.check_cluster(&NODES)
    })
}

/// An agent whose commands print 20 MB to each output works, and the daemons' memory hardly grows.
pub fn noisy() -> Result<(), String> {
    let shout = "head -c 20000000 /dev/zero | tr '\\0' x; head -c 20000000 /dev/zero | tr '\\0' y >&2";
    // TOML strings in `'''` may contain single quotes.
    with("", |sandbox| {
        let before: Vec<u64> = NODES.iter().map(|node| sandbox.daemon_memory(node)).collect::<Result<_, _>>()?;
        sandbox.apply_services("alpha", &tampered("noisy", [shout; 3], "monitor = \"1s\""))?;
        sandbox.wait_for_agreement(&NODES)?;
        for _ in 0..2 {
            sandbox.paceline("beta", &["resource", "restart", "noisy", "--wait"])?;
        }
        sandbox.running_node("noisy")?;
        for (node, before) in NODES.iter().zip(before) {
            let after = sandbox.daemon_memory(node)?;
            println!("noisy agent: memory of {node} {before} KiB, then {after} KiB");
            if after > before + GROWTH {
                return Err(format!("the memory of {node} grew from {before} to {after} KiB"));
            }
        }
        sandbox.check_cluster(&NODES)
    })
}

/// A start that exits with 255 on one node: the agent's error is reported, and the service runs on another node.
pub fn failing_start() -> Result<(), String> {
    let start = r#"[ "$PACELINE_NODE" != alpha ] || { echo "the licence has expired" >&2; exit 255; }"#;
    with(&tampered("picky", [start, "", ""], "prefer = { alpha = 100 }\nmonitor = \"1s\""), |sandbox| {
        sandbox.wait_for_event("gamma", 0, &["start picky on alpha", "the licence has expired"])?;
        let home = sandbox.running_node("picky")?;
        if home == "alpha" {
            return Err("picky runs where its start failed".to_owned());
        }
        sandbox.expect_status_text("gamma", &["picky", "alpha", "the licence has expired"])?;
        sandbox.check_cluster(&NODES)
    })
}

/// A stop that hangs, and a service that outlives the killing of its processes. The node is fenced before the service
/// starts on another node.
pub fn hanging_stop() -> Result<(), String> {
    let stop = r#"[ "$PACELINE_NODE" != alpha ] || { touch "$RUN/alpha/run/stuck"; exec tail -f /dev/null; }"#;
    let check = r#"[ ! -e "$RUN/$PACELINE_NODE/run/stuck" ] || exit 0"#;
    // `off` instead of `reboot`: a sandbox host reboots before its loss is detected.
    let options = "prefer = { alpha = 100 }\noperations = [{ name = \"stop\", timeout = \"1s\" }]\nmonitor = \"1s\"\n\n\
                   [properties]\nfencing-action = \"off\"";
    with(&tampered("sticky", ["", stop, check], options), |sandbox| {
        let mark = watch::now_ms();
        sandbox.paceline("beta", &["node", "standby", "alpha"])?;
        sandbox.wait_for_event("beta", mark, &["stop sticky on alpha", "timed out"])?;
        sandbox.wait_for_event("beta", mark, &["fencing of alpha requested", "sticky"])?;
        sandbox.wait_for_event("beta", mark, &["alpha is confirmed off"])?;
        sandbox.wait_for_event("beta", mark, &["start sticky on", "ok"])?;
        sandbox.check_cluster(&["beta", "gamma"])?;
        if sandbox.running_node("sticky")? == "alpha" {
            return Err("sticky is on the node that was put in standby".to_owned());
        }
        sandbox
            .run_on("beta", &["fencing", "history"])?
            .expect_output(0, &["alpha", "stop of sticky failed on alpha: timed out"])?;
        sandbox.sandbox("start", "alpha")?;
        sandbox
            .wait_for_status("beta", "alpha in standby", |status| watch::node_state(status, "alpha") == "standby")?;
        sandbox.check_cluster(&NODES)
    })
}

/// An OCF script with invalid metadata and an undefined exit code. One node has no permission to execute it.
const SCRIPT: &str = r#"#!/bin/sh
PIDFILE="$OCF_RESKEY_run/$OCF_RESKEY_CRM_meta_on_node/run/$OCF_RESOURCE_INSTANCE.pid"
case "$1" in
meta-data) echo "<resource-agent><parameters>"; exit 0 ;;
start)
    [ "$OCF_RESKEY_CRM_meta_on_node" != alpha ] || { echo "ERROR: no such planet" >&2; exit 199; }
    setsid sleep infinity </dev/null >/dev/null 2>&1 &
    echo $! >"$PIDFILE" ;;
stop) [ ! -e "$PIDFILE" ] || kill "$(cat "$PIDFILE")"; rm -f "$PIDFILE" ;;
monitor) kill -0 "$(cat "$PIDFILE" 2>/dev/null)" 2>/dev/null || exit 7 ;;
*) exit 3 ;;
esac
"#;

/// OCF scripts that violate the OCF specification. Each failure is reported for the node where it occurred.
pub fn unruly_scripts() -> Result<(), String> {
    with("", |sandbox| {
        let failed = |error: std::io::Error| error.to_string();
        for node in NODES {
            let scripts = sandbox.base.join(node).join("resource.d/fake");
            fs::create_dir_all(&scripts).map_err(failed)?;
            let script = scripts.join("Unruly");
            fs::write(&script, SCRIPT).map_err(failed)?;
            let mode = if node == "beta" { 0o644 } else { 0o755 };
            fs::set_permissions(&script, fs::Permissions::from_mode(mode)).map_err(failed)?;
            let local = sandbox.node_file(node, "local.toml");
            let text = fs::read_to_string(&local).map_err(failed)?;
            fs::write(&local, format!("{text}ocf-root = \"{}\"\n", sandbox.base.join(node).display()))
                .map_err(failed)?;
        }
        // The daemon reads `local.toml` only when it starts.
        for node in NODES {
            sandbox.sandbox("kill", node)?;
        }
        for node in NODES {
            sandbox.sandbox("start", node)?;
        }
        let all = |status: &serde_json::Value| NODES.iter().all(|node| watch::is_online(status, node));
        sandbox.wait_for_status("alpha", "all nodes online", all)?;
        let mark = watch::now_ms();
        let resource = "[resources.unruly]\nagent = \"ocf:fake:Unruly\"\nparams = { run = \"@DIRECTORY@\" }\n\
                        prefer = { alpha = 100, beta = 50 }\nmonitor = \"1s\"\n";
        sandbox.apply_services("gamma", resource)?;
        sandbox.wait_for_event("gamma", mark, &["start unruly on alpha", "no such planet"])?;
        sandbox.wait_for_event("gamma", mark, &["unruly on beta", "no permission to run"])?;
        sandbox.wait_for_event("gamma", mark, &["start unruly on gamma", "ok"])?;
        sandbox.wait_for_agreement(&NODES)?;
        sandbox.expect_status_text("beta", &["no such planet", "is it executable?"])?;
        sandbox.check_cluster(&NODES)
    })
}

/// An agent that uses an unsupported Pacemaker command and ignores its error. A start is aborted and fails with that
/// reason; a stop continues.
pub fn not_offered() -> Result<(), String> {
    let resource = |name: &str, start: &str, stop: &str| {
        format!(
            "\n[resources.{name}]\nparams = {{ RUN = \"@DIRECTORY@\" }}\nstart = '''\n{start}\n{START}'''\n\
             stop = '''\n{stop}\n{STOP}'''\ncheck = '{CHECK}'\n"
        )
    };
    let asks = r#"held=$(crm_ticket --info 2>/dev/null | grep mine); echo "held: $held" >"$RUN/went-on""#;
    let services = format!("{}{}", resource("curious", asks, ""), resource("careless", "", asks));
    with(&services, |sandbox| {
        let reason = "unsupported by paceline: `crm_ticket`";
        for node in NODES {
            sandbox.wait_for_event("alpha", 0, &[&format!("start curious on {node}"), reason])?;
        }
        sandbox.expect_status_text("gamma", &["curious", reason])?;
        let went_on = sandbox.dir.join("went-on");
        if went_on.exists() {
            return Err("the start continued after an unsupported command".to_owned());
        }
        sandbox.running_node("careless")?;
        let mark = watch::now_ms();
        sandbox.paceline("beta", &["resource", "disable", "careless", "--wait"])?;
        sandbox.wait_for_event("beta", mark, &["stop careless on", "ok"])?;
        if !went_on.exists() {
            return Err("the stop was aborted after an unsupported command".to_owned());
        }
        sandbox.check_cluster(&NODES)
    })
}

/// Agent that sets the utilization attributes of its node.
pub const UTILIZATION: &str = "/usr/lib/ocf/resource.d/heartbeat/NodeUtilization";

/// Utilization attributes that an agent sets are visible on other nodes, and the agent's monitor succeeds.
pub fn utilization() -> Result<(), String> {
    let resource = "[resources.util]\nagent = \"ocf:heartbeat:NodeUtilization\"\nmonitor = \"1s\"\n\
                    prefer = { beta = 100 }\n";
    with(resource, |sandbox| {
        sandbox.wait_for_event("gamma", 0, &["utilization of beta: cpu is "])?;
        let noted = sandbox.paceline("alpha", &["node", "attribute", "beta"])?;
        if !noted.contains("beta: cpu = ") {
            return Err(format!("alpha does not know the utilization of beta: {noted}"));
        }
        let failures = sandbox.status("alpha")?["failures"].clone();
        if failures != serde_json::json!([]) {
            return Err(format!("util failed: {failures:#}"));
        }
        // The agent's state file is shared by the whole host and would remain after the test.
        sandbox.paceline("alpha", &["resource", "disable", "util", "--wait"])?;
        sandbox.check_cluster(&NODES)
    })
}

/// Agent that writes the status of the cluster as a web page.
pub const MONITOR: &str = "/usr/lib/ocf/resource.d/pacemaker/ClusterMon";

/// Pacemaker's agent for a status page starts a process that keeps the page up to date, and stops it.
pub fn status_page() -> Result<(), String> {
    let resource = "[resources.page]\nagent = \"ocf:pacemaker:ClusterMon\"\nmonitor = \"1s\"\n\
                    params = { pidfile = \"@DIRECTORY@/page.pid\", htmlfile = \"@DIRECTORY@/page.html\", update = 1000 }\n";
    with(resource, |sandbox| {
        sandbox.wait_for_event("beta", 0, &["start page on", "ok"])?;
        let read = |name: &str| fs::read_to_string(sandbox.dir.join(name)).unwrap_or_default();
        let wait = |what: &str, met: &dyn Fn() -> bool| {
            poll_until(|| Ok(met()), || format!("timeout for {what}: {}", read("page.html")))
        };
        sandbox.paceline("beta", &["node", "standby", "gamma"])?;
        wait("a page with the new status", &|| read("page.html").contains("standby"))?;
        sandbox.wait_for_agreement(&NODES)?;
        let process = format!("/proc/{}", read("page.pid").trim());
        sandbox.paceline("beta", &["resource", "disable", "page", "--wait"])?;
        wait("the end of the process", &|| !Path::new(&process).exists())
    })
}

/// Pacemaker's example agent, which sets the promotion score of its instance.
pub const STATEFUL: &str = "/usr/lib/ocf/resource.d/pacemaker/Stateful";

/// Attributes that an agent sets with Pacemaker's commands are known to all nodes under Pacemaker's names until the
/// agent deletes them. Permanent attributes that an operator sets survive a restart of the node.
pub fn attributes() -> Result<(), String> {
    let resource = "[resources.db]\nagent = \"ocf:pacemaker:Stateful\"\nparams = { state = \"@DIRECTORY@/db.state\" }\n\
                    prefer = { beta = 100 }\n[properties]\nfencing-action = \"off\"\n";
    with(resource, |sandbox| {
        let noted = |node: &str, arguments: &[&str]| {
            let ended = sandbox.run_on(node, &[&["node", "attribute"], arguments].concat())?;
            Ok::<String, String>(format!("{}{}", ended.out, ended.err))
        };
        sandbox.wait_for_event("gamma", 0, &["start db on beta", "ok"])?;
        for node in NODES {
            let score = noted(node, &["beta", "master-db"])?;
            if score != "5\n" {
                return Err(format!("{node} reports the promotion score of db on beta as {score:?}"));
            }
        }
        sandbox.paceline("gamma", &["node", "attribute", "alpha", "rack", "7", "--forever"])?;
        sandbox.paceline("gamma", &["node", "attribute", "alpha", "load", "-3"])?;
        let mark = watch::now_ms();
        sandbox.paceline("alpha", &["resource", "disable", "db", "--wait"])?;
        sandbox.wait_for_event("alpha", mark, &["master-db is removed"])?;
        let mark = watch::now_ms();
        sandbox.sandbox("kill", "alpha")?;
        sandbox.wait_for_event("beta", mark, &["alpha is confirmed off"])?;
        sandbox.sandbox("start", "alpha")?;
        sandbox.wait_for_status("beta", "alpha online", |status| watch::is_online(status, "alpha"))?;
        sandbox.wait_for_agreement(&NODES)?;
        let left = noted("alpha", &[])?;
        if left != "alpha: rack = 7 (permanent)\n" {
            return Err(format!("unexpected attributes after the restart of alpha: {left}"));
        }
        sandbox.check_cluster(&NODES)
    })
}

/// Returns the promotable clone `dbs` of the resource `db`. Each node has its role in the file `db.state`.
fn stateful_clone() -> String {
    let state = |node: &&str| {
        format!(
            "{{ of = \"params\", rule = \"#uname eq {node}\", values = {{ state = \"@DIRECTORY@/{node}/db.state\" }} }}"
        )
    };
    let states = NODES.iter().map(state).collect::<Vec<_>>().join(", ");
    format!(
        "[resources.db]\nagent = \"ocf:pacemaker:Stateful\"\nsets = [{states}]\noperations = [{{ name = \"monitor\", \
         interval = \"1s\", role = \"promoted\" }}, {{ name = \"monitor\", interval = \"2s\" }}]\n\
         [clones.dbs]\nresource = \"db\"\npromotable = true\nnotify = true\n[properties]\nfencing-action = \"off\"\n"
    )
}

/// Another site must not get the ticket while an instance may be promoted here.
pub fn ticket_of_failed_primary() -> Result<(), String> {
    let ticket = "[[ticket]]\nticket = 'here'\nresource = 'dbs'\nrole = 'promoted'\n";
    with(&(stateful_clone() + ticket), |sandbox| {
        sandbox.paceline("alpha", &["ticket", "grant", "here", "--yes", "--wait"])?;
        sandbox.paceline("alpha", &["resource", "meta", "dbs", "maintenance=true", "--wait"])?;
        let mut states = NODES.into_iter().map(|node| sandbox.node_file(node, "db.state"));
        let primary = states.find(|it| fs::read_to_string(it).is_ok_and(|role| role.trim() == "Promoted"));
        // The monitor then exits with this code.
        fs::write(primary.ok_or("no instance is promoted")?.with_extension("state.rc"), "1")
            .map_err(|it| it.to_string())?;
        sandbox.expect_steps(
            "alpha",
            &[
                ("paceline resource cleanup db", 0, &[]),
                ("paceline ticket standby here --wait", 1, &["its role is not known"]),
                ("paceline resource op defaults update on-fail=ignore", 0, &[]),
                ("paceline ticket standby here --wait", 1, &["its role is not known"]),
            ],
        )?;
        // Now no instance is known to run, but people can start one at any time.
        for state in NODES.map(|node| sandbox.node_file(node, "db.state")) {
            fs::remove_file(state.with_extension("state.rc")).ok();
            fs::remove_file(state).map_err(|it| it.to_string())?;
        }
        sandbox.expect_steps(
            "alpha",
            &[
                ("paceline resource cleanup db", 0, &[]),
                ("paceline ticket standby here --wait", 1, &["while it is unmanaged"]),
                ("paceline resource meta dbs maintenance=false", 0, &[]),
                ("paceline ticket standby here --wait", 0, &[]),
            ],
        )
    })
}

/// A promotable clone with Pacemaker's example agent. The agent's score decides which instance is promoted. It stays
/// promoted when the daemon of its node restarts. Once its node is confirmed off, another one is promoted. If that one
/// is demoted by hand, an instance is promoted again.
pub fn promotable() -> Result<(), String> {
    with(&stateful_clone(), |sandbox| {
        let promoted = |node: &str| {
            let all = sandbox.status(node)?["resources"].clone();
            let db = all.as_array().and_then(|all| all.iter().find(|one| one["name"] == "db")).cloned();
            let one = db.and_then(|db| db["promoted"][0].as_str().map(str::to_owned));
            one.ok_or_else(|| format!("no instance is promoted: {all:#}"))
        };
        sandbox.wait_for_agreement(&NODES)?;
        let first = promoted("alpha")?;
        let rest: Vec<&str> = NODES.into_iter().filter(|node| *node != first).collect();
        // The agent writes this file when it promotes or demotes its instance.
        let state = sandbox.node_file(&first, "db.state");
        let changed = || fs::metadata(&state).and_then(|known| known.modified()).map_err(|error| error.to_string());
        let (before, mark) = (changed()?, watch::now_ms());
        restart_daemon(sandbox, &first)?;
        sandbox.wait_for_event(rest[0], mark, &[&format!("{first} is online")])?;
        sandbox.wait_for_agreement(&NODES)?;
        if changed()? != before || promoted(rest[0])? != first {
            return Err(format!("db was demoted on {first} because its daemon restarted"));
        }
        let mark = watch::now_ms();
        sandbox.sandbox("kill", &first)?;
        sandbox.wait_for_event(rest[0], mark, &[&format!("{first} is confirmed off")])?;
        sandbox.wait_for_event(rest[0], mark, &["promote db on", "ok"])?;
        sandbox.wait_for_agreement(&rest)?;
        let second = promoted(rest[1])?;
        if second == first {
            return Err(format!("db is still reported as promoted on {first}, which is off"));
        }
        let mark = watch::now_ms();
        fs::write(sandbox.node_file(&second, "db.state"), "Unpromoted\n").map_err(|error| error.to_string())?;
        sandbox.wait_for_event(rest[0], mark, &[&format!("monitor db on {second}: ok")])?;
        sandbox.wait_for_event(rest[0], mark, &["promote db on", "ok"])?;
        sandbox.wait_for_agreement(&rest)?;
        promoted(rest[0]).map(drop)
    })
}

/// Agent that [`wrong_parameters`] requires.
pub const DESCRIBED: &str = "/usr/lib/ocf/resource.d/heartbeat/IPaddr2";

/// Wrong parameters for Debian's agents: agent, parameters, column of the error in their line (`None` for a missing
/// parameter, which is reported at the agent), and part of the error message.
const WRONG: [(&str, &str, Option<usize>, &str); 12] = [
    ("IPaddr2", r#"ipp = "10.0.0.7""#, Some(12), r#"no parameter "ipp"; did you mean "ip"?"#),
    ("IPaddr2", "cidr_netmask = 24", None, r#""ip" (IPv4 or IPv6 address) is required"#),
    ("IPaddr2", r#"ip = "10.0.0.7", arp_count = "five""#, Some(29), "must be a whole number"),
    ("IPaddr2", r#"ip = "10.0.0.7", lvs_support = "maybe""#, Some(29), "must be true or false"),
    ("Filesystem", r#"device = "/dev/sdb1", fstype = "ext4""#, None, r#""directory" (mount point) is required"#),
    (
        "Filesystem",
        r#"device = "/dev/sdb1", directroy = "/srv", fstype = "ext4""#,
        Some(34),
        r#"did you mean "directory"?"#,
    ),
    ("pgsql", r#"pgport = "default""#, Some(12), "must be a whole number"),
    ("nginx", r#"config_file = "/etc/nginx/site.conf""#, Some(12), r#"did you mean "configfile"?"#),
    (
        "VirtualDomain",
        r#"hypervisor = "qemu:///system""#,
        None,
        r#""config" (Virtual domain configuration file) is required"#,
    ),
    ("Dummy", r#"colour = "blue""#, Some(12), r#"no parameter "colour""#),
    ("exportfs", r#"clientspec = "*", directory = "/srv""#, None, r#""fsid""#),
    ("redis", "prot = 6380", Some(12), r#"did you mean "port"?"#),
];

/// `validate` reports wrong parameters with their position and a suggestion.
pub fn wrong_parameters() -> Result<(), String> {
    let head = "cluster.name = \"one\"\nnodes.alpha.addresses = [\"10.0.0.1\"]\nproperties.fencing-enabled = false\n";
    let file = std::env::temp_dir().join(format!("paceline-e2e-parameters-{}.toml", std::process::id()));
    let validate = |agent: &str, params: &str| {
        let text = format!("{head}[resources.it]\nagent = \"ocf:heartbeat:{agent}\"\nparams = {{ {params} }}\n");
        fs::write(&file, text).map_err(|error| error.to_string())?;
        let paceline = programs::directory().join("paceline");
        let ended = Command::new(paceline).arg("validate").arg(&file).output().map_err(|error| error.to_string())?;
        Ok::<_, String>((ended.status.success(), String::from_utf8_lossy(&ended.stderr).into_owned()))
    };
    for (agent, params, column, words) in WRONG {
        let (valid, printed) = validate(agent, params)?;
        let place = column.map_or("toml:5:9".to_owned(), |column| format!("toml:6:{column}"));
        // Long lines are wrapped.
        let flat = printed.split_whitespace().collect::<Vec<_>>().join(" ");
        if valid || !flat.contains(&place) || !flat.contains(words) || !flat.contains("paceline agent describe") {
            return Err(format!("{agent} with {params}: valid: {valid}, expected {place} and {words}\n{printed}"));
        }
    }
    let (valid, printed) = validate("Dummy", r#"trace_ra = 1"#)?;
    let _ = fs::remove_file(&file);
    if valid { Ok(()) } else { Err(format!("a parameter that every agent accepts is refused: {printed}")) }
}
