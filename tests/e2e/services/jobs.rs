//! Jobs run on the node of their resource, also after a failover.

use crate::harness::sandbox::{self, Sandbox, service};
use serde_json::Value;
use std::time::{Duration, Instant};

/// Jobs that run every second: one that records its runs, and one that fails.
const JOBS: &str = "[jobs.backup]\nrun = \"echo saved on $PACELINE_NODE\"\nschedule = \"* * * * * *\"\nwith = \"db\"\n\
                    [jobs.broken]\nrun = \"echo no space left >&2; exit 3\"\nschedule = \"02:30\"\nwith = \"db\"\n";

/// Returns the node and the output of the last successful run of the backup.
fn last_backup(status: &Value) -> Option<(&str, &str)> {
    let runs = status["jobs"].as_array()?.iter().find(|job| job["name"] == "backup")?["runs"].as_array()?;
    let run = runs.iter().rev().find(|run| run["end"].is_object() && run["end"]["failure"].is_null())?;
    Some((run["node"].as_str()?, run["end"]["output"].as_str()?))
}

fn wait_for_backup(sandbox: &Sandbox, from: &str, node: &str) -> Result<(), String> {
    let saved = format!("saved on {node}");
    let is_saved = |status: &Value| last_backup(status) == Some((node, saved.as_str()));
    sandbox.wait_for_status(from, &format!("a backup on {node}"), is_saved).map(drop)
}

pub fn follow_their_resource() -> Result<(), String> {
    sandbox::with(&format!("{}{JOBS}", service("db", "prefer = { beta = 100 }")), |sandbox| {
        wait_for_backup(sandbox, "alpha", "beta")?;
        sandbox.paceline("gamma", &["job", "run", "broken"])?;
        let is_failed = |status: &Value| {
            let risks = status["risks"].as_array().into_iter().flatten();
            risks.filter_map(|risk| risk["text"].as_str()).any(|text| text.contains("job broken failed on beta"))
        };
        sandbox.wait_for_status("alpha", "the failed job", is_failed)?;
        sandbox
            .run_on("alpha", &["health"])?
            .expect_output(1, &["job broken failed on beta: exit status 3; last output: no space left"])?;
        sandbox.run_on("alpha", &["job", "status", "broken"])?.expect_output(0, &["requested by", "no space left"])?;

        let began = Instant::now();
        sandbox.sandbox("kill", "beta")?;
        sandbox.wait_for_status("alpha", "db elsewhere", |status| {
            last_backup(status).is_some_and(|(node, _)| node != "beta")
        })?;
        println!("the next backup after the loss of its node: {} ms", began.elapsed().as_millis());
        let place = sandbox.running_node("db")?;
        wait_for_backup(sandbox, "gamma", &place)?;
        if began.elapsed() > Duration::from_secs(10) {
            return Err("the job should follow its resource at once".to_owned());
        }
        sandbox.expect_status_text("alpha", &["Jobs", "backup", &format!("on {place}, next")])
    })
}
