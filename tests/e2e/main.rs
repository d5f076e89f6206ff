//! End-to-end tests with the real programs: loopback sandboxes for any user, hosts in network namespaces for root.
//!
//! One program with several modes. Called as `fence_hosts`, it is the fence agent of the test hosts, and as
//! `drawn/Service` the agent of random cluster files. With `host-init` it is the first process of a test host. With
//! `chaos` it injects random faults, with `address`, `clients`, `postgresql`, `remote`, `speed`, `stacks`, `status` or
//! `volumes` it measures. Otherwise it runs the tests.

// These tests use real clocks, sockets and processes, and print results.
#![allow(clippy::disallowed_methods, clippy::disallowed_types, clippy::print_stdout, clippy::print_stderr)]

mod benchmarks;
mod clients;
mod fencing;
mod guides;
mod harness;
mod interfaces;
mod nodes;
mod postgresql;
mod random;
mod services;
mod volumes;

use benchmarks::{remote_speed, speed, status};
use fencing::{devices, emulators, ipmi, port, redfish, sbd, two_nodes, watchdogs};
use guides::{ansible, documents, operations, package, pcs, quickstart, stacks, takeover};
use harness::runner::{self, Needs, Test};
use harness::{boards, echo, fence, init, page, programs};
use interfaces::{
    access, alerts, api, command, command_errors, console, conventions, edit, explain, incident, input, monitoring,
    operator, outages, risks, secrets, security, stored_secrets, terminal,
};
use nodes::{
    addresses, arbiter, blackout, change, daemon_restart, disk, failover, joining, pause, reboot, recovery, releases,
    remote, remote_hosts, ring, terms,
};
use postgresql::{faults, guide, hostile, production, tls, usage};
use random::{chaos, drawn};
use services::{
    agent_calls, agents, broker, calls, compose, database, debian_units, drbd, jobs, network_managers as managers,
    ocf_contract, ownership, planned_work, racks, renamed, replicas, replication, site, starts, systemd, unit_guard,
};
use std::process::ExitCode;

fn main() -> ExitCode {
    let mut arguments = std::env::args();
    let me = arguments.next().unwrap_or_default();
    if me.ends_with("fence_hosts") {
        return fence::agent();
    }
    if me.ends_with(drawn::AGENT) {
        return drawn::run_agent(me.as_ref(), &arguments.next().unwrap_or_default());
    }
    let run: fn(std::env::Args) -> ExitCode = match arguments.next().as_deref() {
        Some("host-init") => return init::run(arguments.collect()),
        Some(runner::RUN_ONE) => {
            return runner::run_one(&[untimed_tests(), timed_tests()].concat(), &arguments.next().unwrap_or_default());
        }
        Some("address") => |_| runner::exit_code(benchmarks::address::run()),
        Some("clients") => |arguments| runner::exit_code(clients::run(&Vec::from_iter(arguments))),
        Some("example") => |_| runner::exit_code(benchmarks::example::run()),
        Some("postgresql") => |_| runner::exit_code(postgresql::bench::run()),
        Some("chaos") if std::env::args().any(|it| it == "--postgresql") => {
            |arguments| runner::exit_code(postgresql::random::run(&Vec::from_iter(arguments)))
        }
        Some("chaos") if std::env::args().any(|it| it == "--volumes") => {
            |arguments| runner::exit_code(volumes::random::run(&Vec::from_iter(arguments)))
        }
        Some("chaos") => chaos::run,
        Some("remote") => remote_speed::run,
        Some("speed") => speed::run,
        Some("stacks") => stacks::bench::run,
        Some("status") => status::run,
        Some("volumes") => |_| runner::exit_code(volumes::bench::run()),
        _ => return runner::run_all(&untimed_tests(), &timed_tests()),
    };
    programs::build().map_or_else(|error| runner::exit_code(Err(error)), |()| run(arguments))
}

/// Returns the tests that compare no times. Their timeouts have a margin of seconds.
fn untimed_tests() -> Vec<Test> {
    vec![
        // These start first, so that the other long tests run while they wait.
        ("remote nodes: ten minutes after a stop", Needs::Long(remote_hosts::FILES), remote_hosts::after_stop),
        ("remote nodes: ten minutes without members", Needs::Long(remote_hosts::FILES), remote_hosts::without_members),
        ("clients: some cells of the table", Needs::Root(clients::FILES), clients::some),
        ("hosts: power cut of the node with the address", Needs::Root(failover::FILES), failover::power_cut),
        ("hosts: partition of the node with the address", Needs::Root(failover::FILES), failover::partition),
        ("hosts: announcements of an address", Needs::Root(failover::FILES), failover::announcements),
        ("hosts: missing addresses of a node", Needs::Root(&[]), addresses::missing),
        ("hosts: a cluster in another network", Needs::Root(&[]), addresses::moved),
        ("systemd: the unit of the daemon", Needs::Root(systemd::FILES), systemd::unit),
        ("systemd: quick start of the guide, on three hosts", Needs::Root(page::FILES), quickstart::short_way),
        ("systemd: every command for hosts in the book", Needs::Long(page::FILES), operations::every_command),
        ("stacks: every cluster file in docs/stacks.md", Needs::Files(stacks::AGENTS), stacks::valid),
        ("systemd: the package next to Pacemaker", Needs::Long(systemd::FILES), package::next_to_pacemaker),
        ("systemd: the state of Pacemaker is taken over", Needs::Long(takeover::STATE_FILES), takeover::with_state),
        ("systemd: updates of packages", Needs::Long(package::UPDATES), package::updates),
        ("Debian 13: the package next to Pacemaker", Needs::Debian13(systemd::FILES), package::next_to_pacemaker),
        ("Debian 13: updates of packages", Needs::Debian13(package::UPDATES), package::updates),
        ("Debian 13: quick start of the guide", Needs::Debian13(page::FILES), quickstart::short_way),
        ("Debian 13: the state of Pacemaker", Needs::Debian13(takeover::STATE_FILES), takeover::with_state),
        ("package: the same content in both formats", Needs::Long(package::FORMATS), package::same_content),
        ("systemd: login sessions and containers", Needs::Long(ownership::FILES), ownership::sessions_and_containers),
        ("addresses: on a remote node", Needs::Long(remote_hosts::FILES), remote_hosts::address),
        ("addresses: no network manager", Needs::Long(managers::FILES), || managers::survive(&managers::NONE)),
        ("addresses: systemd-networkd", Needs::Long(managers::FILES), || managers::survive(&managers::NETWORKD)),
        ("addresses: NetworkManager", Needs::Long(managers::FILES), || managers::survive(&managers::NETWORK_MANAGER)),
        ("systemd: guards of units", Needs::Long(systemd::FILES), unit_guard::with_package),
        ("systemd: guards on a remote node", Needs::Long(systemd::FILES), unit_guard::on_remote_node),
        ("Debian 13: guards of units", Needs::Debian13(systemd::FILES), unit_guard::with_package),
        ("systemd: the units of Debian run once", Needs::Root(debian_units::FILES), debian_units::run_once),
        ("systemd: managed units", Needs::Root(systemd::FILES), systemd::managed),
        ("hosts: a RabbitMQ cluster", Needs::Root(broker::FILES), broker::find_each_other),
        ("hosts: fencing by closing a port", Needs::Root(port::NEEDED), port::closed_and_opened),
        ("hosts: a database whose host fails", Needs::Root(database::FILES), database::lost),
        ("hosts: the password of a fence device", Needs::Root(&["/usr/sbin/nft"]), secrets::kept),
        ("hosts: a password that is not in the cluster file", Needs::Root(&["/usr/sbin/nft"]), secrets::referred),
        ("secrets: only where they are needed", Needs::Long(systemd::FILES), stored_secrets::confined),
        (
            "secrets: a marked password in each place",
            Needs::Root(systemd::FILES),
            interfaces::marked_password::everywhere,
        ),
        ("secrets: backup and restore", Needs::Time, stored_secrets::restored),
        ("ansible: two runs on empty hosts", Needs::Long(ansible::FILES), ansible::two_runs),
        ("ansible: a third member", Needs::Long(ansible::FILES), ansible::third_member),
        ("ansible: changes and lost hosts", Needs::Long(ansible::FILES), ansible::later_runs),
        ("fencing: two implementations of IPMI", Needs::Files(ipmi::FILES), ipmi::faults),
        ("fencing: IPMI replies that are late or repeated", Needs::Files(ipmi::FILES), ipmi::late_replies),
        ("fencing: faults of a Redfish board", Needs::Files(redfish::FILES), redfish::faults),
        ("fencing: wrong wiring", Needs::Files(devices::FILES), devices::wrong_wiring),
        ("fencing: a false confirmation", Needs::Time, devices::false_confirmation),
        ("fencing: commands of operators", Needs::Time, devices::commands),
        ("fencing: watchdog and keys of a remote node", Needs::Files(devices::FILES), devices::remote_node),
        ("hosts: watchdogs as the only fence devices", Needs::Root(watchdogs::FILES), watchdogs::everything),
        ("sbd: the real sbd resets a paceline node", Needs::Root(sbd::FILES), sbd::from_peer),
        ("sbd: paceline resets a node with the real sbd", Needs::Root(sbd::FILES), sbd::to_peer),
        ("wrong: errors of commands on a running cluster", Needs::Root(command_errors::FILES), command_errors::answers),
        ("input: a file with several errors", Needs::Nothing, input::malformed_file),
        ("input: garbage on the port of the ring", Needs::Time, input::garbage),
        ("input: a node with a foreign certificate", Needs::Nothing, input::foreign_certificate),
        ("input: garbage on the control socket", Needs::Nothing, input::control_socket),
        ("input: damaged files of a node", Needs::Time, input::damaged_files),
        ("one copy: the search", Needs::Time, services::one_copy::search),
        ("one copy: maintenance mode of a node", Needs::Time, services::one_copy::maintenance),
        ("one copy: slow stops", Needs::Time, services::one_copy::slow_stops),
        ("one copy: slow units", Needs::Root(systemd::FILES), services::one_copy::slow_units),
        ("one copy: a failed stop and a failed check", Needs::Time, services::one_copy::failed_stops),
        ("agents: not installed", Needs::Nothing, agents::unknown),
        ("agents: a monitor that hangs", Needs::Time, agents::hanging_monitor),
        ("agents: twenty megabytes of output", Needs::Time, agents::noisy),
        ("agents: a start that fails with 255", Needs::Nothing, agents::failing_start),
        ("agents: a stop that hangs", Needs::Nothing, agents::hanging_stop),
        ("agents: scripts that violate the OCF specification", Needs::Time, agents::unruly_scripts),
        ("agents: node attributes", Needs::Files(&[agents::STATEFUL]), agents::attributes),
        ("agents: the ticket of a failed primary", Needs::Files(&[agents::STATEFUL]), agents::ticket_of_failed_primary),
        ("agents: wrong parameters", Needs::Files(&[agents::DESCRIBED]), agents::wrong_parameters),
        ("agents: results of Pacemaker's commands", Needs::Root(calls::FILES), calls::compare),
        ("agents: options of the installed agents", Needs::Files(agent_calls::FILES), agent_calls::supported),
        ("agents: PostgreSQL replication with PAF", Needs::Long(replication::FILES), replication::promotes),
        ("postgresql: switchover and failover", Needs::Root(postgresql::FILES), faults::failover),
        ("postgresql: hostile files", Needs::Root(hostile::FILES), hostile::files),
        ("postgresql: hostile processes", Needs::Root(hostile::FILES), hostile::processes),
        ("postgresql: impostors", Needs::Long(postgresql::FILES), || tls::impostors("")),
        ("postgresql: the guide", Needs::Long(postgresql::FILES), guide::new_database),
        ("postgresql: an existing database", Needs::Long(postgresql::FILES), guide::existing_database),
        ("postgresql: faults of hosts", Needs::Long(postgresql::FILES), || faults::of_hosts("")),
        ("postgresql: faults of instances", Needs::Long(postgresql::FILES), || faults::of_instances("")),
        ("postgresql: everyday use", Needs::Long(postgresql::FILES), || usage::everyday("")),
        ("postgresql: old disks", Needs::Long(postgresql::FILES), usage::old_disks),
        ("postgresql: other disks", Needs::Long(postgresql::FILES), || usage::other_disks("")),
        ("postgresql: full disks", Needs::Long(postgresql::FILES), faults::full_disks),
        ("postgresql: a forced promotion", Needs::Long(postgresql::FILES), faults::forced),
        ("postgresql: two instances", Needs::Long(postgresql::FILES), faults::two_instances),
        ("postgresql: settings", Needs::Long(postgresql::FILES), || production::settings("")),
        ("postgresql: certificates", Needs::Long(postgresql::FILES), || tls::certificates("")),
        ("postgresql: archive and slots", Needs::Long(postgresql::FILES_OF_TOOLS), || {
            production::archive_and_slots("")
        }),
        ("postgresql: a restore", Needs::Long(postgresql::FILES_OF_TOOLS), guide::restore),
        ("postgresql 18: an upgrade", Needs::Long(postgresql::FILES_18), guide::upgrade),
        ("postgresql 18: settings", Needs::Long(postgresql::FILES_18), || {
            faults::with_version_18(production::settings)
        }),
        ("postgresql 18: archive and slots", Needs::Long(postgresql::FILES_18), || {
            faults::with_version_18(production::archive_and_slots)
        }),
        ("postgresql: random faults", Needs::Long(postgresql::FILES_OF_TOOLS), || postgresql::random::run(&[])),
        ("postgresql 18: everyday use", Needs::Long(postgresql::FILES_18), || faults::with_version_18(usage::everyday)),
        ("postgresql 18: other disks", Needs::Long(postgresql::FILES_18), || {
            faults::with_version_18(usage::other_disks)
        }),
        ("postgresql 18: impostors", Needs::Long(postgresql::FILES_18), || faults::with_version_18(tls::impostors)),
        ("postgresql 18: faults of hosts", Needs::Long(postgresql::FILES_18), || {
            faults::with_version_18(faults::of_hosts)
        }),
        ("postgresql 18: faults of instances", Needs::Long(postgresql::FILES_18), || {
            faults::with_version_18(faults::of_instances)
        }),
        ("Debian 13: faults of PostgreSQL's hosts", Needs::Debian13(postgresql::FILES), || faults::of_hosts("")),
        ("agents: validate-all", Needs::Time, ocf_contract::validation),
        ("agents: dampened attributes", Needs::Time, ocf_contract::dampening),
        ("agents: updated metadata", Needs::Time, ocf_contract::updated_agent),
        ("agents: a limit of actions on each node", Needs::Time, ocf_contract::action_limit),
        ("volumes: the commands, in a sandbox", Needs::Time, volumes::sandbox::life_of_a_volume),
        ("agents: handlers of DRBD", Needs::Time, drbd::handlers),
        ("agents: unsupported commands", Needs::Time, agents::not_offered),
        ("agents: the status as a web page", Needs::Files(&[agents::MONITOR]), agents::status_page),
        ("agents: utilization attributes", Needs::Files(&[agents::UTILIZATION]), agents::utilization),
        (
            "monitoring: alert rules and every query of the dashboard",
            Needs::Files(monitoring::FILES),
            monitoring::everything,
        ),
        ("alerts: programs and webhooks", Needs::Time, alerts::a_program_is_notified),
        ("remote nodes: wrong certificates", Needs::Long(remote_hosts::FILES), remote_hosts::certificates),
        ("certificates: valid for seconds", Needs::Root(remote_hosts::FILES), remote_hosts::renewal::seconds),
        ("certificates: valid for minutes", Needs::Long(remote_hosts::FILES), remote_hosts::renewal::minutes),
        ("remote nodes: a guest", Needs::Long(remote_hosts::FILES), remote_hosts::guest),
        ("replicas: one name for two images", Needs::Long(replicas::FILES), replicas::same_name),
        ("compose: the guide", Needs::Long(compose::FILES_OF_GUIDE), compose::guide),
        ("replicas: an agent in the image", Needs::Long(replicas::FILES), replicas::agent),
        ("services: checks with URLs", Needs::Time, services::checks::with_urls),
        ("services: output in a sandbox", Needs::Time, services::checks::output_of_programs),
        ("services: a URL in a container", Needs::Root(services::checks::FILES), services::checks::in_a_container),
        ("jobs: follow their resource", Needs::Time, jobs::follow_their_resource),
        ("disk: full on all nodes", Needs::Root(&[]), disk::full),
        ("disk: read-only on one node, then on two", Needs::Root(&[]), disk::read_only),
        ("disk: restart with a read-only disk", Needs::Root(&[]), disk::restart_on_read_only),
        ("disk: orderly restart with a read-only disk", Needs::Root(&[]), disk::orderly_restart_on_read_only),
        ("joining: three nodes from scratch", Needs::Nothing, joining::from_nothing),
        ("joining: power cuts after commands that write files", Needs::Root(joining::DISK_FILES), joining::power_cuts),
        ("recovery: the first node with a damaged state", Needs::Time, recovery::first_node),
        ("recovery: a node whose file lacks a member", Needs::Time, recovery::second_node),
        ("recovery: a removed node next to an outdated one", Needs::Time, recovery::removed_node),
        ("recovery: removed nodes that have quorum together", Needs::Time, recovery::removed_majority),
        ("recovery: revoked certificates after a restore", Needs::Time, recovery::revocations),
        ("terms: an old status", Needs::Time, terms::old_status),
        ("terms: forced quorum switches the others off", Needs::Nothing, terms::force_switches_off),
        ("terms: the forced node wins", Needs::Time, terms::forced_node_wins),
        ("terms: the last of two nodes restarts", Needs::Time, terms::last_of_two_restarts),
        ("terms: a ticket after a full stop", Needs::Time, terms::ticket_ends),
        ("terms: a remote node after forced quorum", Needs::Time, terms::remote_follows_force),
        ("terms: a remote node between two members", Needs::Time, terms::remote_obeys_one),
        ("terms: a roll-back is copied", Needs::Time, terms::roll_back_is_copied),
        ("terms: a job and a wrong clock", Needs::Files(&[terms::FAKETIME]), terms::job_and_wrong_clock),
        ("terms: another arbiter", Needs::Time, arbiter::changes::replaced),
        ("terms: the arbiter after forced quorum", Needs::Time, arbiter::changes::after_forced_quorum),
        ("life: restart of all daemons, of two nodes and with one off", Needs::Time, releases::restarted),
        ("life: reboots one after the other, with a failed command", Needs::Time, reboot::one_after_the_other),
        ("life: planned work and a running job", Needs::Time, reboot::running_job),
        ("life: power cuts during reboots", Needs::Long(&[]), reboot::power_cuts),
        ("stored: the state of each release", Needs::Time, nodes::stored::states),
        ("stored: the backup of each release", Needs::Time, nodes::stored::backups),
        ("life: an upgrade node by node, and back", Needs::LaterRelease, releases::upgraded_and_back),
        ("pause: the DC until it is fenced", Needs::Nothing, pause::frozen_dc),
        ("pause: a member until it is fenced", Needs::Time, pause::frozen_member),
        ("pause: with a broken fence device", Needs::Nothing, pause::sleepwalker),
        ("api: other programs", Needs::Files(api::FILES), api::other_programs),
        ("api: the examples", Needs::Files(&["/usr/bin/curl", "/usr/bin/jq"]), conventions::api_examples),
        ("api: a cluster through ssh", Needs::Root(api::OPENSSH), api::through_ssh),
        ("api: a generated client", Needs::Long(api::GENERATOR), api::generated_client),
        ("command: without a daemon, without quorum", Needs::Nothing, command::nobody),
        ("monitor: a failure and a restart on a terminal", Needs::Files(&[terminal::TMUX]), terminal::monitor),
        ("monitor: a confirmation from an earlier loss", Needs::Files(&[terminal::TMUX]), terminal::old_confirmation),
        ("conventions: dry runs", Needs::Nothing, conventions::dry_runs),
        ("conventions: waiting", Needs::Time, conventions::waiting),
        ("conventions: waiting for the own node to stop", Needs::Time, conventions::stopping_own_node),
        ("conventions: waiting for a promotion", Needs::Time, conventions::late_promotion),
        ("conventions: waiting for overrides and fencing", Needs::Time, conventions::waiting_for_results),
        ("conventions: remedies", Needs::Time, conventions::remedies),
        ("conventions: stopping all nodes", Needs::Time, conventions::stopping_all_nodes),
        ("conventions: JSON", Needs::Nothing, conventions::json),
        ("conventions: questions and hints", Needs::Time, conventions::questions),
        ("conventions: on a host", Needs::Long(page::FILES), conventions::on_host),
        ("operator: every command", Needs::Time, operator::commands),
        ("operator: a sandbox next to a daemon", Needs::Root(&[]), operator::sandbox_next_to_daemon),
        ("ring: status", Needs::Time, ring::status),
        (
            "records: outlast their node",
            Needs::Root(interfaces::records::FILES),
            interfaces::records::outlast_their_node,
        ),
        ("access: every role, every command", Needs::Root(&[]), access::every_role),
        ("risks: visible on every node, and their remedies", Needs::Long(&[]), risks::produced_and_removed),
        ("risks: on three hosts with systemd", Needs::Long(risks::HOST_FILES), risks::on_hosts),
        ("security: an absurd ring number", Needs::Time, security::absurd_ring_number),
        ("security: a full queue of connections", Needs::Nothing, security::full_queue),
        ("security: a false daemon", Needs::Root(security::FILES), security::false_daemon),
        ("edit: every command in docs/pacemaker/pcs.md", Needs::Time, pcs::every_command),
        ("edit: single commands change the running cluster", Needs::Nothing, edit::commands),
        ("edit: concurrent changes", Needs::Time, edit::at_one_time),
        ("edit: in an editor", Needs::Time, edit::in_editor),
        ("edit: an old copy of the cluster file", Needs::Time, edit::old_copy),
        ("edit: several resources and tags", Needs::Time, edit::several_resources),
        ("racks: loss and rebalance", Needs::Nothing, racks::loss_and_rebalance),
        ("starts: --wait observes them", Needs::Nothing, starts::wait_observes),
        ("starts: a restart of a clone pauses", Needs::Nothing, starts::restart_of_a_clone_pauses),
        ("starts: the default time, with a long monitor", Needs::Time, starts::default_time),
        ("monitors: tolerated failures", Needs::Time, operator::tolerated_failures),
        ("monitors: a start by hand without its check", Needs::Time, operator::start_by_hand),
        ("operator: other parameters by hand", Needs::Time, operator::start_by_hand_with_other_parameters),
        ("operator: the history of a power cut", Needs::Nothing, operator::history),
        ("incident: reported by a node that was off", Needs::Time, incident::reported_by_a_node_that_was_off),
        ("operator: a fencing confirmed by hand", Needs::Nothing, operator::confirmed_by_hand),
        ("questions: explain, check and simulate", Needs::Time, explain::of_the_running_cluster),
        ("questions: obstacles of commands", Needs::Time, explain::obstacles),
        ("questions: tickets", Needs::Time, explain::tickets),
        ("questions: a file with unsupported settings", Needs::Time, explain::unsupported),
        ("arbiter: a partition", Needs::Nothing, arbiter::partition),
        ("arbiter: down, and restarted during a partition", Needs::Time, arbiter::away),
        ("arbiter: two clusters, each loses a different node", Needs::Time, arbiter::two_clusters),
        ("arbiter: refused clusters", Needs::Time, arbiter::refused),
        ("arbiter: a revoked certificate", Needs::Time, arbiter::keys::revoked),
        ("arbiter: a wrong fingerprint", Needs::Time, arbiter::keys::another_fingerprint),
        ("arbiter: every command in docs/arbiter.md", Needs::Long(page::FILES), arbiter::installation::every_command),
        ("arbiter: heuristics", Needs::Time, arbiter::keys::heuristics),
        ("blackout: all nodes at once", Needs::Time, blackout::everything),
        ("change: other names of running resources", Needs::Files(renamed::FILES), renamed::unnoticed),
        ("change: on all members or on none", Needs::Nothing, change::on_all_or_none),
        ("change: a fourth node", Needs::Time, change::a_fourth_node),
        ("change: keys and CAs", Needs::Time, change::keys),
    ]
}

/// Returns the tests that compare times, or in which something must happen within a fraction of a second.
fn timed_tests() -> Vec<Test> {
    let changes: &'static [&'static str] = Box::leak([site::FILES, &[site::PING]].concat().into_boxed_slice());
    vec![
        (
            "planned work: reboots and roll-outs with clients",
            Needs::Long(planned_work::FILES),
            planned_work::reboots_and_roll_outs,
        ),
        ("clients: each service with each fault", Needs::Long(clients::FILES), || clients::run(&[])),
        ("clients: the laws notice planted faults", Needs::Long(clients::FILES), clients::planted_faults),
        ("hosts: a restart of the switch", Needs::Root(failover::FILES), failover::switch_restart),
        (
            "hosts: incidents survive a restart of all hosts",
            Needs::Root(failover::FILES),
            incident::reported_after_restart,
        ),
        ("systemd: services of a whole site on three hosts", Needs::Root(site::FILES), site::everything),
        ("hosts: outages as a client sees them", Needs::Root(outages::FILES), outages::as_a_client_sees_them),
        ("hosts: IPMI management boards", Needs::Root(boards::FILES), boards::everything),
        ("hosts: Redfish management boards", Needs::Root(redfish::HOSTS), redfish::hosts),
        (
            "life: a killed daemon with a hundred services",
            Needs::Files(&[daemon_restart::AGENT]),
            daemon_restart::killed,
        ),
        ("agents: a promotable clone", Needs::Files(&[agents::STATEFUL]), agents::promotable),
        ("remote nodes: their services", Needs::Time, remote::services),
        ("pause: shorter than the token timeout", Needs::Time, pause::short),
        ("duel: partition of two running nodes", Needs::Time, two_nodes::right_one_is_left),
        ("command: the same file twice, and speed", Needs::Time, command::twice_and_fast),
        ("security: hundreds of clients of one user", Needs::Root(security::FILES), security::many_clients),
        ("documents: every command in a console block", Needs::Time, documents::every_command),
        ("change: timeouts and addresses", Needs::Time, change::times_and_addresses),
        ("stacks: HAProxy with an address", Needs::Long(stacks::HAPROXY.files), || stacks::test(&stacks::HAPROXY)),
        ("stacks: Redis", Needs::Long(stacks::REDIS.files), || stacks::test(&stacks::REDIS)),
        ("stacks: MariaDB with Galera", Needs::Long(stacks::GALERA.files), || stacks::test(&stacks::GALERA)),
        ("stacks: PostgreSQL with PAF", Needs::Long(stacks::PAF.files), || stacks::test(&stacks::PAF)),
        ("stacks: a virtual machine", Needs::Long(stacks::GUEST.files), || stacks::test(&stacks::GUEST)),
        ("stacks: NFS on LVM", Needs::Long(stacks::NFS.files), || stacks::test(&stacks::NFS)),
        ("stacks: PostgreSQL on DRBD", Needs::Long(stacks::DRBD.files), || stacks::test(&stacks::DRBD)),
        ("stacks: PostgreSQL on DRBD, after a resync", Needs::Long(stacks::DRBD.files), stacks::late_loss_of_link),
        ("volumes: the pages", Needs::Long(volumes::FILES), volumes::guide::pages),
        ("volumes: a compose application", Needs::Long(volumes::FILES), volumes::guide::compose_application),
        ("volumes: each fault, on three nodes", Needs::Long(volumes::FILES), || volumes::random::nightly(false)),
        ("volumes: each fault, on two nodes", Needs::Long(volumes::FILES), || volumes::random::nightly(true)),
        (
            "emulated machines: watchdogs, pauses, disks",
            Needs::Long(nodes::machines::FILES),
            nodes::machines::everything,
        ),
        ("systemd: from Pacemaker to paceline and back", Needs::Long(takeover::FILES), takeover::there_and_back),
        ("Debian 13: logs of all nodes", Needs::Debian13(page::FILES), services::output::of_all_nodes),
        ("Debian 13: a crash loop", Needs::Debian13(page::FILES), services::crash_loop::moves_and_returns),
        ("Debian 13: HAProxy", Needs::Debian13(stacks::HAPROXY.files), || stacks::test(&stacks::HAPROXY)),
        ("Debian 13: Redis", Needs::Debian13(stacks::REDIS.files), || stacks::test(&stacks::REDIS)),
        ("Debian 13: MariaDB with Galera", Needs::Debian13(stacks::GALERA.files), || stacks::test(&stacks::GALERA)),
        ("Debian 13: PostgreSQL with PAF", Needs::Debian13(stacks::PAF.files), || stacks::test(&stacks::PAF)),
        ("Debian 13: a virtual machine", Needs::Debian13(stacks::GUEST.files), || stacks::test(&stacks::GUEST)),
        ("Debian 13: from Pacemaker and back", Needs::Debian13(takeover::FILES), takeover::there_and_back),
        ("systemd: ordinary changes interrupt no service", Needs::Long(changes), site::ordinary_changes),
        (
            "on call: messages, rules and screens",
            Needs::Long(interfaces::on_call::FILES),
            interfaces::on_call::messages,
        ),
        ("services: logs of all nodes", Needs::Long(page::FILES), services::output::of_all_nodes),
        ("services: a crash loop", Needs::Long(page::FILES), services::crash_loop::moves_and_returns),
        ("services: forged lines in logs", Needs::Long(replicas::FILES), services::output::not_forged),
        ("services: output of failures", Needs::Long(replicas::FILES), services::output::of_failures),
        ("sbd: disks that fail and hang", Needs::Long(sbd::FAULTS), sbd::faults),
        ("remote nodes: failures around them", Needs::Long(remote_hosts::FILES), remote_hosts::failures),
        ("remote nodes: a lease and a watchdog", Needs::Long(remote_hosts::FILES), remote_hosts::lease),
        ("sites: the loss of each, and of their link", Needs::Long(postgresql::FILES), postgresql::sites::everything),
        ("emulated machines: a shared disk", Needs::Long(nodes::machines::FILES), fencing::shared_disk::everything),
        ("compose: an application on podman", Needs::Long(compose::FILES), || compose::application("podman")),
        ("compose: an application on docker", Needs::Long(compose::FILES), || compose::application("docker")),
        ("replicas: a new image, and a broken one", Needs::Long(replicas::FILES), replicas::roll_out),
        ("life: reboots of two nodes, and with one off", Needs::Long(&[echo::PYTHON]), reboot::two_nodes),
        ("systemd: reboots of three hosts", Needs::Long(reboot::FILES), reboot::hosts),
        ("systemd: power cuts during a restart", Needs::Long(reboot::FILES), reboot::power_cuts_during_restart),
        // These compare no times, but install their tools in shared directories.
        ("fencing: Redfish of sushy-tools", Needs::Long(emulators::FILES), emulators::sushy),
        ("fencing: the example for AWS", Needs::Long(emulators::FILES), emulators::aws),
        ("console: a browser", Needs::Long(console::FILES), console::in_browser),
        ("console: each situation", Needs::Long(console::FILES), console::situations),
        ("console: in Cockpit", Needs::Long(console::COCKPIT), console::in_cockpit),
    ]
}
