//! Runs the command in each row of `docs/pacemaker/pcs.md` on the cluster file of that page. The last column is
//! what the command changes; `UPDATE=1` rewrites it. Commands that need a cluster are only parsed.
//!
//! If `pcs` is installed, its commands are run as well. Both must result in the same cluster.

use std::path::Path;
use std::process::{Command, Output};

/// Header of tables whose commands change the file.
const CHANGES: &str = "| pcs | paceline | the file |";
/// Header of tables whose commands do not.
const ASKS: &str = "| pcs | paceline | |";

/// Exit status if no daemon replies.
const NO_ANSWER: i32 = 3;

fn run(command: &str, home: &Path) -> Output {
    Command::new("/bin/sh")
        .args(["-c", command])
        .current_dir(home)
        .env_clear()
        .env("PATH", Path::new(env!("CARGO_BIN_EXE_paceline")).parent().unwrap())
        .env("XDG_RUNTIME_DIR", home)
        .env("PACELINE_SOCKET", "nowhere.sock")
        // Installed agents differ between hosts.
        .env("OCF_ROOT", "nowhere")
        .output()
        .unwrap()
}

/// Returns the lines that were added and removed, as a table cell.
fn differences(old: &str, new: &str) -> String {
    let mut come: Vec<&str> = new.lines().filter(|line| !line.trim().is_empty()).collect();
    let mut gone = Vec::new();
    for line in old.lines().filter(|line| !line.trim().is_empty()) {
        match come.iter().position(|other| *other == line) {
            Some(at) => drop(come.remove(at)),
            None => gone.push(line),
        }
    }
    let code = |lines: &[&str]| lines.iter().map(|line| format!("`{}`", line.trim())).collect::<Vec<_>>().join("<br>");
    match (&gone[..], &come[..]) {
        ([], []) => "unchanged".to_owned(),
        ([], come) => code(come),
        (gone, []) => format!("without {}", code(gone)),
        (gone, come) => format!("{}<br>instead of {}", code(come), code(gone)),
    }
}

/// Runs the command of a row and returns the row with the result.
fn row(line: &str, file: &str, home: &Path, changes: bool) -> String {
    let cells: Vec<&str> = line.trim_matches('|').split(" | ").map(str::trim).collect();
    let command = cells[1].trim_matches('`');
    assert!(command.starts_with("paceline "), "{line}");
    let path = home.join("shop.toml");
    std::fs::write(&path, file).unwrap();
    if !changes {
        let output = run(command, home);
        assert_eq!(output.status.code(), Some(NO_ANSWER), "{command}: {}", String::from_utf8_lossy(&output.stderr));
        return line.to_owned();
    }
    let output = run(&format!("{command} --file shop.toml"), home);
    assert!(output.status.success(), "{command}: {}", String::from_utf8_lossy(&output.stderr));
    let new = std::fs::read_to_string(&path).unwrap();
    assert!(config::parse(&new).config.is_some(), "{command} makes a file that is not valid:\n{new}");
    format!("| {} | {} | {} |", cells[0], cells[1], differences(file, &new))
}

/// Returns the rows of all tables with these headers, each with its header.
fn rows(document: &str) -> impl Iterator<Item = (&str, &str)> {
    let mut header = "";
    document.lines().filter_map(move |line| {
        if !line.starts_with('|') || line.starts_with("| pcs |") {
            header = line;
        }
        (line.starts_with("| `") && [CHANGES, ASKS].contains(&header)).then_some((header, line))
    })
}

#[test]
fn every_command_does_what_its_row_says() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/pacemaker/pcs.md");
    let document = std::fs::read_to_string(&path).unwrap();
    let file = document.split_once("```toml\n").unwrap().1.split_once("```").unwrap().0;
    let home = tempfile::tempdir().unwrap();
    let now = document.lines().map(|line| {
        let header = rows(&document).find_map(|(header, row)| std::ptr::eq(row, line).then_some(header));
        header.map_or_else(|| line.to_owned(), |header| row(line, file, home.path(), header == CHANGES)) + "\n"
    });
    let now: String = now.collect();
    assert!(rows(&document).count() > 60, "too few rows were found");
    if std::env::var_os("UPDATE").is_some() {
        std::fs::write(&path, now).unwrap();
    } else {
        assert!(
            now == document,
            "docs/pacemaker/pcs.md differs from the output; run with UPDATE=1 to accept. Now:\n{now}"
        );
    }
}

/// Commands that create the cluster file of the page with `pcs`.
const IN_PCS: [&str; 12] = [
    "stonith create pdu fence_apc_snmp ip=10.9.0.9 pcmk_host_list='n1 n2 n3' --force",
    "resource create db ocf:heartbeat:pgsql op monitor interval=15s --force",
    "resource create web ocf:heartbeat:nginx port=80 --force",
    "resource create mail systemd:postfix --force",
    "constraint location mail prefers n3=10",
    "resource group add front web mail",
    "resource create cache ocf:heartbeat:redis clone --force",
    "constraint order db then front",
    "alert create path=/usr/local/bin/log id=log",
    "tag create heavy db",
    "property set no-quorum-policy=stop",
    "resource defaults update resource-stickiness=1",
];

const EMPTY_CIB: &str = r#"<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0">
<configuration><crm_config/><nodes><node id="1" uname="n1"/><node id="2" uname="n2"/><node id="3" uname="n3"/></nodes>
<resources/><constraints/></configuration><status/></cib>"#;

/// Simulated failures that are compared in both clusters.
const WHAT_IF: [&str; 4] = ["", "--node-fail n1", "--node-fail n2", "--op-fail db:monitor=15s:7@n1"];

/// Commands that `pcs` supports only in a running cluster, or refuses: it already has a start operation for each
/// resource, and does not delete a resource with a tag.
const NOT_IN_A_FILE: [&str; 3] =
    ["cluster node remove n3", "resource op add db start timeout=2m", "resource delete db"];

/// Returns the scores and actions after each simulated failure. Actions are compared without their nodes: if scores are
/// equal, the order in the file decides, and that differs.
fn answers(file: &str, home: &Path) -> Vec<String> {
    let answer = |what_if: &&str| {
        let output = run(&format!("paceline simulate --format json --config {file} {what_if}"), home);
        assert!(output.status.success(), "{file} {what_if}: {}", String::from_utf8_lossy(&output.stderr));
        let answer: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
        let list = |part: &str, names: [&str; 4]| -> Vec<String> {
            let items = answer[part].as_array().unwrap().iter();
            items.map(|item| names.map(|name| item[name].as_str().unwrap_or_default()).join(" ")).collect()
        };
        let mut lines =
            [list("scores", ["kind", "resource", "node", "score"]), list("summary", ["action", "op", "resource", ""])]
                .concat();
        lines.sort();
        format!("{what_if}\n{}\n", lines.join("\n"))
    };
    WHAT_IF.iter().map(answer).collect()
}

#[test]
#[ignore = "slow, and needs pcs"]
fn nightly_pcs_makes_the_same_cluster_of_each_row() {
    let document =
        std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/pacemaker/pcs.md")).unwrap();
    let file = document.split_once("```toml\n").unwrap().1.split_once("```").unwrap().0;
    let home = tempfile::tempdir().unwrap();
    let home = home.path();
    let pcs = |command: &str| {
        let output =
            Command::new("/bin/sh").args(["-c", &format!("pcs -f cib.xml {command}")]).current_dir(home).output();
        let output = output.unwrap();
        assert!(output.status.success(), "pcs {command}: {}", String::from_utf8_lossy(&output.stderr));
    };
    std::fs::write(home.join("cib.xml"), EMPTY_CIB).unwrap();
    IN_PCS.into_iter().for_each(pcs);
    let cib = std::fs::read_to_string(home.join("cib.xml")).unwrap();

    let mut same = 0;
    for (_, row) in rows(&document).filter(|(header, _)| *header == CHANGES) {
        let mut cells = row.trim_matches('|').split(" | ").map(|cell| cell.trim().trim_matches('`'));
        let theirs = cells.next().unwrap().trim_start_matches("pcs ");
        if NOT_IN_A_FILE.contains(&theirs) {
            continue;
        }
        std::fs::write(home.join("cib.xml"), &cib).unwrap();
        // `--force` accepts agents that are not installed, and changes that `pcs` advises against.
        pcs(&format!("{theirs} || pcs -f cib.xml {theirs} --force"));
        std::fs::write(home.join("ours.toml"), file).unwrap();
        let _ = std::fs::remove_file(home.join("theirs.toml"));
        for command in
            [&format!("{} --file ours.toml", cells.next().unwrap()), "paceline config import cib.xml --out theirs.toml"]
        {
            let output = run(command, home);
            assert!(output.status.success(), "{command}: {}", String::from_utf8_lossy(&output.stderr));
        }
        assert_eq!(answers("ours.toml", home), answers("theirs.toml", home), "{row}");
        same += 1;
    }
    assert!(same > 45, "only {same} commands were compared");
}

#[test]
fn commands_and_the_import_make_the_same_fence_device() {
    for line in [
        "fence_apc pcmk_host_map=n1:1,2;n2:3 pcmk_host_argument=outlet pcmk_action_limit=-1 pcmk_list_timeout=9",
        "fence_apc pcmk_host_list=n1 pcmk_monitor_timeout=30s pcmk_monitor_retries=4 pcmk_status_timeout=40",
        "fence_apc pcmk_host_list=n1 pcmk_reboot_action=off pcmk_reboot_retries=4 pcmk_off_timeout=9 pcmk_reboot_timeout=90",
        "fence_apc pcmk_host_list=n1 pcmk_delay_max=15 pcmk_delay_base=5",
        "fence_apc pcmk_host_list=n1,n2 pcmk_delay_base=n1:5s;n2:0",
        "fence_sbd devices=/dev/a,/dev/b pcmk_monitor_timeout=20s",
        "fence_watchdog",
        "external/ipmi hostname=n1 ipaddr=10.9.0.1 userid=ha passwd=x",
    ] {
        let home = tempfile::tempdir().unwrap();
        let path = home.path().join("c.toml");
        std::fs::write(&path, import::convert_cib(EMPTY_CIB, "shop").unwrap().text).unwrap();
        let output =
            run(&format!("paceline stonith create f {} --force -f c.toml", line.replace(';', "\\;")), home.path());
        assert!(output.status.success(), "{line}: {}", String::from_utf8_lossy(&output.stderr));
        let pairs = line.split(' ').filter_map(|word| word.split_once('='));
        let pairs =
            Vec::from_iter(pairs.map(|(name, value)| format!("<nvpair name='{name}' value='{value}'/>"))).concat();
        let resources = format!(
            "<resources><primitive id='f' class='stonith' type='{}'><instance_attributes id='p'>{pairs}\
             </instance_attributes></primitive></resources>",
            line.split(' ').next().unwrap()
        );
        let imported = import::convert_cib(&EMPTY_CIB.replace("<resources/>", &resources), "shop").unwrap().text;
        let devices = |text: &str| config::parse(text).config.unwrap().devices;
        assert_eq!(devices(&std::fs::read_to_string(&path).unwrap()), devices(&imported), "{line}");
    }
}
