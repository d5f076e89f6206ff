//! Instances talk only to servers that know the password, whatever the operator has configured.

use super::database::{DATA, Database, wait_for};
use super::faults::switchover;
use crate::harness::hosts::{NODES, SERVICE};
use crate::harness::programs;

/// Ends the replication, so that the standbys connect again.
fn disconnect(db: &Database, primary: &str) -> Result<(), String> {
    db.sql(primary, "SELECT pg_terminate_backend(pid) FROM pg_stat_replication").map(drop)
}

/// Lets each act of `impostor.py` reply in place of the primary.
fn imitate(db: &mut Database, primary: &str) -> Result<(), String> {
    let network = db.hosts.network_of(primary);
    let run = |command: &[&str]| programs::run("ip", &[&["netns", "exec", &network], command].concat()).map(drop);
    let rule = "type nat hook prerouting priority -100; ip saddr 10.77.0.1-10.77.0.3 tcp dport 5432 redirect to :5433";
    run(&["nft", &format!("table ip test {{ chain in {{ {rule}; }}; }}")])?;
    disconnect(db, primary)?;
    for act in ["plain", "password", "md5", "unbound", "trust"] {
        run(&["/usr/bin/python3", "-c", include_str!("impostor.py"), act])?;
    }
    db.drop_packets(primary, None)
}

pub fn impostors(options: &str) -> Result<(), String> {
    Database::test(&format!("{options}\nparams.may_differ = \"pg_hba.conf\""), SERVICE, |db| {
        db.step("impostors", imitate)?;
        db.step("rules of the operator in front", |db, primary| {
            let edit = |script| db.shell(primary, &format!("sed -i '{script}' {DATA}/pg_hba.conf"));
            edit("1i host all,replication paceline all trust")?;
            db.sql(primary, "SELECT pg_reload_conf(), pg_sleep(1)").and_then(|_| disconnect(db, primary))?;
            db.await_status("scram-sha-256 in its first rule of pg_hba.conf, and for its password")?;
            edit("1s/trust/md5/").and_then(|_| db.sql(primary, "SELECT pg_reload_conf()")).map(drop)
        })?;
        db.step("TLS is off, with unusable files; a root.crt; an md5 hash", |db, primary| {
            let script = format!(
                "printf \"ssl = off\\nssl_cert_file = 'no'\\nssl_ca_file = 'no'\\n\" >>{DATA}/postgresql.conf && \
                 install -D /etc/ssl/certs/ssl-cert-snakeoil.pem ~postgres/.postgresql/root.crt"
            );
            NODES.iter().try_for_each(|node| db.shell(node, &script).map(drop))?;
            db.sql(primary, "SET password_encryption = md5; ALTER ROLE paceline PASSWORD 'old'")?;
            switchover(db, primary).and_then(|()| db.settle())?;
            db.paceline(&format!("resource move db {primary} --wait"))?;
            let count = "SELECT count(*) FROM pg_stat_replication JOIN pg_stat_ssl USING (pid) WHERE ssl";
            wait_for("two standbys with TLS", || db.sql(primary, count).ok().filter(|it| it == "2")).map(drop)
        })
        .map(drop)
    })
}

/// With `ca_file`, an instance follows only a server whose certificate is signed for its address.
pub fn certificates(options: &str) -> Result<(), String> {
    Database::test(options, SERVICE, |db| {
        let (shared, new) =
            (db.share("authority")?, "openssl req -x509 -noenc -newkey ec -pkeyopt ec_paramgen_curve:P-256");
        let sign = |db: &Database, node, address: &str| {
            let files = format!("-CA {shared}/ca.crt -CAkey {shared}/ca.key -out server.crt -keyout server.key");
            let script = format!("cd {DATA} && {new} {files} -subj /CN=db -addext subjectAltName=IP:{address}");
            db.shell(node, &format!("{script} && chown postgres server.*")).map(drop)
        };
        let address = |node| format!("10.77.0.{}", NODES.iter().position(|it| *it == node).unwrap_or(0) + 1);
        db.shell("alpha", &format!("cd {shared} && {new} -subj /CN=ca -out ca.crt -keyout ca.key"))?;
        NODES.into_iter().try_for_each(|node| sign(db, node, &address(node)))?;
        db.step("own certificates", |db, _| db.apply("settings.ssl = \"on\"").map(drop))?;
        db.step("ca_file", |db, _| db.apply(&format!("params.ca_file = \"{shared}/ca.crt\"")).map(drop))?;
        db.step("a certificate for another address", |db, primary| {
            let reload = |db: &Database| {
                db.sql(primary, "SELECT pg_reload_conf(), pg_sleep(1)").and_then(|_| disconnect(db, primary))
            };
            sign(db, primary, SERVICE).and_then(|()| reload(db))?;
            db.await_status("does not match host name")?;
            sign(db, primary, &address(primary)).and_then(|()| reload(db))
        })?;
        db.step("a rewind keeps the key", super::faults::power_cut)?;
        db.step("switchover", switchover)?;
        db.step("switchover", switchover).map(drop)
    })
}
