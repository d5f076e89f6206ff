//! The commands and screens for volumes, with the imitation of a sandbox.

use crate::harness::sandbox::{self, Sandbox};
use serde_json::Value;

const VOLUME: &str = "[volumes.paper]\nsize = '1G'\nmount = '@MOUNT@'\nreplace-after = '10s'\n";

fn wait_for_state(sandbox: &Sandbox, node: &str, state: &str, copies: Value) -> Result<(), String> {
    let has_state = |row: &Value| row["volume"]["state"] == state && row["volume"]["copies"] == copies;
    let is_reached = |status: &Value| status["resources"].as_array().is_some_and(|rows| rows.iter().any(has_state));
    sandbox.wait_for_status(node, &format!("the state {state} with {copies}"), is_reached).map(drop)
}

pub fn life_of_a_volume() -> Result<(), String> {
    // Other places for temporary files can be below those that a volume must not have.
    let directory = tempfile::tempdir_in("/var/tmp").map_err(|error| error.to_string())?;
    let volume = VOLUME.replace("@MOUNT@", &directory.path().join("paper").to_string_lossy());
    let file = format!("{volume}{}", sandbox::service("app", "volumes = ['paper']\nprefer.alpha = 1"));
    sandbox::with("", |sandbox| {
        sandbox.apply_services("alpha", &file)?;
        wait_for_state(sandbox, "alpha", "protected", serde_json::json!({ "alpha": "mounted", "beta": "complete" }))?;
        sandbox.expect_steps(
            "alpha",
            &[
                ("paceline wait; paceline status", 0, &["protected: 1G at", "only imitated by the sandbox"]),
                ("paceline metrics", 0, &["paceline_volume_protected{resource=\"paper\"} 1"]),
                ("paceline check", 0, &["no problems found"]),
                (
                    "mkdir old; echo hello >old/letter; paceline volume import paper old in --yes",
                    0,
                    &["the files are in"],
                ),
                ("paceline volume import paper old ../out --yes", 2, &["is not in"]),
                ("paceline resource move app gamma", 1, &["gamma has no copy of the volume paper"]),
                ("paceline config show | sed s/1G/500M/ | paceline apply - --dry-run", 1, &["paper cannot shrink"]),
                ("paceline config show | sed \"s/[.']paper/&2/\" | paceline apply -", 1, &["paper2 would be empty"]),
                ("paceline volume force paper beta --yes", 1, &["paper waits for no node"]),
                ("paceline volume delete paper --yes", 1, &["it is still in use"]),
                ("paceline volume move paper gamma", 2, &["This gives up the copy on beta"]),
                ("paceline volume move paper gamma --yes", 0, &["gamma gets a new copy of paper"]),
            ],
        )?;
        wait_for_state(sandbox, "alpha", "protected", serde_json::json!({ "alpha": "complete", "gamma": "mounted" }))?;
        sandbox.sandbox("kill", "gamma")?;
        wait_for_state(sandbox, "alpha", "one-copy", serde_json::json!({ "alpha": "mounted", "gamma": null }))?;
        sandbox.expect_steps(
            "alpha",
            &[
                ("paceline wait; paceline status --full", 0, &["alpha has all writes of the volume paper"]),
                ("paceline node standby alpha", 2, &["no other instance of paper can be promoted yet"]),
            ],
        )?;
        wait_for_state(sandbox, "alpha", "protected", serde_json::json!({ "alpha": "mounted", "beta": "complete" }))?;
        sandbox.apply_services("alpha", "")?;
        sandbox.expect_steps(
            "alpha",
            &[
                ("paceline wait; paceline volume status", 0, &["not in the cluster file; its data is on alpha, beta"]),
                ("paceline volume delete paper --yes", 0, &["the volume paper is deleted"]),
                ("paceline volume status", 0, &["there are no volumes"]),
            ],
        )
    })
}
