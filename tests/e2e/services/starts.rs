//! A start has succeeded only when the service has stayed healthy.

use crate::harness::sandbox::{NO_OBSERVATION, with};

/// Returns a program that ends soon after its start while the file `NAME.bad` exists.
fn program(name: &str, options: &str) -> String {
    format!(
        "[resources.{name}]\n{options}\nrun = '''if [ -e @DIRECTORY@/../{name}.bad ]; then\n\
         sleep 1; echo 'error: login failed' >&2; exit 1; fi; exec sleep 1d'''\n"
    )
}

/// `--wait` fails at once for the services that its command has started, and ignores others that keep failing.
pub fn wait_observes() -> Result<(), String> {
    let stopped = "target-role = 'stopped'\nmin-healthy-time";
    let services = program("db", &format!("{stopped} = '2s'"))
        + &program("app", "after = 'db'\nmin-healthy-time = '1h'")
        + &program("other", &format!("{stopped} = '2s'"));
    with(&services, |sandbox| {
        sandbox.expect_steps(
            "beta",
            &[
                ("touch app.bad; paceline resource enable db --wait", 1, &["app failed on"]),
                ("paceline resource enable other --wait", 0, &[]),
                ("rm app.bad; paceline resource cleanup app; paceline wait app started", 0, &[]),
                ("paceline wait --timeout 3s", 1, &[]),
            ],
        )
    })
}

/// The instances after a failed one keep running.
pub fn restart_of_a_clone_pauses() -> Result<(), String> {
    with("", |sandbox| {
        let clone = program("app", "") + "[clones.apps]\nresource = 'app'\nmin-healthy-time = '1h'\n";
        sandbox.apply_services("beta", &clone)?;
        let instances = |status: &serde_json::Value| status["resources"][0]["instances"].as_array().cloned();
        let before = sandbox.wait_for_status("beta", "three instances", |it| {
            it["activity"] == "idle" && instances(it).is_some_and(|it| it.len() == 3)
        })?;
        sandbox.expect_steps("beta", &[("touch app.bad; paceline resource restart apps --wait", 1, &["is paused"])])?;
        let (before, after) = (instances(&before).unwrap_or_default(), instances(&sandbox.status("beta")?));
        let kept = after.iter().flatten().filter(|it| before.iter().any(|old| old["since_ms"] == it["since_ms"]));
        if kept.count() == 2 { Ok(()) } else { Err(format!("before: {before:?}\nafter: {after:?}")) }
    })
}

/// Without any option, a service that no process reports as ended is checked after ten seconds.
pub fn default_time() -> Result<(), String> {
    let web = "[resources.web]\nstart = 'date +%s >@DIRECTORY@/$PACELINE_NODE/run/web'\nmonitor = '1h'\n\
               stop = 'rm -f @DIRECTORY@/$PACELINE_NODE/run/web'\n\
               check = '[ $(($(cat @DIRECTORY@/$PACELINE_NODE/run/web || echo 0) + 8)) -gt $(date +%s) ]'\n";
    with("", |sandbox| {
        let file = sandbox.cluster_file().replace(NO_OBSERVATION, "") + web;
        sandbox.write("new.toml", &file.replace("@DIRECTORY@", &sandbox.dir.to_string_lossy()))?;
        sandbox
            .expect_steps("beta", &[("paceline apply new.toml --yes --wait", 1, &["observing web", "web failed on"])])
    })
}
