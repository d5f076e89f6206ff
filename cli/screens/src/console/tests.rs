//! Pages for the examples of the overview.

use super::dialog::{Confirmation, Editor, refusal};
use super::page::{Content, Moment, frame, render};
use super::path::{Fields, parse};
use super::resource::{ResourceDetails, find_output};
use super::{incident, overview, resource};
use crate::overview::examples::{self, NOW, clock};
use crate::overview::{Action, Effects, Label, Overview, Place, RecentEvents};
use client::News;
use config::AccessRole;
use serde_json::{Value, json};

const HOSTILE: &str = "</textarea><img src=x onerror=alert(1)>\" 'x";

fn page(known: &Overview, draw: impl Fn(&Moment<'_>) -> Content) -> String {
    let content = draw(&Moment { overview: known, summary: known.summary.as_ref().unwrap(), clock: &clock() });
    frame("/key/", Some(("shop", known, &Place::Overview(false))), &content).document("/key/", "/key/shop/", "./")
}

fn overview_page(status: Value, role: AccessRole) -> String {
    page(&examples::overview(status, role), |now| overview::content(now, false))
}

fn resource_page(known: &Overview) -> String {
    let name = "site".parse().unwrap();
    let output = find_output(known.summary.as_ref().unwrap(), &name, None, &clock(), |_| Ok(Vec::new()));
    let details = ResourceDetails { explanation: Err(HOSTILE.to_owned()), events: RecentEvents::default(), output };
    page(known, |now| resource::content(now, &name, &details))
}

#[test]
fn the_tab_repeats_the_worst_thing() {
    for (status, title) in [
        (examples::healthy(), "✓ All services run"),
        (examples::fencing_fails(), "✕ web and pg have been down for 2 min 4 s"),
        (examples::cannot_start("error"), "✕ site has been down for 4 min 12 s"),
        (examples::no_quorum(), "✕ beta has no quorum"),
    ] {
        let page = overview_page(status, AccessRole::Admin);
        assert!(page.contains(&format!("<title>{title} · shop</title>")), "{page}");
    }
    let mut silent = examples::overview(examples::healthy(), AccessRole::Admin);
    silent.update(News::Silent("closed".to_owned()), &clock());
    let page = resource_page(&silent);
    assert!(page.contains("<title>✕ No reply from beta since ") && page.contains("data-silent"), "{page}");
    assert_eq!(page.matches("data-line").count(), page.matches(" disabled ").count(), "{page}");
}

#[test]
fn only_an_admin_with_quorum_can_confirm_that_a_node_is_off() {
    let button = "data-line=\"paceline fencing confirm alpha\"";
    assert!(overview_page(examples::fencing_fails(), AccessRole::Admin).contains(&format!("{button}>")));
    assert!(overview_page(examples::fencing_fails(), AccessRole::Operator).contains(&format!("{button} disabled")));
    assert!(!overview_page(examples::fencing_fails(), AccessRole::Viewer).contains("data-line"));
    let mut alone = examples::no_quorum();
    let confirm =
        |status| examples::overview(status, AccessRole::Admin).button(Action::Confirm("alpha".parse().unwrap()));
    assert_eq!(confirm(alone.clone()), None);
    alone["quorum"]["opponent"] = json!("alpha");
    assert!(confirm(alone).is_some(), "one of two nodes");
}

#[test]
fn a_failed_resource_shows_its_first_error_and_cannot_restart() {
    let page = resource_page(&examples::overview(examples::cannot_start("bad directive"), AccessRole::Operator));
    for text in [
        "<mark>bad directive</mark>",
        "\"main\" data-line=\"paceline resource cleanup site\">",
        "restart site\" disabled",
    ] {
        assert!(page.contains(text), "{text}: {page}");
    }
}

#[test]
fn healthy_resources_of_a_large_cluster_are_folded() {
    let page = overview_page(examples::large(), AccessRole::Admin);
    assert!(page.contains("Show 499 healthy resources") && page.contains(">app480<") && page.len() < 20_000, "{page}");
}

#[test]
fn texts_of_agents_and_users_are_no_html() {
    let mut known = examples::overview(examples::cannot_start(HOSTILE), AccessRole::Admin);
    let mut event = examples::event(1, "result", HOSTILE);
    (event.details.node, event.details.operation) = (Some("beta".parse().unwrap()), Some(HOSTILE.to_owned()));
    known.update(News::Event(event.clone()), &clock());
    let mut step = json!(event);
    step["after_ms"] = json!(5);
    let one = json!({ "id": 58, "wall_ms": NOW, "cause": HOSTILE, "took_ms": 9, "outages": [], "steps": [step] });
    let texts = vec![HOSTILE.to_owned()];
    let effects = Effects {
        differences: texts.clone(),
        steps: texts.clone(),
        outages: vec![Label::plain(HOSTILE)],
        notes: texts,
        harm: 0,
    };
    let pages = [
        page(&known, |now| overview::content(now, false)),
        page(&known, |now| incident::content(&serde_json::from_value(one.clone()).unwrap(), &[], now.clock)),
        resource_page(&known),
        render(&Confirmation {
            action: &Action::CancelReboots,
            effects: &effects,
            is_outdated: false,
            choices: Vec::new(),
        }),
        render(&Editor { text: HOSTILE, line: None, may_apply: true }),
        refusal(HOSTILE),
    ];
    for page in pages {
        assert!(page.contains("&#60;img src=x") && !page.contains("<img"), "{page}");
    }
}

#[test]
fn the_worst_cluster_is_first() {
    let cluster = |name: &'static str, status| (name, name.to_owned(), examples::overview(status, AccessRole::Admin));
    let all = [cluster("bank", examples::healthy()), cluster("shop", examples::fencing_fails())];
    let page = overview::clusters(&all, &clock());
    assert!(page.headline.text.starts_with("shop: ") && page.body.find("shop/") < page.body.find("bank/"));
}

#[test]
fn paths_lead_back_to_their_places() {
    let resource = Place::Resource("db.1".parse().unwrap(), Some("alpha".parse().unwrap()));
    for place in
        [resource, Place::Overview(true), Place::File(Some(3)), Place::Events(Some("a&b".to_owned())), Place::Quorum]
    {
        let path = place.path().replace("./", "");
        let (page, query) = path.split_once('?').unwrap_or((&path, ""));
        assert_eq!(parse(page, &Fields::parse([query.as_bytes()])), Some(place));
    }
}

#[test]
fn the_headline_states_only_what_is_known_of_an_outage() {
    type Edit = fn(&mut Value);
    let cases: [(Edit, &str); 5] = [
        (|all| all[1]["outage"]["began_earlier"] = json!(true), "site is down"),
        (
            |all| {
                all[1]["instances"] =
                    json!([{ "node": "alpha", "state": "failed", "promoted": false, "outdated": false }])
            },
            "site has failed",
        ),
        (|all| (all[1]["outage"], all[1]["state"]) = (json!(null), json!("stopped")), "site has been down for"),
        (|all| all[2]["lacks_promoted"] = json!(true), "site has been down for 4 min"),
        (|all| (all[3]["state"], all[3]["instances"]) = (json!("starting"), json!([])), "site and store are down"),
    ];
    for (edit, expected) in cases {
        let mut status = examples::cannot_start("error");
        edit(&mut status["resources"]);
        let text = examples::overview(status, AccessRole::Admin).headline(&clock()).text;
        assert!(text.starts_with(expected), "{text}");
    }
}

#[test]
fn a_cleanup_is_not_the_remedy_for_an_unmanaged_service() {
    let mut status = examples::cannot_start("error");
    status["resources"][1]["managed"] = json!(false);
    status["overrides"] = json!([{ "what": "web is unmanaged", "undo": "paceline resource manage web" }]);
    let mut summary: api::summary::Summary = serde_json::from_value(status).unwrap();
    summary.overrides[0].manages = "web".parse().ok();
    let mut overview = Overview::default();
    overview.update(News::Status(Box::new(examples::with_problems(summary, NOW))), &clock());
    assert_eq!(overview.needs(&clock())[0].command.as_deref(), Some("paceline resource manage web"));
}

#[test]
fn a_service_that_was_left_running_is_not_called_down() {
    let mut status = examples::fencing_fails();
    (status["nodes"][0]["state"], status["fencing"]) = (json!("offline"), json!([]));
    let overview = examples::overview(status, AccessRole::Admin);
    assert_eq!(overview.headline(&clock()).text, "web and pg may be down");
    assert_eq!(overview.needs(&clock())[0].command.as_deref(), Some("paceline cluster start"));
}

#[test]
fn no_button_ends_the_standby_after_a_failure() {
    for note in [None, Some("in standby because of a failure")] {
        let mut status = examples::healthy();
        (status["nodes"][0]["state"], status["nodes"][0]["note"]) = (json!("standby"), json!(note));
        let button = examples::overview(status, AccessRole::Admin).button(Action::Online("alpha".parse().unwrap()));
        assert_eq!(button.unwrap().refusal.is_some(), note.is_some());
    }
}

#[test]
fn the_outage_of_a_renamed_service_ends() {
    let change = |service, runs| {
        serde_json::from_value(json!([{ "service": service, "runs": runs, "nodes": ["alpha"] }])).unwrap()
    };
    let mut events = [9, 8, 7].map(|seconds| examples::event(seconds, "result", "text"));
    (events[0].services, events[2].services) = (change("old", false), change("site", true));
    events[1].details.renamed.insert("old".parse().unwrap(), "site".parse().unwrap());
    let mut overview = examples::overview(examples::healthy(), AccessRole::Admin);
    overview.events = events.into_iter().collect();
    assert_eq!(overview.checks(&clock()).last().unwrap().note, "old was down for 2.0 s");
}
