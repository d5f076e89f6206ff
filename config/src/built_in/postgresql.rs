//! PostgreSQL with streaming replication. Its agent is in `agents/postgresql`.

use super::{BuiltIn, DerivedParameter, RiskText, Shape};
use crate::option::{Opt, OptionDefault, ValueKind};
use crate::parse::Fields;
use crate::report::Report;

pub(super) const ROW: BuiltIn = BuiltIn {
    name: "postgresql",
    shape: Shape::OnePrimary,
    needs_member: true,
    options: &[
        Opt::new(
            "settings",
            ValueKind::Values,
            OptionDefault::Unset("those of `postgresql.conf` on each host"),
            "Settings of `postgresql` for all instances, `{ work_mem = \"64MB\" }`. A change reloads them, or restarts one \
             instance at a time.",
        ),
        Opt::new(
            "hba",
            ValueKind::Texts { max: 256 },
            OptionDefault::Unset("none"),
            "Rules that `postgresql` keeps in front of the others in `pg_hba.conf`, \
             `[\"host app app 10.0.0.0/24 scram-sha-256\"]`.",
        )
        .also_tried(&["pg_hba"]),
    ],
    check,
    parameters,
    risks: RISKS,
    measurements: &["replication-lag:", "replication-archive:", "replication-slots:", "replication-settings:"],
    promotion_loss: "the replication slot",
};

/// Settings that only the agent may set, or that it must find in the files of the host.
const RESERVED: &str = "config_file data_directory hba_file hot_standby include include_dir include_if_exists \
    listen_addresses port primary_conninfo primary_slot_name recovery_min_apply_delay recovery_target \
    recovery_target_action recovery_target_inclusive recovery_target_lsn recovery_target_name recovery_target_time \
    recovery_target_timeline recovery_target_xid synchronized_standby_slots synchronous_standby_names wal_log_hints";

/// Other settings that need a restart: those with the context `postmaster` in PostgreSQL 15 to 18, and `ssl`, which the
/// agent reads at the start.
const AT_START: &str = "archive_mode autovacuum_freeze_max_age autovacuum_max_workers \
    autovacuum_multixact_freeze_max_age autovacuum_worker_slots bonjour bonjour_name cluster_name \
    commit_timestamp_buffers data_sync_retry debug_io_direct dynamic_shared_memory_type event_source external_pid_file \
    huge_page_size huge_pages ident_file ignore_invalid_pages io_max_combine_limit io_max_concurrency io_method \
    jit_provider logging_collector max_active_replication_origins max_connections \
    max_files_per_process max_locks_per_transaction max_logical_replication_workers max_notify_queue_pages \
    max_pred_locks_per_transaction max_prepared_transactions max_replication_slots max_wal_senders \
    max_worker_processes min_dynamic_shared_memory multixact_member_buffers multixact_offset_buffers notify_buffers \
    old_snapshot_threshold pg_prewarm.autoprewarm pg_stat_statements.max reserved_connections serializable_buffers \
    shared_buffers shared_memory_type shared_preload_libraries ssl subtransaction_buffers \
    superuser_reserved_connections trace_connection_negotiation track_activity_query_size track_commit_timestamp \
    transaction_buffers unix_socket_directories unix_socket_group unix_socket_permissions wal_buffers \
    wal_decode_buffer_size wal_level";

fn is_in(list: &str, setting: &str) -> bool {
    list.split(' ').any(|it| it.eq_ignore_ascii_case(setting))
}

fn check(fields: &Fields<'_>, report: &mut Report<'_>) {
    for (name, _) in fields.pairs("settings").iter().filter(|(name, _)| is_in(RESERVED, name.value)) {
        let hint = "remove it; the agent sets it, or reads it from the files of each host".to_owned();
        report.error(name.span.clone(), format!("`{}` cannot be in the cluster file", name.value), Some(hint));
    }
}

fn parameters(fields: &Fields<'_>) -> Vec<DerivedParameter> {
    let (mut reloadable, mut at_start) = (Vec::new(), Vec::new());
    for (name, value) in fields.pairs("settings") {
        let value = value.value.replace('\\', "\\\\").replace('\'', "''").replace('\n', "\\n");
        let lines = if is_in(AT_START, name.value) { &mut at_start } else { &mut reloadable };
        lines.push(format!("{} = '{value}'", name.value));
    }
    let rules = fields.texts("hba").iter().map(|rule| rule.value.to_owned()).collect();
    vec![
        DerivedParameter { name: "settings", option: "settings", lines: reloadable },
        DerivedParameter { name: "startup_settings", option: "settings", lines: at_start },
        DerivedParameter { name: "hba", option: "hba", lines: rules },
    ]
}

const RISKS: &[RiskText] = &[
    RiskText {
        kind: "archiver-fails",
        topic: "archiver",
        text: "{place} cannot archive its WAL, which will fill the disk",
        remedy: Some(("For the error of `archive_command`", Some("paceline logs {resource}"))),
    },
    RiskText {
        kind: "archive-gap",
        topic: "archive",
        text: "the WAL archive of {resource} may lack segments of an earlier primary",
        remedy: Some(("Take a backup now: a restore of an earlier one could end at the gap", None)),
    },
    RiskText {
        kind: "low-space",
        topic: "disk",
        text: "{place} has little or no room left on the disk of {directory}",
        remedy: Some(("Make room, but delete nothing in pg_wal", None)),
    },
    RiskText {
        kind: "invalid-file",
        topic: "files",
        text: "{place} cannot use a file: {error}",
        remedy: Some(("Correct it. The server continues with its earlier configuration", None)),
    },
    RiskText {
        kind: "differs",
        topic: "settings",
        text: "{place} differs from the primary in {names}, which a failover would change",
        remedy: Some(("Make the hosts the same, or use `settings` and `hba`", Some("paceline config edit"))),
    },
    RiskText {
        kind: "overridden",
        topic: "cluster file",
        text: "{place} ignores {names} of the cluster file",
        remedy: Some(("Run there: ALTER SYSTEM RESET {names.first}; SELECT pg_reload_conf()", None)),
    },
    RiskText {
        kind: "pending-restart",
        topic: "restart",
        text: "{place} needs a restart for the new value of {names}",
        remedy: Some(("To restart one instance at a time", Some("paceline resource restart {resource}"))),
    },
    RiskText {
        kind: "one-site",
        topic: "sites",
        text: "the loss of {site} would stop {resource}: no standby outside of it confirms writes",
        remedy: None,
    },
    RiskText {
        kind: "slots-fail",
        topic: "slots",
        text: "{place} cannot make the replication slots follow the primary: {error}",
        remedy: None,
    },
    RiskText {
        kind: "slots-not-copied",
        topic: "copies of slots",
        text: "a promotion of {place} would lose the slot {names}",
        remedy: Some(("PostgreSQL copies a slot only while its consumer reads. Start that, or drop the slot", None)),
    },
    RiskText {
        kind: "slots-lost",
        topic: "lost slots",
        text: "the promotion of {place} has lost the slot {names}",
        remedy: Some(("Create it again. Its consumer has missed changes, and needs a new copy of the data", None)),
    },
];
