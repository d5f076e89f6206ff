//! Runs every command in `docs/pacemaker/pcs.md` on a cluster. Other tests check what each command writes to a
//! file; here the daemon must accept the result.

use crate::harness::sandbox::{Sandbox, service, with_nodes};

const GUIDE: &str = include_str!("../../../docs/pacemaker/pcs.md");

/// Names of the nodes in the guide.
const NODES: [&str; 3] = ["n1", "n2", "n3"];

/// Commands that change the whole cluster or require a failure. Other tests cover them.
const LAST: [&str; 6] =
    ["cluster stop", "fencing fence", "fencing confirm", "quorum force", "node remove", "resource debug"];

/// The resources of the guide, with services that can run here.
fn services() -> String {
    let many = "\n[resources.cache]\nrun = \"sleep infinity\"\n";
    let rest = "[groups.front]\nmembers = [\"web\", \"mail\"]\nafter = \"db\"\n\n[clones.cache-clone]\nresource = \"cache\"\n\n\
                [alerts.log]\nrun = \"/bin/true\"\n\n[tags]\nheavy = [\"db\"]\n\n[properties]\nno-quorum-policy = \"stop\"\n";
    [&service("db", "monitor = \"15s\""), &service("web", ""), &service("mail", "prefer = { n3 = 10 }"), many, rest]
        .concat()
}

/// Returns the commands in the tables. The flag is `true` if a command changes the file.
fn commands() -> Vec<(&'static str, bool)> {
    let mut changes = false;
    let mut found = Vec::new();
    for line in GUIDE.lines().filter(|line| line.starts_with('|')) {
        if line.starts_with("| pcs |") {
            changes = line.ends_with("| the file |");
        }
        let command = line.split(" | ").nth(1).and_then(|cell| cell.strip_prefix("`paceline ")?.strip_suffix('`'));
        found.extend(command.map(|command| (command, changes)));
    }
    found
}

pub fn every_command() -> Result<(), String> {
    with_nodes(&NODES, &services(), |sandbox| {
        let first = sandbox.paceline("n1", &["config", "show"])?;
        sandbox.write("shop.toml", &first)?;
        let mut wrong = Vec::new();
        let mut count = 0;
        for (command, changes) in commands() {
            if LAST.iter().any(|last| command.starts_with(last)) {
                continue;
            }
            count += 1;
            // Only a dry run: a sandbox does not have the guide's fence device, and a missing ticket would get nodes
            // fenced.
            let is_looked_at =
                ["fencing", "stonith"].iter().any(|word| command.starts_with(word)) || command.contains("=fence");
            let how = match changes {
                true if is_looked_at => " --force --dry-run",
                true => " --force --yes",
                false if command.starts_with("resource disable") => " --yes",
                false => "",
            };
            if !changes {
                // Services of the guide that cannot run here have left failures.
                run(sandbox, "resource cleanup --wait")?;
            }
            if command == "resource promotable db" {
                // Commands cannot promote a service.
                run(sandbox, "resource delete db --force --yes --wait")?;
                run(sandbox, "resource create db ocf:pacemaker:Stateful --force --yes")?;
            }
            // The fence device of a sandbox has another name.
            let command = command.replace(" pdu", " power");
            if let Err(error) = run(sandbox, &format!("{command}{how}")) {
                wrong.push(error);
            }
            if changes && !is_looked_at {
                run(sandbox, "apply shop.toml --force --yes")?;
            }
        }
        println!("{count} commands");
        if wrong.is_empty() { Ok(()) } else { Err(wrong.join("\n")) }
    })
}

/// Runs a `paceline` command line in a shell.
fn run(sandbox: &Sandbox, line: &str) -> Result<(), String> {
    let line = format!("paceline {line}");
    let output = sandbox.shell("n1", &line)?;
    output.expect_output(0, &[])
}
