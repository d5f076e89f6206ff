//! Stored secrets: they reach services and fence devices, survive failures, and are found nowhere else.

use crate::harness::hosts::{FAR, Hosts, NODES};
use crate::harness::sandbox::{self, poll_until};
use crate::harness::{programs, watch};
use std::fs::{self, File};
use std::os::unix::fs::FileExt;
use std::process::Command;

/// Part of all values.
const PLANTED: &str = "Vk3Planted";

pub const REMOTE_NODE: &str = r#"dc-deadtime = "5s"
[nodes.far]
addresses = ["10.77.0.5"]
role = "remote"
[fencing.far]
agent = "fence_hosts"
nodes = ["far"]
params = { directory = "@DIRECTORY@" }
"#;

/// Services that write their secrets in capital letters. `chatty` prints its secret, and fails.
const SERVICES: &str = r#"
[resources.web]
start = 'echo $KEY | tr a-z A-Z >/run/web'
check = 'echo $KEY | tr a-z A-Z >/run/checked; test -e /run/web'
stop = 'echo $KEY | tr a-z A-Z >/run/stopped; rm -f /run/web'
params = { KEY = "${secret:web}" }
prefer = { far = 100 }
[resources.db]
run = 'echo $KEY | tr a-z A-Z >/run/db; exec sleep infinity'
env = { KEY = "${secret:db}" }
prefer = { alpha = 100, gamma = 50, far = "never" }
[resources.chatty]
start = 'echo "login with $KEY refused" >&2; false'
check = 'false'
stop = 'true'
params = { KEY = "${secret:db}" }
with = "db"
critical = false
[alerts.page]
run = "/bin/true"
env = { KEY = "${secret:db}" }
"#;

/// Fails if a text is in the shared directory, or on the disk, in `/run` or in the journal of one of these hosts.
pub fn expect_in_no_file(hosts: &Hosts, nodes: &[&str], text: &str) -> Result<(), String> {
    let search = format!("grep -rlsF -D skip {text}");
    let outside = format!("{search} --exclude-dir=machines .; {search} machines/*/upper; true");
    let mut found = programs::output(Command::new("sh").args(["-c", &outside]).current_dir(&hosts.directory))?;
    for node in nodes {
        let inside = format!("{search} --exclude-dir=host /run /dev/shm; journalctl -o export | grep -aF {text}; true");
        found += &hosts.run(node, &["sh", "-c", &inside])?;
    }
    if found.trim().is_empty() { Ok(()) } else { Err(format!("a secret is in:\n{found}")) }
}

/// Returns `true` if the daemon of the remote node has this text in its memory.
pub fn is_in_remote_daemon(hosts: &Hosts, text: &str) -> Result<bool, String> {
    let pid = hosts.run(FAR, &["systemctl", "show", "--value", "-p", "MainPID", "pacelined"])?;
    let process = hosts.root_of(FAR)?.join("proc").join(pid.trim());
    let maps = fs::read_to_string(process.join("maps")).map_err(|error| error.to_string())?;
    let memory = File::open(process.join("mem")).map_err(|error| error.to_string())?;
    let read = |line: &str| {
        let (start, end) = line.split_once(" rw")?.0.split_once('-')?;
        let [start, end] = [start, end].map(|it| usize::from_str_radix(it, 16).ok());
        let mut bytes = vec![0; end? - start?];
        memory.read_exact_at(&mut bytes, start? as u64).ok().map(|()| bytes)
    };
    Ok(maps.lines().filter_map(read).any(|bytes| String::from_utf8_lossy(&bytes).contains(text)))
}

/// Runs a script on a host, in the shared directory.
pub fn shell(hosts: &Hosts, node: &str, script: &str) -> Result<String, String> {
    let prepare = format!("cd {}; export PACELINE_SOCKET=$PWD/bundle/{node}/control.sock", hosts.directory.display());
    hosts.run(node, &["sh", "-ec", &format!("{prepare}\n{script}")])
}

/// Waits until a service has written the value with this ending.
fn expect_value(hosts: &Hosts, node: &str, file: &str, ending: &str) -> Result<(), String> {
    let read = || hosts.run(node, &["cat", &format!("/run/{file}")]).unwrap_or_default();
    let expected = format!("{PLANTED}-{ending}").to_uppercase();
    poll_until(|| Ok(read().trim() == expected), || format!("{file} on {node} has {:?}, not {expected}", read()))
}

pub fn confined() -> Result<(), String> {
    let mut hosts =
        Hosts::with_systemd("stored-secrets", REMOTE_NODE, |host| host.install_podman("localhost/box:1", ""))?;
    use_secrets(&hosts)
        .and_then(|()| pass_as_file(&hosts))
        .and_then(|()| mask_earlier(&hosts))
        .and_then(|()| start_cold(&mut hosts))
        .map_err(|error| format!("{error}\n{}", hosts.logs()))
}

/// A container reads its secret from a file. The engine never stores the value.
fn pass_as_file(hosts: &Hosts) -> Result<(), String> {
    let service = r#"[resources.box]
image = "localhost/box:1"
run = 'read key <$KEY_FILE; echo "got ${key#*-}"; trap exit TERM; while :; do sleep 1; done'
engine-options = ["--user=65534", "--network=none"]
env.KEY_FILE = "${secret:box}"
prefer = { beta = 100, far = "never" }
"#;
    fs::write(hosts.directory.join("box.toml"), service).map_err(|error| error.to_string())?;
    let script = format!(
        "echo {PLANTED}-box | paceline secret set box
         paceline config show | cat - box.toml >next.toml; paceline apply next.toml
         (sed s/KEY_FILE/KEY/ next.toml; echo engine=\\\"docker\\\") | paceline validate - 2>&1 | grep 'on its disk'
         timeout 60 sh -c 'until paceline logs box | grep got.box; do sleep 1; done'
         if grep -rlsF -D skip {PLANTED} /var/lib/containers /run/containers >&2; then false; fi
         echo {PLANTED}-box2 | paceline secret set box
         paceline resource delete box --yes; paceline wait"
    );
    shell(hosts, "beta", &script)?;
    expect_in_no_file(hosts, &["beta"], &format!("{PLANTED}-box"))
}

/// A value stays masked after the deletion of its reference and its secret, and a restart of the daemon. Its line is
/// not lost in the flood before it.
fn mask_earlier(hosts: &Hosts) -> Result<(), String> {
    let service = "[resources.loud]\nrun = 'seq 70000; echo key=$KEY.; sleep 1d'\nprefer.beta = 100\nenv.KEY = '${secret:loud}'\n";
    fs::write(hosts.directory.join("loud.toml"), service).map_err(|error| error.to_string())?;
    let script = format!(
        "echo {PLANTED}-loud | paceline secret set loud
         paceline config show | cat - loud.toml >next.toml; paceline apply next.toml
         timeout 60 sh -c 'until paceline logs loud | grep key=; do sleep 1; done'
         sed -i '/secret:loud/d; s/seq 70000;//' next.toml; paceline apply next.toml --yes; paceline wait
         paceline secret delete loud; paceline cluster restart beta; paceline wait
         paceline logs loud | grep -F 'key=***.'"
    );
    shell(hosts, "gamma", &script).map(drop)
}

fn use_secrets(hosts: &Hosts) -> Result<(), String> {
    hosts.wait_until_idle("alpha", 4)?;
    let run = |script: &str| shell(hosts, "alpha", script);
    fs::write(hosts.directory.join("services.toml"), SERVICES).map_err(|error| error.to_string())?;
    run(&format!(
        "cat cluster.toml services.toml >next.toml
         paceline apply next.toml 2>&1 | tee /dev/stderr | grep 'paceline secret set db'
         for name in web db; do echo {PLANTED}-$name | paceline secret set $name; done
         paceline apply next.toml; paceline wait; paceline alert test page
         pwd | paceline secret set switch
         paceline fencing update switch 'directory=${{secret:switch}}'
         echo {PLANTED}-new | paceline secret set web 2>&1 | grep 'parameter of resource web'
         echo {PLANTED}-new | paceline secret set web --force | grep 'resource restart web'"
    ))?;
    expect_value(hosts, "alpha", "db", "db")?;
    expect_value(hosts, FAR, "checked", "new")?;
    expect_value(hosts, FAR, "web", "web")?;
    let export = "curl -s --unix-socket $PACELINE_SOCKET http://x/export-secrets \
                  -d \"{\\\"key\\\":\\\"$(head -c 32 /dev/zero | base64)\\\"}\"";
    shell(hosts, FAR, &format!("{export} | grep forbidden"))?;
    if is_in_remote_daemon(hosts, "Planted-db")? || !is_in_remote_daemon(hosts, "Planted-new")? {
        return Err("the remote node must have the secret of web, and no other".to_owned());
    }

    // A new daemon stops a banned service with the last value that its node was allowed to have.
    run(&format!(
        "paceline node maintenance far --wait; paceline resource ban web far --yes
         echo {PLANTED}-last | paceline secret set web --force
         paceline cluster restart far; paceline node online far --yes; paceline wait"
    ))?;
    expect_value(hosts, FAR, "stopped", "new")?;

    run(&format!(
        "mkdir output; cd output; {export} >export; grep sealed export
         paceline report
         paceline cluster backup backup.gz --ca ../bundle/ca --key key
         for archive in *gz; do tar -xf $archive; done
         for path in status config versions situation secrets fencing operations attributes stored-events; do
             curl -sf --unix-socket $PACELINE_SOCKET http://x/$path >$path
         done
         grep -F 'login with *** refused' status"
    ))?;
    expect_in_no_file(hosts, &["alpha", "beta", "gamma", FAR], PLANTED)
}

/// gamma misses a change. After a power failure, it and beta must fence alpha with a secret before `db` can start.
fn start_cold(hosts: &mut Hosts) -> Result<(), String> {
    hosts.cut_power("gamma")?;
    shell(
        hosts,
        "alpha",
        &format!("paceline wait gamma offline; echo {PLANTED}-cold | paceline secret set db --force"),
    )?;
    ["beta", "alpha"].iter().try_for_each(|node| hosts.cut_power(node))?;
    ["beta", "gamma"].iter().try_for_each(|node| hosts.boot(node))?;
    hosts.wait_until_idle("gamma", 3)?;
    expect_value(hosts, "gamma", "db", "cold")
}

/// All nodes lose their disks. Only the key of the backup restores the secrets.
pub fn restored() -> Result<(), String> {
    sandbox::with("", |sandbox| {
        let run =
            |line: &str, code, text| sandbox.shell("alpha", &format!("set -e; {line}"))?.expect_output(code, &[text]);
        let set = format!("printf '{PLANTED}\\nsecond line\\n' | paceline secret set db --from-file /dev/stdin");
        run(&format!("{set} --dry-run; paceline secret list"), 0, "there are no secrets")?;
        run(&format!("{set}; ! grep -rs -D skip {PLANTED} box"), 0, "stored on a quorum")?;
        let lose_key = "cd box/beta/keys; until mv secrets.key ..; do sleep .1; done";
        run(&format!("timeout 20 sh -c '{lose_key}; until cmp secrets.key ../secrets.key; do sleep .2; done'"), 0, "")?;
        run("paceline config show | grep -v '^# copy' >own.toml", 0, "")?;
        let store =
            "[resources.store]\nimage = 'localhost/none'\nmounts = ['rows:/data']\navoid = ['alpha', 'beta', 'gamma']";
        run(&format!("echo \"{store}\" | cat own.toml - | paceline apply - --force --yes"), 0, "")?;
        run("paceline resource create off run='sleep 1d'; paceline resource disable off --wait", 0, "")?;
        let backup = "paceline cluster backup backup --ca box/ca --yes";
        run(backup, 2, "--key FILE")?;
        run(&format!("{backup} --key ./backup"), 2, "its own key")?;
        run(
            &format!(
                "{backup} --key wrong; {backup} --key key; ! zcat backup | grep -aF -e {PLANTED} -e PRIVATE -f key"
            ),
            0,
            "",
        )?;
        NODES.iter().try_for_each(|node| sandbox.sandbox("kill", node))?;
        for node in NODES {
            let restore = format!("paceline cluster restore backup --name {node} --directory {node} --no-start --yes");
            run(&restore, 2, "--key FILE")?;
            run(&format!("{restore} --key wrong"), 1, "another key")?;
            // In a tie, the state of the first node would win.
            let option = if node == "gamma" { "--key key" } else { "--key key --without-secrets" };
            run(&format!("test ! -e {node}; {restore} {option}; ! grep -r {PLANTED} {node}"), 0, "")?;
            let copy = format!("cp -a {node}/keys {node}/first-start.toml box/{node}");
            run(&format!("rm -r box/{node}/state/* box/{node}/keys; {copy}"), 0, "")?;
        }
        NODES.iter().try_for_each(|node| sandbox.sandbox("start", node))?;
        sandbox
            .wait_for_status("alpha", "all nodes", |status| NODES.iter().all(|node| watch::is_online(status, node)))?;
        run("paceline status", 0, "paceline resource enable off")?;
        run("paceline status", 0, "paceline resource enable store")?;
        run("paceline apply own.toml", 2, "resource off: added")?;
        sandbox.check_cluster(&NODES)?;
        run(&set, 0, "already has this value")?;
        run("paceline secret delete db; paceline secret list", 0, "there are no secrets")
    })
}
