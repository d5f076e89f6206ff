-- The fields of `Seen` in files.rs. Reading `pg_file_settings` also updates `pending_restart`.
WITH entry AS MATERIALIZED (SELECT * FROM pg_file_settings)
SELECT jsonb_build_object(
    'entries', ARRAY(
        SELECT jsonb_build_array(lower(name), setting, sourcefile) FROM entry WHERE name IS NOT NULL ORDER BY seqno),
    'unreadable', ARRAY(SELECT error FROM entry WHERE name IS NULL AND error NOT LIKE '%without restarting%'),
    'pending_restart', ARRAY(
        SELECT name FROM pg_settings
        WHERE pending_restart AND source NOT IN ('command line', 'override')
            AND (source = 'configuration file' OR lower(name) IN (SELECT lower(name) FROM entry))),
    'rules_file', current_setting('hba_file'),
    'key', coalesce((SELECT rolpassword FROM pg_authid WHERE rolname = 'paceline'), gen_random_uuid()::text));
