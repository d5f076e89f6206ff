-- The fields of `State` in query.rs.
SET log_statement = none;
SELECT jsonb_build_object(
    'is_standby', pg_is_in_recovery(),
    'overridden', ARRAY(
        SELECT name FROM pg_settings
        WHERE name IN ('primary_conninfo', 'primary_slot_name', 'synchronous_standby_names')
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
    'last_commit', date_trunc('second', pg_last_xact_replay_timestamp())::text);
SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END - '0/0';
