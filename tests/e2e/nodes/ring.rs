//! Commands that show the state and the history of the ring, on real daemons.

use crate::harness::sandbox::{NODES, service, with};
use crate::harness::watch;

/// Tests the commands that show ring, links and votes. After a power cut they show the early warning and the reason.
pub fn status() -> Result<(), String> {
    with(&service("web", "prefer = { gamma = 10 }"), |sandbox| {
        let ask = |words: &[&str]| sandbox.run_on("alpha", words);
        let reported: serde_json::Value =
            serde_json::from_str(&ask(&["ring", "status", "--json"])?.out).map_err(|error| error.to_string())?;
        let views = match reported["views"].as_u64() {
            Some(1) => "1 view, ".to_owned(),
            // A node that starts long before the others first forms a view of its own.
            Some(more) => format!("{more} views, "),
            None => return Err(format!("no number of views: {reported:#}")),
        };
        ask(&["ring", "status"])?
            .expect_output(0, &["(operate): alpha, beta, gamma", "Token: ", "delivered within", &views])?;
        ask(&["ring", "status"])?
            .expect_output(0, &["Derived from the token timeout", "750 ms  silence after which a peer is reported"])?;
        ask(&["link", "status"])?
            .expect_output(0, &["beta     link 1  up, used", "gamma    link 1  up, used", "round trip"])?;
        ask(&["quorum", "status"])?.expect_output(0, &["3 of 3 votes"])?;
        for (words, facts) in [
            (["ring", "status", "--json"], ["\"latency\"", "\"gaps\"", "\"mean_us\"", "\"phase\":"]),
            (["link", "status", "--json"], ["\"version\"", "\"round_trip_us\"", "\"up\"", "\"losses\""]),
        ] {
            let answer = ask(&words)?;
            answer.expect_output(0, &facts)?;
            serde_json::from_str::<serde_json::Value>(&answer.out).map_err(|error| format!("{words:?}: {error}"))?;
        }

        let mark = watch::now_ms();
        sandbox.sandbox("kill", "gamma")?;
        sandbox.wait_for_event("alpha", mark, &["nothing received from gamma for"])?;
        sandbox.wait_for_agreement(&["alpha", "beta"])?;
        ask(&["ring", "status"])?.expect_output(0, &["gamma     lost 1", "-gamma"])?;
        // Only the first node to miss the token reports the reason. It then requests a new view from the other.
        let mut reasons = String::new();
        for node in ["alpha", "beta"] {
            reasons += &sandbox.run_on(node, &["ring", "status"])?.out;
        }
        if !reasons.contains("nothing received from gamma") {
            return Err(format!("neither alpha nor beta reports why the view changed:\n{reasons}"));
        }
        ask(&["link", "status"])?.expect_output(0, &["gamma    link 1  DOWN"])?;
        if !sandbox.log("alpha").contains("WARN nothing received from gamma") {
            return Err(format!("the log does not warn of gamma:\n{}", sandbox.log("alpha")));
        }
        sandbox.sandbox("start", "gamma")?;
        sandbox.wait_for_status("alpha", "gamma as a member again", |status| watch::is_online(status, "gamma"))?;
        sandbox.check_cluster(&NODES)
    })
}
