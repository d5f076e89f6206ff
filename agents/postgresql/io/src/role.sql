-- No standby can confirm this before the role exists.
SET synchronous_commit = local;
-- The password must not reach the log, or the statistics of statements.
SET log_statement = none;
SET log_min_duration_statement = -1;
SET log_min_error_statement = panic;
SET pg_stat_statements.track_utility = off;
SET password_encryption = 'scram-sha-256';
BEGIN;
SELECT 'CREATE ROLE paceline' WHERE to_regrole('paceline') IS NULL \gexec
ALTER ROLE paceline LOGIN REPLICATION PASSWORD :password;
GRANT pg_checkpoint TO paceline;
SELECT 'GRANT pg_use_reserved_connections TO paceline' WHERE to_regrole('pg_use_reserved_connections') IS NOT NULL \gexec
GRANT CONNECT ON DATABASE postgres TO paceline;
GRANT EXECUTE ON FUNCTION
    pg_ls_dir(text, boolean, boolean),
    pg_stat_file(text, boolean),
    pg_read_binary_file(text),
    pg_read_binary_file(text, bigint, bigint, boolean)
TO paceline;
COMMIT;
RESET synchronous_commit;
