//! Command line with which podman or docker starts a container.

use config::{Container, Mount, ResourceId};
use std::ops::RangeInclusive;

/// Command of a container that has none of its own. The shell collects the processes that agents leave behind, and
/// ends with the first signal.
const IDLE_COMMAND: &str = "trap 'exit 0' TERM INT; while :; do sleep 86400 & wait $!; done";

/// Returns the arguments of the engine for the container `name`. `host_options` are those that depend on this host: its
/// network, and the files with variables and secrets. The options of the cluster file follow them, and so replace them.
#[must_use]
pub fn run_arguments(
    resource: &ResourceId,
    name: &str,
    container: &Container,
    logs_to_journal: bool,
    host_options: Vec<String>,
) -> Vec<String> {
    let mut args = Vec::from(["run", "--detach", "--pull=never", "--restart=no", "--name", name].map(str::to_owned));
    args.extend(logs_to_journal.then(|| "--log-driver=journald".to_owned()));
    args.extend(container.published_ports().map(|port| format!("--publish={port}")));
    let is_plain = |mount: Mount<'_>| mount.source.is_some() && mount.secret().is_none();
    args.extend(container.mounts.iter().filter(|it| is_plain(Mount::parse(it))).map(|it| format!("--volume={it}")));
    args.extend(scratch_volumes(name, container).map(|(volume, path)| format!("--volume={volume}:{path}")));
    args.extend(host_options);
    args.extend([format!("--env=PACELINE_RESOURCE={resource}"), "--env=PACELINE_NODE".to_owned()]);
    args.extend(container.options.iter().chain([&container.image]).chain(&container.args).cloned());
    let is_idle = container.agent.is_some() && container.args.is_empty();
    if let Some(run) = container.run.as_deref().or(is_idle.then_some(IDLE_COMMAND)) {
        args.extend(["/bin/sh", "-c", run].map(str::to_owned));
    }
    args
}

/// Returns the name and the path of each volume whose data is disposable. They have names, so that no other volume is
/// deleted with them: an anonymous one may have the only copy of something.
pub fn scratch_volumes<'c>(name: &'c str, container: &'c Container) -> impl Iterator<Item = (String, &'c str)> {
    let anonymous = container.mounts.iter().map(|it| Mount::parse(it)).filter(|it| it.source.is_none());
    anonymous.zip(1..).map(move |(mount, number)| (format!("{name}.scratch-{number}"), mount.target))
}

/// Returns the UDP ports of the host that a container publishes.
#[must_use]
pub fn udp_ports(container: &Container) -> Vec<RangeInclusive<u16>> {
    let of_host = |published: String| {
        let ports = published.strip_suffix("/udp")?.rsplit(':').nth(1)?;
        let (first, last) = ports.split_once('-').unwrap_or((ports, ports));
        Some(first.parse().ok()?..=last.parse().ok()?)
    };
    container.published_ports().filter_map(of_host).collect()
}

#[cfg(test)]
mod tests {
    use config::Container;

    #[test]
    fn only_fixed_udp_ports_of_the_host_count() {
        let ports = ["80:80", "1514:514/udp", "[fd00::1]:53:53/udp", "7000-7009:7000-7009/udp", "69/udp"];
        let container = Container { ports: ports.map(str::to_owned).into(), ..Container::default() };
        assert_eq!(super::udp_ports(&container), [1514..=1514, 53..=53, 7000..=7009]);
    }

    #[test]
    fn options_precede_the_image_and_a_secret_is_no_volume() {
        let container = Container {
            image: "shop:3".to_owned(),
            run: Some("serve --all".to_owned()),
            ports: vec!["8080:80".to_owned()],
            mounts: ["/srv/shop:/data", "/cache", "${secret:key}:/key"].map(str::to_owned).into(),
            options: vec!["--network=host".to_owned()],
            ..Container::default()
        };
        let args = super::run_arguments(&"web".parse().unwrap(), "c", &container, false, vec!["--network=a".into()]);
        let expected = "run|--detach|--pull=never|--restart=no|--name|c|--publish=8080:80|--volume=/srv/shop:/data|\
                        --volume=c.scratch-1:/cache|--network=a|--env=PACELINE_RESOURCE=web|--env=PACELINE_NODE|\
                        --network=host|shop:3|/bin/sh|-c|serve --all";
        assert_eq!(args.join("|"), expected);
    }
}
