//! Short form of a database. It is replaced by its long form before the tables are read: `replicas` by a promotable
//! clone, `address` by a resource, and `settings` and `hba` by parameters of the agent.

use super::fields::Fields;
use super::written::replicas::clone_name;
use crate::option::RESOURCE;
use crate::report::Report;
use std::ops::Range;
use toml::Spanned;
use toml::de::{DeTable, DeValue};

/// Options that move to the clone.
const OF_CLONE: [&str; 7] = [
    "replicas",
    "replicas-per-node",
    "promoted-max",
    "max-unavailable",
    "min-healthy-time",
    "on-roll-out-failure",
    "spread",
];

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

/// Replaces the short forms in a file. New values have the position of the option that they come from.
pub(super) fn expand(file: &mut DeTable<'_>, report: &mut Report<'_>) {
    let Some(DeValue::Table(resources)) = file.get_mut("resources").map(Spanned::get_mut) else { return };
    let mut added = Vec::new();
    for (key, table) in resources.iter_mut() {
        let (name, DeValue::Table(table)) = (key.get_ref().as_ref(), table.get_mut()) else { continue };
        if table.get("agent").and_then(|it| it.get_ref().as_str()) != Some("postgresql") {
            for (option, _) in ["settings", "hba"].into_iter().filter_map(|it| table.get_key_value(it)) {
                let message = format!("[resources.{name}] has `{option}`, which requires agent = \"postgresql\"");
                report.error(option.span(), message, None);
            }
            continue;
        }
        for (parameter, span, lines) in
            read_parameters(&Fields::read(&RESOURCE, name, key.span(), table, report), report)
        {
            insert(table, "params", parameter, Spanned::new(span, text(&lines.join("\n"))), report);
        }
        if let Some(ip) = table.remove("address") {
            let span = ip.span();
            let params = DeValue::Table(build([("ip", ip.into_inner())], &span));
            let address = build([("agent", text("address")), ("params", params), ("with-promoted", text(name))], &span);
            added.push(("resources", format!("{name}-address"), Spanned::new(span, DeValue::Table(address))));
        }
        if table.contains_key("replicas") {
            let mut clone = build([("resource", text(name)), ("promotable", DeValue::Boolean(true))], &key.span());
            clone.extend(OF_CLONE.into_iter().filter_map(|option| table.remove_entry(option)));
            added.push(("clones", clone_name(name), Spanned::new(key.span(), DeValue::Table(clone))));
        }
    }
    added.into_iter().for_each(|(section, name, table)| insert(file, section, &name, table, report));
}

/// Returns the parameters for `settings` and `hba`, with their positions and their lines.
fn read_parameters(fields: &Fields<'_>, report: &mut Report<'_>) -> Vec<(&'static str, Range<usize>, Vec<String>)> {
    let (mut settings, mut at_start) = (Vec::new(), Vec::new());
    for (name, value) in fields.pairs("settings") {
        let is_in = |list: &str| list.split(' ').any(|it| it.eq_ignore_ascii_case(name.value));
        if is_in(RESERVED) {
            let hint = "remove it; the agent sets it, or reads it from the files of each host".to_owned();
            report.error(name.span.clone(), format!("`{}` cannot be in the cluster file", name.value), Some(hint));
        }
        let value = value.value.replace('\\', "\\\\").replace('\'', "''").replace('\n', "\\n");
        if is_in(AT_START) { &mut at_start } else { &mut settings }.push(format!("{} = '{value}'", name.value));
    }
    let rules = fields.texts("hba").iter().map(|it| it.value.to_owned()).collect();
    let all = [("settings", "settings", settings), ("startup_settings", "settings", at_start), ("hba", "hba", rules)];
    all.into_iter()
        .filter(|it| !it.2.is_empty())
        .map(|(name, option, lines)| (name, fields.span_of(option), lines))
        .collect()
}

fn text<'a>(text: &str) -> DeValue<'a> {
    DeValue::String(text.to_owned().into())
}

fn build<'a>(options: impl IntoIterator<Item = (&'static str, DeValue<'a>)>, span: &Range<usize>) -> DeTable<'a> {
    options
        .into_iter()
        .map(|(name, it)| (Spanned::new(span.clone(), name.into()), Spanned::new(span.clone(), it)))
        .collect()
}

/// Adds a value to the table `inner`, which may be missing. Other parsers report if that is no table.
fn insert<'a>(
    outer: &mut DeTable<'a>,
    inner: &'static str,
    name: &str,
    value: Spanned<DeValue<'a>>,
    report: &mut Report<'_>,
) {
    let span = value.span();
    let empty = || Spanned::new(span.clone(), DeValue::Table(DeTable::new()));
    if let DeValue::Table(table) = outer.entry(Spanned::new(span.clone(), inner.into())).or_insert_with(empty).get_mut()
        && table.insert(Spanned::new(span.clone(), name.to_owned().into()), value).is_some()
    {
        report.error(span, format!("this defines `{name}` in `{inner}`, which the file already has"), None);
    }
}
