//! Tests for tickets: resources that depend on one run while this site holds it, across views, lost nodes and restarts.

use super::THREE;
use super::cluster::{Cluster, node, refusal, resource, service};
use api::control::{ControlRequest, ControlResponse, Refusal};
use api::health::is_down;
use api::problem::ProblemKind;
use api::{OverrideEdit, TicketEdit};
use std::time::Duration;

fn ticket_edit(ticket: &str, edit: TicketEdit) -> OverrideEdit {
    OverrideEdit::Ticket { ticket: ticket.into(), edit }
}

fn say(cluster: &mut Cluster, ticket: &str, edit: TicketEdit) -> ControlResponse {
    let answer = cluster.ask("beta", ControlRequest::Override { edit: ticket_edit(ticket, edit) });
    cluster.pass(Duration::from_secs(30));
    answer
}

fn started(policy: &str) -> Cluster {
    let needs = format!("[[ticket]]\nticket = \"here\"\nresource = \"web\"\n{policy}");
    Cluster::idle(THREE, &(service("web") + &service("free") + "prefer = { beta = 1 }\n" + &needs))
}

fn changed(answer: &ControlResponse) -> bool {
    matches!(answer, ControlResponse::Done { changed: true, .. })
}

#[test]
fn what_needs_a_ticket_runs_while_this_site_has_it() {
    let mut cluster = started("");
    assert!(cluster.place("web").is_none() && cluster.place("free").is_some());
    let note = cluster.summary("alpha").resources[0].note.clone().unwrap();
    assert!(note.contains("ticket here"), "{note}");
    assert!(changed(&say(&mut cluster, "here", TicketEdit::Grant)));
    let place = cluster.place("web").expect("the ticket is here");
    assert!(!changed(&say(&mut cluster, "here", TicketEdit::Grant)), "it is so already");
    cluster.power_off(&place);
    let rest: Vec<&str> = THREE.iter().copied().filter(|name| *name != place).collect();
    cluster.join(&[&rest]);
    cluster.pass(Duration::from_secs(120));
    assert!(cluster.place("web").is_some_and(|now| now != place), "the others have the ticket too");
}

#[test]
fn a_site_without_the_ticket_is_down_on_purpose() {
    let rest = "[[ticket]]\nticket = \"here\"\nresource = \"all\"\n[groups.all]\nmembers = [\"web\", \"db\"]\n\
                [[colocation]]\ndependent = \"near\"\nprimary = \"all\"\n\
                [[order]]\nfirst = \"all\"\nthen = \"late\"\n[[order]]\nfirst = \"late\"\nthen = \"last\"\n";
    let services = ["near", "web", "db", "free", "late", "last"].map(service).concat();
    let mut cluster = Cluster::idle(THREE, &(services + rest));
    let intended = |cluster: &mut Cluster| {
        let resources = cluster.summary("beta").resources.into_iter();
        resources.filter(|it| it.intended).map(|it| it.name.to_string()).collect::<Vec<_>>()
    };
    assert_eq!(intended(&mut cluster), ["near", "web", "db", "late", "last"]);
    let late = cluster.summary("beta").resources[4].clone();
    let note = late.note.unwrap_or_default();
    assert!(note.contains("which does not start"), "{note}");
    say(&mut cluster, "here", TicketEdit::Grant);
    let summary = cluster.summary("beta");
    assert!(summary.resources.iter().all(|it| !it.intended && it.state.is_up()), "{summary:#?}");
}

#[test]
fn a_ticket_is_set_aside_and_goes_and_what_needs_it_stops() {
    let mut cluster = started("");
    say(&mut cluster, "here", TicketEdit::Grant);
    assert!(changed(&say(&mut cluster, "here", TicketEdit::Standby)));
    assert!(cluster.place("web").is_none() && cluster.place("free").is_some());
    let overrides = cluster.summary("gamma").overrides;
    assert_eq!(overrides[0].undo, "paceline ticket activate here");
    say(&mut cluster, "here", TicketEdit::Activate);
    assert!(cluster.place("web").is_some());
    assert!(changed(&say(&mut cluster, "here", TicketEdit::Revoke)));
    assert!(cluster.place("web").is_none() && cluster.place("free").is_some());
    assert!(cluster.summary("gamma").overrides.is_empty());
}

#[test]
fn the_loss_of_a_ticket_fences_where_the_file_says_so() {
    for subject in ["resource = \"web\"", "resource = \"all\"", "sets = [{ members = [\"web\"] }]"] {
        let needs =
            format!("[[ticket]]\nticket = \"here\"\nloss-policy = \"fence\"\n{subject}\n[tags]\nall = [\"web\"]\n");
        let mut cluster = Cluster::idle(THREE, &(service("web") + &service("free") + &needs));
        fences_once(&mut cluster);
    }
}

/// Revokes the ticket of web. Its node is fenced, but not again when its host starts web at boot.
fn fences_once(cluster: &mut Cluster) {
    say(cluster, "here", TicketEdit::Grant);
    let place = cluster.place("web").expect("the ticket is here");
    let answer = cluster.ask("beta", ControlRequest::Override { edit: ticket_edit("here", TicketEdit::Revoke) });
    assert!(changed(&answer));
    cluster.pass_with_losses(Duration::from_secs(60));
    assert!(cluster.fenced.iter().any(|node| node.as_str() == place), "{:?}", cluster.fenced);
    assert!(cluster.place("web").is_none());

    // The host starts the service by itself when it boots.
    let rest: Vec<&str> = THREE.iter().copied().filter(|name| *name != place).collect();
    cluster.join(&[&rest]);
    cluster.pass(Duration::from_secs(60));
    cluster.running.insert((node(&place), "web".to_owned()));
    cluster.rejoin(&place);
    cluster.pass(Duration::from_secs(120));
    assert_eq!(cluster.fenced.len(), 1, "the node must not be fenced again: {:?}", cluster.fenced);
    assert!(cluster.place("web").is_none(), "the service must be stopped");
}

#[test]
fn a_slip_of_the_pen_and_a_ticket_that_is_not_here_are_refused() {
    let mut cluster = started("");
    let mut refused = |ticket: &str, edit| match say(&mut cluster, ticket, edit) {
        ControlResponse::Refused { kind, message, hint } => (kind, message, hint),
        other => panic!("{other:?}"),
    };
    let (kind, message, hint) = refused("hree", TicketEdit::Grant);
    assert_eq!((kind, hint.as_deref()), (Refusal::NotFound, Some("did you mean here?")), "{message}");
    assert_eq!(refused("here", TicketEdit::Standby).0, Refusal::Invalid);
    assert_eq!(refused("here", TicketEdit::Activate).0, Refusal::Invalid);
    assert!(!changed(&say(&mut cluster, "here", TicketEdit::Revoke)), "it is not here");
    THREE.iter().for_each(|name| cluster.power_off(name));
    ["alpha", "beta"].into_iter().for_each(|name| cluster.boot(name));
    cluster.join(&[&["alpha", "beta"]]);
    cluster.settle();
    assert!(format!("{:?}", say(&mut cluster, "here", TicketEdit::Revoke)).contains("gamma was not seen yet"));
}

#[test]
fn a_site_that_stopped_as_a_whole_has_no_ticket_until_it_is_granted_again() {
    let mut cluster = started("");
    say(&mut cluster, "here", TicketEdit::Grant);
    // If the nodes fail one after the other, the status and the ticket are kept.
    for name in THREE {
        let rest: Vec<&str> = THREE.iter().copied().filter(|other| other != name).collect();
        cluster.power_off(name);
        cluster.join(&[&rest]);
        cluster.pass(Duration::from_secs(60));
        cluster.rejoin(name);
        cluster.pass(Duration::from_secs(60));
        assert!(cluster.place("web").is_some(), "without {name}");
    }
    // If all fail at once, another site may have received the ticket in the meantime.
    start_cold(&mut cluster);
    assert!(cluster.place("web").is_none() && cluster.place("free").is_some());
    assert!(
        cluster.logged("alpha", api::event::EventKind::Alert).iter().any(|text| text.contains("has lost ticket here"))
    );
    assert!(matches!(say(&mut cluster, "here", TicketEdit::Activate), ControlResponse::Refused { .. }));
    assert!(changed(&say(&mut cluster, "here", TicketEdit::Grant)));
    assert!(cluster.place("web").is_some());
}

fn start_cold(cluster: &mut Cluster) {
    THREE.iter().for_each(|name| cluster.power_off(name));
    THREE.iter().for_each(|name| cluster.boot(name));
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(60));
}

#[test]
fn a_service_is_down_until_its_lost_ticket_is_granted_or_revoked() {
    let policies = ["stop", "demote", "fence"].into_iter();
    for (policy, edit) in policies.flat_map(|it| [(it, TicketEdit::Grant), (it, TicketEdit::Revoke)]) {
        let mut cluster = started(&format!("loss-policy = \"{policy}\"\n"));
        say(&mut cluster, "here", TicketEdit::Grant);
        for _ in 0..2 {
            start_cold(&mut cluster);
            let summary = cluster.summary("beta");
            assert!(is_down(&summary.resources[0]), "{policy}: {summary:#?}");
            assert!(summary.risks.iter().map(|it| it.kind).eq([ProblemKind::Ticket]), "{policy}: {summary:#?}");
        }
        assert!(changed(&say(&mut cluster, "here", edit)));
        assert_eq!(cluster.place("web").is_some(), edit == TicketEdit::Grant);
        assert_eq!(cluster.summary("beta").problems, [], "{policy}");
    }
}

#[test]
fn nobody_misses_a_ticket_that_was_in_standby() {
    let mut cluster = started("");
    say(&mut cluster, "here", TicketEdit::Grant);
    say(&mut cluster, "here", TicketEdit::Standby);
    start_cold(&mut cluster);
    assert_eq!(cluster.summary("beta").problems, []);
}

#[test]
fn what_needs_the_promoted_role_is_stopped_on_purpose_without_the_ticket() {
    let rest = "[resources.many]\nagent = 'ocf:test:Dummy'\n[clones.all]\nresource = 'many'\npromotable = true\n\
                [[ticket]]\nticket = 'here'\nresource = 'all'\nrole = 'promoted'\n\
                [[colocation]]\ndependent = 'web'\nprimary = 'all'\nprimary-role = 'promoted'\n\
                [[order]]\nfirst = 'all'\nfirst-action = 'promote'\nthen = 'late'\nthen-action = 'start'\n";
    let mut cluster = Cluster::idle(THREE, &(service("web") + &service("late") + rest));
    assert_eq!(cluster.summary("beta").problems, []);
    say(&mut cluster, "here", TicketEdit::Grant);
    start_cold(&mut cluster);
    let summary = cluster.summary("beta");
    assert!(summary.resources.iter().all(is_down), "{summary:#?}");
}

#[test]
fn a_preference_for_a_service_without_its_ticket_does_not_excuse_a_missing_primary() {
    for (score, promoted) in [("50", 1), ("'never'", 1), ("'mandatory'", 0)] {
        let mut cluster = started(&format!(
            "[resources.many]\nagent = 'ocf:test:Dummy'\n[clones.all]\nresource = 'many'\npromotable = true\n\
             [[colocation]]\ndependent = 'all'\ndependent-role = 'promoted'\nprimary = 'web'\nscore = {score}\n"
        ));
        assert_eq!(cluster.summary("beta").resources[2].wanted.promoted, promoted, "{score}");
    }
}

#[test]
fn a_frozen_service_is_shown_as_unmanaged_also_after_its_failure() {
    let mut cluster = started("loss-policy = \"freeze\"\n");
    say(&mut cluster, "here", TicketEdit::Grant);
    assert!(cluster.summary("alpha").resources[0].managed);
    say(&mut cluster, "here", TicketEdit::Revoke);
    for is_failed in [false, true] {
        let web = cluster.summary("alpha").resources.remove(0);
        assert!(!web.managed && is_down(&web) == is_failed, "{web:?}");
        assert!(web.note.as_ref().is_some_and(|it| it.starts_with("is left as it is: ticket here")), "{web:?}");
        assert!(cluster.summary("beta").risks.iter().any(|it| it.text.starts_with("web may still run without")));
        cluster.failing.insert("check web".to_owned());
        cluster.pass(Duration::from_secs(30));
    }
}

fn frozen() -> Cluster {
    let mut cluster = started("loss-policy = \"freeze\"\n");
    say(&mut cluster, "here", TicketEdit::Grant);
    say(&mut cluster, "here", TicketEdit::Revoke);
    cluster
}

fn clean_up(cluster: &mut Cluster) {
    cluster.change("beta", ControlRequest::Cleanup { resource: None, node: None });
    cluster.pass(Duration::from_secs(30));
}

/// The test cluster panics if a second copy starts.
#[test]
fn the_end_of_a_freeze_finds_a_service_that_was_moved_by_hand() {
    for (is_cleaned, is_granted) in [(false, true), (true, true), (false, false), (true, false)] {
        let mut cluster = frozen();
        assert!(cluster.running.remove(&(node("alpha"), "web".to_owned())));
        cluster.pass(Duration::from_secs(30));
        if is_cleaned {
            clean_up(&mut cluster);
        }
        cluster.running.insert((node("gamma"), "web".to_owned()));
        if is_granted {
            say(&mut cluster, "here", TicketEdit::Grant);
        } else {
            let needs = "[[ticket]]\nticket = \"here\"\nresource = \"web\"\n";
            cluster.change_file("beta", &(service("web") + &service("free") + needs));
            cluster.pass(Duration::from_secs(30));
        }
        let copies = cluster.running.iter().filter(|(_, service)| service == "web").count();
        assert_eq!(copies, usize::from(is_granted), "{is_cleaned} {is_granted}: {}", cluster.last_events(40));
    }
}

#[test]
fn a_frozen_service_that_was_moved_by_hand_is_found_when_its_old_node_is_lost() {
    let mut cluster = frozen();
    assert!(cluster.running.remove(&(node("alpha"), "web".to_owned())));
    cluster.running.insert((node("gamma"), "web".to_owned()));
    cluster.lose("alpha");
    cluster.pass(Duration::from_secs(120));
    let summary = cluster.summary("beta");
    assert_eq!(summary.resources[0].nodes, [node("gamma")], "{}", cluster.last_events(40));
    assert!(summary.risks.iter().any(|it| it.text.starts_with("web may still run without")));
}

#[test]
fn a_frozen_service_is_not_repaired_or_restarted_and_shows_the_end_of_its_monitor() {
    let mut cluster = frozen();
    let unmanaged = crate::node::executor::unmanaged_services(cluster.nodes["alpha"].cib());
    assert!(unmanaged.contains("web") && !unmanaged.contains("free"));
    let restart = ControlRequest::Restart { resource: resource("web").into() };
    assert!(refusal(cluster.ask("beta", restart)).contains("its ticket is missing"));
    for is_monitored in [true, false] {
        let web = cluster.summary("beta").resources.remove(0);
        assert_eq!(web.instances[0].unmonitored, !is_monitored);
        assert_eq!(web.note.is_some_and(|it| it.ends_with("monitoring is off on alpha")), !is_monitored);
        clean_up(&mut cluster);
    }
}

#[test]
fn the_stop_of_a_failed_copy_is_no_outage_in_a_preview() {
    for is_cleaned in [false, true] {
        let mut cluster = frozen();
        assert!(cluster.running.remove(&(node("alpha"), "web".to_owned())));
        cluster.running.insert((node("gamma"), "web".to_owned()));
        cluster.pass(Duration::from_secs(30));
        if is_cleaned {
            clean_up(&mut cluster);
        }
        cluster.request("gamma", ControlRequest::Shutdown);
        cluster.pass(Duration::from_secs(5));
        let grant = ControlRequest::Override { edit: ticket_edit("here", TicketEdit::Grant) };
        let preview = super::previews::foresee(&mut cluster, grant);
        assert_eq!(preview.outages, [], "{:#?}", preview.actions);
        cluster.request("beta", ControlRequest::Override { edit: ticket_edit("here", TicketEdit::Grant) });
        cluster.pass(Duration::from_secs(30));
        assert!(cluster.place("web").is_some_and(|it| it != "gamma"));
    }
}

#[test]
fn a_freeze_of_the_promoted_role_names_its_node() {
    let needs = "[[ticket]]\nticket = 'here'\nresource = 'all'\nrole = 'promoted'\nloss-policy = 'freeze'\n";
    let mut cluster = super::unknown_roles::with_primary(super::clones::PROMOTABLE);
    cluster.change_file("beta", &format!("{}{needs}", super::clones::PROMOTABLE));
    cluster.pass(Duration::from_secs(30));
    let note = cluster.summary("beta").resources.remove(0).note.unwrap();
    assert!(note.starts_with("is left as it is on alpha: ticket here"), "{note}");
    // After a failed probe, the role is unknown.
    assert!(cluster.change("beta", super::cluster::node_mode("alpha", Some(config::NodeMode::Maintenance))));
    cluster.failing.insert("check many on alpha".to_owned());
    clean_up(&mut cluster);
    assert!(cluster.summary("beta").risks.iter().any(|it| it.text.starts_with("many may still run without")));
}

#[test]
fn a_service_that_cannot_be_checked_may_use_its_ticket() {
    let web = service("web");
    let text = |options: &str| format!("{web}{options}\n[[ticket]]\nticket = 'here'\nresource = 'web'\n");
    let mut cluster = Cluster::idle(THREE, &text(""));
    cluster.change_file("beta", &text("managed = false"));
    for is_broken in [true, false] {
        cluster.answers = is_broken.then(|| ("check web on gamma".to_owned(), 127)).into_iter().collect();
        cluster.ask("beta", ControlRequest::apply(super::cluster::file(THREE, &text("")), None));
        clean_up(&mut cluster);
        let risk = cluster.summary("beta").risks.into_iter().find(|it| it.kind == ProblemKind::Ticket);
        assert_eq!(risk.map(|it| it.text.starts_with("ticket here may be in use: web")), is_broken.then_some(true));
    }
}
