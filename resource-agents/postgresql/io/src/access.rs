//! Access of the instances to each other: TLS, the password file, and the rules in `pg_hba.conf`.

use super::query::ROLE;
use super::settings::{Settings, cannot, output};
use super::{Result, directory, server};
use std::collections::BTreeSet;
use std::io::Write;
use std::net::{IpAddr, ToSocketAddrs};
use std::os::unix::fs::{DirBuilderExt, fchown};

/// Rule that refuses [`ROLE`] from other hosts. The agent keeps the rules for the members in front of it.
pub(super) const LAST_RULE: &str = "host all,replication paceline all reject";

/// End of a rule for a member.
const MARK: &str = "# written by paceline";

/// Parameters of each connection to another instance. The server must prove that it knows the role's verifier, within
/// this TLS session, so its certificate needs no check. The last two ignore a `root.crt` and a Kerberos ticket.
pub(super) const PROTECTION: &str =
    "sslmode=require channel_binding=require sslrootcert=/dev/null/none gssencmode=disable";

/// Returns the options with which the server offers TLS. Unless the operator has set it up, creates a new certificate.
pub(super) fn prepare_tls(settings: &Settings) -> Result<Vec<String>> {
    let mut options = vec!["--ssl=on".to_owned()];
    if output(&mut server::command(settings, &["-C", "ssl"])).is_ok_and(|it| it.trim() == "off") {
        let path = settings.work.join("server.pem");
        let new =
            rcgen::generate_simple_self_signed([]).map_err(|why| format!("cannot create a certificate: {why}"))?;
        directory::replace_file(&path, &(new.cert.pem() + &new.signing_key.serialize_pem()))?;
        options.extend(["cert", "key"].map(|name| format!("--ssl-{name}-file={}", path.display())));
        // The files in these settings need not exist while TLS is off.
        options.extend(["ca-file", "crl-file", "crl-dir", "dh-params-file"].map(|name| format!("--ssl-{name}=")));
    }
    Ok(options)
}

/// Adds the remedy to the error of a connection whose server has not proved its identity.
pub(super) fn explain(why: String) -> String {
    if !why.contains("channel binding") && !why.contains("authentication method requirement") {
        return why;
    }
    // The status shows only the start of a long text.
    let cause = why.rsplit("failed: ").next().unwrap_or_default();
    format!(
        "{cause}. There, the role {ROLE} needs scram-sha-256 in its first rule of pg_hba.conf, and for its password"
    )
}

/// Creates the password file for the owner, in a directory that only the daemon's user can change.
pub(super) fn write_password(settings: &Settings) -> Result {
    let (path, password) = (&settings.password_file, settings.password.replace('\\', "\\\\").replace(':', "\\:"));
    let parent = std::fs::DirBuilder::new().recursive(true).mode(0o711).create(path.with_file_name(""));
    let mut file = parent.and_then(|()| directory::create(path)).map_err(cannot("create", path))?;
    let written = writeln!(file, "*:*:*:{ROLE}:{password}");
    written.and_then(|()| fchown(file, Some(settings.owner.uid.as_raw()), None)).map_err(cannot("write", path))
}

/// Admits [`ROLE`] from these hosts. Resolves their names: with a name in a rule, the server would look up each client.
pub(super) fn admit(settings: &Settings, hosts: &[String]) -> Option<()> {
    let path = settings.config.join("pg_hba.conf").canonicalize().ok()?;
    let addresses = hosts.iter().flat_map(|host| (host.as_str(), 0).to_socket_addrs().into_iter().flatten());
    let (addresses, old) = (addresses.map(|it| it.ip()).collect(), directory::read(&path).ok()?);
    let new = Some(with_members(&old, &addresses)).filter(|it| *it != old)?;
    // A power failure must not leave an empty file.
    let draft = path.with_added_extension("new");
    directory::create(&draft).and_then(|mut file| file.write_all(new.as_bytes()).and(file.sync_all())).ok()?;
    std::fs::rename(draft, path).ok().map(|()| server::reload(settings))
}

fn with_members(rules: &str, addresses: &BTreeSet<IpAddr>) -> String {
    let rule = |it: &IpAddr| {
        format!("host replication,postgres {ROLE} {it}/{} scram-sha-256 {MARK}\n", if it.is_ipv4() { 32 } else { 128 })
    };
    let members = String::from_iter(addresses.iter().map(rule));
    let others = rules.split_inclusive('\n').filter(|line| !line.trim_end().ends_with(MARK));
    others.flat_map(|line| [if line.trim_end() == LAST_RULE { &members } else { "" }, line]).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_rules_name_the_present_members() {
        let update =
            |rules: &str, all: &[&str]| with_members(rules, &all.iter().map(|it| it.parse().unwrap()).collect());
        let file = |members: &str| format!("local all all peer\n{members}{LAST_RULE}\nhost all all samenet md5\n");
        let rule = |address| format!("host replication,postgres paceline {address} scram-sha-256 {MARK}\n");
        let first = update(&file(""), &["10.0.0.1", "fd00::2"]);
        assert_eq!(first, file(&(rule("10.0.0.1/32") + &rule("fd00::2/128"))));
        assert_eq!(update(&first, &["10.0.0.3"]), file(&rule("10.0.0.3/32")));
        assert_eq!(update("local all all peer", &["10.0.0.3"]), "local all all peer");
    }
}
