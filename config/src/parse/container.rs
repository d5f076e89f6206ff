//! Parser of a container, and the network that the containers of a group share.

use super::agent::{parse_agent, read_address};
use super::fields::Fields;
use super::value::Located;
use crate::agent::{AgentRef, Container, Engine, Service};
use crate::mount::{Mount, is_within};
use crate::position::Positions;
use crate::report::Report;
use crate::secret_source::SecretSource;
use crate::written::{Resource, ResourceKind};

/// Options of `podman run` and `docker run` that the cluster sets itself, with the reason.
const ENGINE_OPTIONS: [(&str, &str); 6] = [
    ("--restart", "the engine would restart the container, even on nodes where the cluster stopped it"),
    ("--name", "the cluster sets the name of the container"),
    ("--rm", "the cluster reads the exit code of the container before removing it"),
    ("--replace", "the cluster removes old containers"),
    ("--pull", "the start would wait for a registry; `paceline apply` pulls missing images"),
    ("--health-on-failure", "the cluster recovers a container that is not healthy"),
];

/// Reads a resource that has `image`.
pub(super) fn read(fields: &Fields<'_>, report: &mut Report<'_>) -> Container {
    for option in fields.texts("engine-options") {
        let name = option.value.split(['=', ' ']).next().unwrap_or_default();
        if let Some((name, why)) = ENGINE_OPTIONS.iter().find(|(own, _)| *own == name) {
            let refuse = if *name == "--health-on-failure" { Report::reject_new } else { Report::error };
            refuse(report, option.span.clone(), format!("`{name}` cannot be used here: {why}"), None);
        }
    }
    for (name, value) in fields.pairs("env") {
        let is_kept = fields.choice("engine") == "docker" && !fields.bool("accept-secrets-on-disk");
        let has_secret = !SecretSource::find_all(&value.value).is_empty();
        if is_kept && has_secret && !crate::is_secret_file(name.value, &value.value) {
            let (name, span) = (name.value, name.span.clone());
            let message = format!(
                "Docker keeps the secret in `{name}` of {} on its disk, also after its deletion",
                fields.subject
            );
            let hint =
                format!("use podman, or `{name}_FILE` if the image reads that; or set accept-secrets-on-disk = true");
            report.reject_new(span, message, Some(hint));
        }
    }
    check_texts(fields, report);
    let address = fields.text("address").map(|text| {
        let ip = (Located::new("ip", text.span.clone()), Located::new(text.value.to_owned(), text.span));
        read_address(fields, &[ip], report)
    });
    let agent = fields.text("agent").filter(|text| text.value.starts_with("ocf:"));
    let agent = agent.and_then(|text| match parse_agent(&text, report) {
        AgentRef::Ocf { provider, kind } => Some((provider, kind)),
        _ => None,
    });
    Container {
        address,
        agent,
        is_replicated: fields.has("replicas"),
        engine: if fields.choice("engine") == "docker" { Engine::Docker } else { Engine::Podman },
        image: fields.string("image").unwrap_or_default(),
        run: fields.string("run"),
        args: texts(fields, "args"),
        env_files: texts(fields, "env-files"),
        network: None,
        volumes: Vec::new(),
        aliases: texts(fields, "aliases"),
        ports: texts(fields, "ports"),
        mounts: texts(fields, "mounts"),
        env: super::to_map(fields.pairs("env")),
        check: fields.string("check"),
        options: texts(fields, "engine-options"),
    }
}

fn texts(fields: &Fields<'_>, name: &str) -> Vec<String> {
    fields.texts(name).iter().map(|text| text.value.to_owned()).collect()
}

/// Reports arguments and paths that cannot work.
fn check_texts(fields: &Fields<'_>, report: &mut Report<'_>) {
    if fields.has("args") && fields.has("run") {
        let message = format!("{} has both `run` and `args`", fields.subject);
        let hint = "remove one of the two: `run` is short for args = [\"/bin/sh\", \"-c\", \"...\"]";
        report.error(fields.span_of("args"), message, Some(hint.to_owned()));
    }
    let mounts = fields.texts("mounts").iter().filter(|it| Mount::parse(it.value).secret().is_none());
    for text in ["args", "engine-options"].into_iter().flat_map(|it| fields.texts(it)).chain(mounts) {
        if !SecretSource::find_all(text.value).is_empty() {
            let hint = "put it into `env`, or mount it as a file: \"${secret:NAME}:/run/secrets/NAME\"";
            report.reject_new(text.span.clone(), "a secret cannot be used here".to_owned(), Some(hint.to_owned()));
        }
    }
    for path in fields.texts("env-files").iter().filter(|it| !it.value.starts_with('/')) {
        report.error(path.span.clone(), "the path of a file in `env-files` must begin with /".to_owned(), None);
    }
}

/// Records the mounts with data that is neither shared nor disposable, for the check that it moves with the container.
pub(super) fn record_data(id: &str, fields: &Fields<'_>, spots: &mut Positions, report: &mut Report<'_>) {
    let mut mounts = Vec::from_iter(fields.texts("mounts").iter().map(|it| (Mount::parse(it.value), &it.span)));
    let options = fields.texts("engine-options");
    for (at, mount) in Mount::in_options(&Vec::from_iter(options.iter().map(|it| it.value))) {
        if mount.source.is_none() && !mount.is_in_memory() {
            let hint = format!("add {:?} to `mounts` and to `disposable-mounts` instead", mount.target);
            report.reject_new(
                options[at].span.clone(),
                "each start would leave a volume behind".to_owned(),
                Some(hint),
            );
        } else if !mount.is_in_memory() {
            mounts.push((mount, &options[at].span));
        }
    }
    let marks = || fields.texts("shared-mounts").iter().chain(fields.texts("disposable-mounts"));
    let covers = |mark: &Located<&str>, mount: &Mount<'_>| is_within(mount.source.unwrap_or(mount.target), mark.value);
    for mark in marks().filter(|mark| !mounts.iter().any(|(mount, _)| covers(mark, mount))) {
        let hint = "name the part before the colon of an entry in `mounts`, or a directory above it".to_owned();
        report.error(mark.span.clone(), format!("`{id}` mounts nothing from {:?}", mark.value), Some(hint));
    }
    for volume in fields.texts("shared-mounts").iter().filter(|it| !it.value.starts_with('/')) {
        let message = format!("{:?} cannot be shared: each node creates its own volume", volume.value);
        report.error(volume.span.clone(), message, Some("mount a directory on the shared storage".to_owned()));
    }
    let is_disposable = |mount: &Mount<'_>| fields.texts("disposable-mounts").iter().any(|mark| covers(mark, mount));
    for (mount, span) in mounts.iter().filter(|(it, _)| it.has_data() && !is_disposable(it)) {
        match mount.source {
            Some(_) if marks().any(|mark| covers(mark, mount)) => {}
            Some(source) => spots.data.push((id.to_owned(), source.to_owned(), (*span).clone())),
            None => {
                let hint = format!("write \"DIRECTORY:{0}\", or disposable-mounts = [\"{0}\"]", mount.target);
                report.reject_new(
                    (*span).clone(),
                    format!("{} would be empty at each start", mount.target),
                    Some(hint),
                );
            }
        }
    }
}

/// Connects the containers of each group in this resource, except those that choose their own network.
pub(super) fn connect_groups(resource: &mut Resource) {
    let is_network = |it: &String| matches!(it.split(['=', ' ']).next(), Some("--network" | "--net" | "--pod"));
    let ResourceKind::Group(members) = &mut resource.kind else {
        return resource.parts_mut().into_iter().for_each(connect_groups);
    };
    let containers = Vec::from_iter(members.iter_mut().filter_map(|member| match &mut member.kind {
        ResourceKind::Primitive(Some(AgentRef::Service(Service::Container(it)))) => {
            (!it.options.iter().any(is_network)).then_some((&member.id, it))
        }
        _ => None,
    }));
    if containers.len() > 1 {
        for (name, container) in containers {
            container.network = Some(resource.id.clone());
            container.aliases.push(name.clone());
        }
    }
}
