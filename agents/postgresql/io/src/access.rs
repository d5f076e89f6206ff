//! Access of the instances to each other: TLS, the password file, and the rules in `pg_hba.conf`.

use super::cannot;
use super::query::ROLE;
use super::settings::Settings;
use super::{Error, Result, directory, server};
use std::collections::BTreeSet;
use std::io::Write;
use std::net::{IpAddr, Ipv4Addr, ToSocketAddrs};
use std::os::unix::fs::{DirBuilderExt, fchown};
use std::path::Path;
use std::sync::mpsc::{SyncSender, sync_channel};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::Duration;

/// Minimum time between two lookups of the members.
const LOOKUP_PAUSE: Duration = Duration::from_secs(3);

/// Rule that refuses [`ROLE`] from other hosts. The agent keeps the rules for the members in front of it.
pub(super) const LAST_RULE: &str = "host all,replication paceline all reject";

/// End of a rule for a member, or from the cluster file.
const MARK: &str = "# written by paceline";

/// Returns the parameters of each connection to another instance. The server must prove that it knows the role's
/// verifier, within this TLS session, so its certificate needs no check. A `root.crt` and a Kerberos ticket are
/// ignored.
pub(super) fn protection(settings: &Settings) -> String {
    let (mode, file) =
        settings.ca_file.as_deref().map_or(("require", Path::new("/dev/null/none")), |it| ("verify-full", it));
    format!("sslmode={mode} channel_binding=require sslrootcert='{}' gssencmode=disable", file.display())
}

/// Returns the options with which the server offers TLS. Unless the operator has set it up, creates a new certificate.
pub(super) fn prepare_tls(settings: &Settings) -> Result<Vec<String>> {
    let mut options = vec!["--ssl=on".to_owned()];
    if server::show(settings, "ssl").is_ok_and(|it| it == "off") {
        let path = settings.work.join("server.pem");
        let new =
            rcgen::generate_simple_self_signed([]).map_err(std::io::Error::other).map_err(cannot("create", &path))?;
        directory::replace_file(&path, &(new.cert.pem() + &new.signing_key.serialize_pem()))?;
        options.extend(["cert", "key"].map(|name| format!("--ssl-{name}-file={}", path.display())));
        // The files in these settings need not exist while TLS is off.
        options.extend(["ca-file", "crl-file", "crl-dir", "dh-params-file"].map(|name| format!("--ssl-{name}=")));
    }
    Ok(options)
}

/// Adds the remedy to the error of a connection whose server has not proved its identity.
pub(super) fn explain(why: Error) -> Error {
    let Error::Program(text) = why else { return why };
    // The status shows only the start of a long text.
    let cause = text.rsplit("failed: ").next().unwrap_or_default().to_owned();
    let is_unproven = text.contains("channel binding") || text.contains("authentication method requirement");
    if is_unproven { Error::UnprovenServer(cause) } else { Error::Program(cause) }
}

/// Creates the password file for the owner, in a directory that only the daemon's user can change.
pub(super) fn write_password(settings: &Settings) -> Result {
    let (path, password) = (&settings.password_file, settings.password.replace('\\', "\\\\").replace(':', "\\:"));
    let parent = std::fs::DirBuilder::new().recursive(true).mode(0o711).create(path.with_file_name(""));
    let mut file = parent.and_then(|()| directory::create(path)).map_err(cannot("create", path))?;
    let written = writeln!(file, "*:*:*:{ROLE}:{password}");
    written.and_then(|()| fchown(file, Some(settings.owner.uid.as_raw()), None)).map_err(cannot("write", path))
}

/// Addresses of the members. A thread looks them up, because it can wait for a name server.
pub(super) struct Members {
    hosts: SyncSender<Vec<String>>,
    found: Arc<Mutex<Option<BTreeSet<IpAddr>>>>,
}

impl Members {
    pub(super) fn new() -> Members {
        let ((hosts, queue), found) = (sync_channel::<Vec<String>>(1), Arc::new(Mutex::new(None)));
        let result = Arc::clone(&found);
        thread::spawn(move || {
            for addresses in queue.iter().map(|hosts| resolve(&hosts)) {
                *result.lock().expect("a panic ends the process") = Some(addresses);
                thread::sleep(LOOKUP_PAUSE);
            }
        });
        Members { hosts, found }
    }

    pub(super) fn look_up(&self, hosts: &[String]) {
        let _ = self.hosts.try_send(hosts.to_vec());
    }

    /// Returns the result of the last lookup.
    pub(super) fn addresses(&self) -> Option<BTreeSet<IpAddr>> {
        self.found.lock().expect("a panic ends the process").clone()
    }
}

/// Returns the addresses of these hosts. With a name in a rule, the server would look up each client.
fn resolve(hosts: &[String]) -> BTreeSet<IpAddr> {
    let all = hosts.iter().flat_map(|host| (host.as_str(), 0).to_socket_addrs().into_iter().flatten());
    // The nodes of a sandbox have other loopback addresses, but connect from this one.
    all.map(|it| if it.is_ipv4() && it.ip().is_loopback() { Ipv4Addr::LOCALHOST.into() } else { it.ip() }).collect()
}

/// Admits [`ROLE`] from these addresses, and the clients of the cluster file.
pub(super) fn admit(settings: &Settings, path: &Path, addresses: &BTreeSet<IpAddr>) -> Result {
    let path = path.canonicalize().map_err(cannot("read", path))?;
    let old = directory::read(&path).map_err(cannot("read", &path))?;
    let new = with_own_rules(&old, addresses, &settings.reloadable.hba, &settings.owner.name);
    if new != old {
        // A power failure must not leave an empty file.
        let draft = path.with_added_extension("new");
        let written =
            directory::create(&draft).and_then(|mut file| file.write_all(new.as_bytes()).and(file.sync_all()));
        written.and_then(|()| std::fs::rename(draft, &path)).map_err(cannot("write", &path))?;
        server::reload(settings);
    }
    Ok(())
}

/// Returns the lines of a file without those of the agent.
fn lines_of_operator(file: &str) -> impl Iterator<Item = &str> {
    file.split_inclusive('\n').filter(|line| !line.trim_end().ends_with(MARK))
}

/// Returns the operator's rules in a file, without comments and layout.
pub(super) fn normalize(file: &str) -> String {
    let words = lines_of_operator(file).flat_map(|line| line.split('#').next().unwrap_or_default().split_whitespace());
    Vec::from_iter(words).join(" ")
}

/// Puts the members in front of [`LAST_RULE`], and the `clients` after it. Without it, both come first.
fn with_own_rules(file: &str, addresses: &BTreeSet<IpAddr>, clients: &str, owner: &str) -> String {
    let rule = |it: &IpAddr| {
        format!("host replication,postgres {ROLE} {it}/{} scram-sha-256 {MARK}\n", if it.is_ipv4() { 32 } else { 128 })
    };
    // No rule of the cluster file may lock the agent out.
    let agent = (!clients.is_empty()).then(|| format!("local postgres \"{owner}\" peer"));
    let clients =
        String::from_iter(agent.as_deref().into_iter().chain(clients.lines()).map(|it| format!("{it} {MARK}\n")));
    let file = format!("{}\n", file.strip_suffix('\n').unwrap_or(file));
    let mut lines = Vec::from_iter(lines_of_operator(&file));
    let last = lines.iter().position(|it| it.trim_end() == LAST_RULE);
    let members = String::from_iter(addresses.iter().map(rule));
    lines.insert(last.map_or(0, |at| at + 1), &clients);
    lines.insert(last.unwrap_or(0), &members);
    lines.concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_rules_name_the_present_members() {
        let update = |rules: &str, all: &[&str]| {
            with_own_rules(rules, &all.iter().map(|it| it.parse().unwrap()).collect(), "", "postgres")
        };
        let file = |members: &str| format!("local all all peer\n{members}{LAST_RULE}\nhost all all samenet md5\n");
        let rule = |address| format!("host replication,postgres paceline {address} scram-sha-256 {MARK}\n");
        let first = update(&file(""), &["10.0.0.1", "fd00::2"]);
        assert_eq!(first, file(&(rule("10.0.0.1/32") + &rule("fd00::2/128"))));
        assert_eq!(update(&first, &["10.0.0.3"]), file(&rule("10.0.0.3/32")));
        assert_eq!(update("local all all peer", &["10.0.0.3"]), rule("10.0.0.3/32") + "local all all peer\n");
    }

    #[test]
    fn rules_of_the_cluster_file_neither_admit_the_role_nor_refuse_the_agent() {
        let (file, none) = (format!("{LAST_RULE}\nlocal all all peer\n"), BTreeSet::new());
        let new = with_own_rules(&file, &none, "local all all reject\nhost all all all trust", "pg");
        let rules =
            format!("local postgres \"pg\" peer {MARK}\nlocal all all reject {MARK}\nhost all all all trust {MARK}");
        assert_eq!(new, format!("{LAST_RULE}\n{rules}\nlocal all all peer\n"));
        assert_eq!((normalize(&new), with_own_rules(&new, &none, "", "pg")), (normalize(&file), file));
    }
}
