//! Commands that change the active cluster file, checked by the running services and by the file.

use crate::harness::sandbox::{NODES, service, with};
use std::process::{Child, Stdio};

fn services() -> String {
    let web = service("web", "prefer = { alpha = 10 }\nmonitor = \"500ms\"");
    format!("# The page of the shop.{web}{}", service("db", ""))
}

/// Creates, constrains and deletes resources. Interrupting a resource that is not named requires confirmation.
pub fn commands() -> Result<(), String> {
    with(&services(), |sandbox| {
        let say = |line: &str| sandbox.run_on("beta", &line.split(' ').collect::<Vec<_>>());
        let file = || sandbox.paceline("gamma", &["config", "show"]);

        let create = ["resource", "create", "job", "run=sleep 3600", "meta", "priority=3", "--wait"];
        sandbox.run_on("beta", &create)?.expect_output(0, &["resource job: added", "active as configuration"])?;
        sandbox.wait_for_status("alpha", "job as started", |status| state(status, "job") == Some("started"))?;
        say("resource create job systemd:job")?.expect_output(1, &["resource job already exists", "hint:"])?;

        say("constraint location web prefers gamma=50 --dry-run")?
            .expect_output(0, &["stop web on alpha", "because"])?;
        say("constraint location web prefers gamma=50 --wait")?.expect_output(0, &["active as configuration"])?;
        if sandbox.running_nodes("web") != ["gamma"] {
            return Err(format!("web should have moved to gamma, but is on {:?}", sandbox.running_nodes("web")));
        }
        say("constraint location web prefers gamma=50")?.expect_output(0, &["nothing changed"])?;
        say("constraint location web avoids gamma")?.expect_output(1, &["web prefers gamma: 50", "--replace"])?;
        say("resource delete wbe")?.expect_output(1, &["there is no resource wbe", "did you mean web?"])?;

        say("property set stop-all-resources=true")?
            .expect_output(2, &["stop web on gamma", "did not name", "--yes"])?;
        if sandbox.running_nodes("web") != ["gamma"] || file()?.contains("stop-all-resources") {
            return Err("a refused change was applied".to_owned());
        }
        say("property set stop-all-resources=true --yes --wait")?.expect_output(0, &[])?;
        if !sandbox.running_nodes("web").is_empty() {
            return Err("web runs although all resources should be stopped".to_owned());
        }
        say("property unset stop-all-resources --wait")?.expect_output(0, &["active as configuration"])?;

        say("resource delete job --wait")?.expect_output(0, &["resource job: removed"])?;
        let text = file()?;
        if !text.contains("# The page of the shop.\n[resources.web]") || text.contains("job") {
            return Err(format!("the file lost its comment, or kept the deleted resource:\n{text}"));
        }
        sandbox.check_cluster(&NODES)
    })
}

fn state<'s>(status: &'s serde_json::Value, name: &str) -> Option<&'s str> {
    let resources = status["resources"].as_array()?;
    resources.iter().find(|resource| resource["name"] == name)?["state"].as_str()
}

/// Operators on all nodes change the file at the same time: no change is lost.
pub fn at_one_time() -> Result<(), String> {
    with(&services(), |sandbox| {
        for place in 0..3 {
            let change = |node: &str| {
                let mut command = sandbox.command();
                command.arg("--socket").arg(sandbox.node_file(node, "control.sock"));
                command.args(["node", "attribute", node, &format!("note{place}=1")]);
                command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().map_err(|error| error.to_string())
            };
            let begun = NODES.iter().map(|node| change(node)).collect::<Result<Vec<Child>, String>>()?;
            for child in begun {
                let ended = child.wait_with_output().map_err(|error| error.to_string())?;
                if !ended.status.success() {
                    return Err(format!("a change failed: {}", String::from_utf8_lossy(&ended.stderr)));
                }
            }
        }
        let text = sandbox.paceline("alpha", &["config", "show"])?;
        let notes = text.matches("note").count();
        if notes == 9 { Ok(()) } else { Err(format!("expected 9 changes in the file, found {notes}:\n{text}")) }
    })
}

/// No file undoes the change of a command or of another file without a question.
pub fn old_copy() -> Result<(), String> {
    with(&services(), |sandbox| {
        let terminal = |key: &str, file: &str| format!("echo {key} | script -qec 'paceline apply {file}' /dev/null");
        let create = "paceline resource create later run='/bin/sleep infinity' --wait";
        let draft = "paceline config draft draft.toml && paceline resource delete later --file draft.toml";
        sandbox.expect_steps(
            "beta",
            &[
                ("paceline config show >old.toml", 0, &[]),
                (&terminal("n", "old.toml"), 0, &["already active"]),
                (create, 0, &[]),
                (&terminal("n", "old.toml"), 1, &["would undo", "resource later: added", "nothing was changed"]),
                (&terminal("y", "old.toml --wait"), 0, &["is active as"]),
                (create, 0, &[]),
                ("paceline apply old.toml --wait", 2, &["resource later: added", "--yes"]),
                ("grep -v '^# copy' old.toml >own.toml; paceline apply own.toml", 2, &["resource later: added"]),
                ("paceline apply own.toml --wait --yes", 0, &["would undo", "is active as"]),
                // The owner of a file may change it in any way.
                (
                    "paceline config show >copy.toml; sed s/500ms/700ms/ own.toml | paceline apply -",
                    0,
                    &["is active as"],
                ),
                ("paceline apply copy.toml", 2, &["every 700ms with default options added"]),
                ("paceline apply own.toml", 0, &["is active as"]),
                (
                    "sed 's/^name *=.*/name = \"staging\"/' own.toml | paceline apply - --yes",
                    1,
                    &["staging", "connected to e2e"],
                ),
                (create, 0, &[]),
                (draft, 0, &[]),
                (&terminal("n", "draft.toml"), 0, &["is active as"]),
            ],
        )
    })
}

/// `config edit` applies an edit, or keeps it in a private file.
pub fn in_editor() -> Result<(), String> {
    with(&services(), |sandbox| {
        let (add, edit) = ("sed -i s/500ms/700ms/ $1", "paceline config edit --yes");
        let terminal = |keys: &str| format!("printf '{keys}' | script -qec 'paceline config edit' /dev/null");
        let repair = format!("if grep -q ^wrong $1; then sed -i /^wrong/d $1; else {add}; echo wrong >>$1; fi");
        for (editor, command, code, text, is_kept) in [
            ("true", edit, 0, "was not edited", false),
            ("missing-editor", edit, 1, "127", false),
            ("rm $1; mkfifo $1", edit, 1, "no longer a regular file", false),
            (&format!("{add}; false"), edit, 1, "failed", true),
            (&format!("{add}; echo wrong >>$1"), edit, 1, "not a valid cluster file", true),
            (
                &format!("{add}; sed -i /draft/d $1; paceline tag create new db"),
                edit,
                1,
                "changed since: tag new",
                true,
            ),
            (add, "paceline config edit --dry-run", 0, "Differences", true),
            (add, "paceline config edit", 2, "--yes", true),
            (add, &terminal("n\\n"), 1, "nothing was changed", true),
            (&repair, &terminal("\\ny\\n"), 0, "is active as", false),
        ] {
            sandbox.write("editor", editor)?;
            sandbox.expect_steps(
                "beta",
                &[
                    ("paceline config show | grep 700ms", 1, &[]),
                    (&format!("export TMPDIR=. VISUAL= EDITOR='sh editor'; {command}"), code, &[text]),
                    match is_kept {
                        true => {
                            ("grep 700ms paceline-*/* && stat -c %A paceline-* && rm -r paceline-*", 0, &["drwx------"])
                        }
                        false => ("ls paceline-*", 2, &[]),
                    },
                ],
            )?;
        }
        sandbox.shell("alpha", "paceline config show")?.expect_output(0, &["700ms"])
    })
}

/// `disable`, `enable` and `restart` change all named resources, or none.
pub fn several_resources() -> Result<(), String> {
    with(&(services() + "[tags]\nshop = ['web', 'db']\n"), |sandbox| {
        let unchanged = "paceline wait && cat box/*/run/web.pid box/*/run/db.pid | grep -xFf pids | wc -l";
        sandbox.expect_steps(
            "beta",
            &[
                ("cat box/*/run/web.pid box/*/run/db.pid >pids", 0, &[]),
                ("paceline resource disable shop wrong --yes", 1, &["no resource wrong"]),
                ("paceline resource restart shop wrong --yes", 1, &["no resource wrong"]),
                (unchanged, 0, &["2"]),
                ("paceline resource restart web db --wait", 0, &["db, web are marked for a restart"]),
                (unchanged, 0, &["0"]),
                (
                    "paceline resource disable shop --wait && ! ls box/*/run | grep -E '(web|db).pid'",
                    0,
                    &["enable shop"],
                ),
                ("paceline resource enable shop web --wait && ls box/*/run", 0, &["web.pid", "db.pid"]),
                ("paceline config show | paceline resource disable shop -f - | tee off | grep -c stopped", 0, &["2"]),
                ("paceline resource enable web db -f off && ! grep stopped off", 0, &[]),
                ("paceline resource unmanage db --wait; paceline resource restart shop", 1, &["db is unmanaged"]),
                ("paceline resource group add both web --yes --wait; paceline resource disable web --yes", 0, &[]),
                ("paceline resource enable both", 0, &["still disabled"]),
            ],
        )
    })
}
