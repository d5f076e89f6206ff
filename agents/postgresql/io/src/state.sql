-- The fields of `State` in the package `postgresql`.
SET log_statement = none;
SELECT jsonb_build_object(
    'is_standby', pg_is_in_recovery(),
    'overridden', ARRAY(
        SELECT name FROM pg_settings
        WHERE name IN ('primary_conninfo', 'primary_slot_name', 'synchronous_standby_names',
                'synchronized_standby_slots')
            AND sourcefile LIKE '%/postgresql.auto.conf'),
    'unsafe_settings', (
        SELECT string_agg(name || ' = ' || current_setting(name), ', ')
        FROM unnest(ARRAY['fsync', 'synchronous_commit']) name
        WHERE current_setting(name) NOT IN ('on', 'remote_apply')),
    'standby_names', current_setting('synchronous_standby_names'),
    'upstream', current_setting('primary_conninfo'),
    'senders', ARRAY(
        SELECT jsonb_build_object(
            'name', application_name,
            'is_streaming', state = 'streaming',
            'may_confirm', sync_priority > 0,
            'flushed', flush_lsn - '0/0',
            'replayed', replay_lsn - '0/0')
        FROM pg_stat_replication ORDER BY backend_start),
    'received_timeline', (SELECT received_tli FROM pg_stat_wal_receiver WHERE status = 'streaming'),
    'lacks_wal', EXISTS(SELECT FROM pg_stat_get_activity(NULL) WHERE wait_event = 'RecoveryRetrieveRetryInterval'),
    'received', pg_last_wal_receive_lsn() - '0/0',
    'is_paused', CASE WHEN pg_is_in_recovery() THEN pg_is_wal_replay_paused() ELSE false END,
    'slots', (
        SELECT coalesce(jsonb_object_agg(slot_name, jsonb_build_object(
            'is_logical', slot_type = 'logical',
            -- Earlier versions lack these columns.
            'is_failover', to_jsonb(slot) @> '{"failover": true}',
            'is_synced', to_jsonb(slot) @> '{"synced": true}',
            'is_active', active,
            'is_valid', wal_status IS DISTINCT FROM 'lost' AND to_jsonb(slot) ->> 'invalidation_reason' IS NULL,
            'start', div(restart_lsn - '0/0', size) * size)), '{}')
        FROM pg_replication_slots slot WHERE NOT temporary),
    'archiver', CASE WHEN NOT pg_is_in_recovery() AND current_setting('archive_mode') <> 'off' THEN (
        SELECT jsonb_build_object(
            'end', pg_current_wal_flush_lsn() - '0/0',
            'archived', jsonb_build_array(archived_count, last_archived_wal),
            'failed', jsonb_build_array(failed_count,
                CASE WHEN last_failed_time > coalesce(last_archived_time, '-infinity') THEN last_failed_wal END))
        FROM pg_stat_archiver) END,
    'segment_size', size,
    'last_commit', date_trunc('second', pg_last_xact_replay_timestamp())::text)
FROM pg_size_bytes(current_setting('wal_segment_size')) size;
SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END - '0/0';
