//! The cluster of which this host is a node. A sandbox or a test must not start one of its services a second time.

use crate::find::{DEFAULT_SOCKET, LOCAL_FILE, SOCKET_VARIABLE};
use crate::sandbox::{Layout, path_variable};
use crate::{Client, Failure, NOT_RUNNING};
use config::{AgentRef, Config, ResourceId, Service};
use std::path::Path;

/// Cluster of this host.
#[derive(Debug)]
pub enum OwnCluster {
    /// This host is no node.
    None,
    /// This host is a node, but its daemon is stopped, does not serve this user, or is that of a remote node.
    Unknown,
    /// This host is a node of the cluster with this active configuration.
    Known(Box<Config>),
}

impl OwnCluster {
    /// Finds the cluster of this host. A sandbox is none.
    #[must_use]
    pub fn find() -> OwnCluster {
        let chosen = path_variable(SOCKET_VARIABLE).filter(|it| Layout::of_socket(it).is_none());
        let socket = chosen.as_deref().unwrap_or(Path::new(DEFAULT_SOCKET));
        // Only root may look into the directory of a node.
        if chosen.is_none() && !socket.exists() && Path::new(LOCAL_FILE).try_exists().is_ok_and(|exists| !exists) {
            return OwnCluster::None;
        }
        Client::connect(socket, NOT_RUNNING).map_or(OwnCluster::Unknown, OwnCluster::of_daemon)
    }

    /// Returns the cluster of a connected daemon.
    #[must_use]
    pub fn of_daemon(mut client: Client) -> OwnCluster {
        let is_whole = |it: &Config| !it.resources.is_empty() || it.nodes.values().all(|node| !node.is_remote());
        client.request_config().ok().filter(is_whole).map_or(OwnCluster::Unknown, |it| OwnCluster::Known(Box::new(it)))
    }

    /// Returns `true` if a resource of another file may be a service of this cluster, even with other settings.
    fn may_have(&self, file: &Config, name: &ResourceId) -> bool {
        let OwnCluster::Known(own) = self else { return matches!(self, OwnCluster::Unknown) };
        let claims = file.claims(name);
        let is_same = |other: &ResourceId| {
            other == name
                || own.resources[other].is_like(&file.resources[name])
                || runs_alike(&own.resources[other], &file.resources[name])
                || own.claims(other).iter().any(|it| claims.iter().any(|claim| claim.object == it.object))
        };
        own.cluster.name == file.cluster.name || own.resources.keys().any(is_same)
    }
}

/// Returns `true` if two resources differ only in the directories of their command lines, or one has a unit whose name
/// begins a word of the other, as `redis` does in `/usr/bin/redis-server`.
fn runs_alike(one: &AgentRef, other: &AgentRef) -> bool {
    fn words(agent: &AgentRef) -> Vec<&str> {
        let line = match agent {
            AgentRef::Command(lines) => &lines.start,
            AgentRef::Service(Service::Program(it)) => &it.run,
            AgentRef::Service(Service::Unit(name)) | AgentRef::Ocf { kind: name, .. } => name,
            _ => "",
        };
        line.split_whitespace().filter_map(|word| word.rsplit('/').next()).collect()
    }
    let mentions = |unit: &AgentRef, user: &AgentRef| {
        let AgentRef::Service(Service::Unit(unit)) = unit else { return false };
        let stem = unit.split(['.', '@', '-']).next().unwrap_or(unit);
        words(user).iter().any(|word| word.starts_with(stem))
    };
    !words(one).is_empty() && words(one) == words(other) || mentions(one, other) || mentions(other, one)
}

impl Layout {
    /// Refuses a cluster file for this sandbox that may have a service of this host's cluster.
    pub fn expect_no_real_service(&self, text: &str) -> Result<(), Failure> {
        let cluster = OwnCluster::find();
        let parsed = (!matches!(cluster, OwnCluster::None)).then(|| config::parse_stored(text).config);
        let Some(file) = parsed.flatten() else { return Ok(()) };
        let is_example = |name: &ResourceId| file.parameter_values(name, "RUN") == [&*self.dir().to_string_lossy()];
        let real = file.resources.keys().find(|name| !is_example(name) && cluster.may_have(&file, name));
        real.map_or(Ok(()), |name| {
            let text = format!("a sandbox would really start {name}, which the cluster of this host may run already");
            Err(Failure::refused(text)
                .hint("to try a failure or a change without starting anything: paceline simulate"))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::OwnCluster;
    use config::{Config, ResourceId};

    fn file(name: &str, resource: &str) -> Config {
        let text = format!("cluster.name = '{name}'\nnodes.a.addresses = ['10.0.0.1']\n[resources.{name}]\n{resource}");
        config::parse_stored(&text).config.expect("a valid file")
    }

    #[test]
    fn a_service_is_known_under_another_spelling() {
        for (real, tried, is_same) in [
            ("agent = 'systemd:redis'", "run = '/usr/bin/redis-server /etc/redis/redis.conf'", true),
            ("run = '/usr/bin/python3 -m http.server 8001'", "run = 'python3 -m http.server 8001'", true),
            ("run = '/usr/bin/python3 -m http.server 8001'", "run = 'python3 -m http.server 8002'", false),
            ("agent = 'systemd:redis'", "run = 'sleep 100'", false),
        ] {
            let cluster = OwnCluster::Known(Box::new(file("real", real)));
            assert_eq!(cluster.may_have(&file("tried", tried), &ResourceId::new("tried").unwrap()), is_same, "{tried}");
        }
    }
}
