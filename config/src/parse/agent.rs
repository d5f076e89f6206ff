//! Parser of the agent of a resource: `agent`, the lines `start`, `stop` and `check`, `run`, or `image`.

use super::fields::Fields;
use super::replicas;
use super::value::Located;
use crate::agent::{AgentRef, CommandLines, Program, Service, ServiceAddress};
use crate::built_in::{BUILT_IN, BuiltIn, OWN_PROVIDER};
use crate::nearest::nearest_name;
use crate::option::{GROUP, SET, TEMPLATE};
use crate::report::Report;
use crate::score::Score;
use crate::{CheckUrl, REPLICA};
use std::cmp::Reverse;
use std::net::{IpAddr, Ipv4Addr};

/// Options with the command lines of a resource that has no agent.
const COMMAND_LINES: [&str; 3] = ["start", "stop", "check"];

/// Options that are valid only together with one of the options listed for them.
const DEPENDENT_OPTIONS: [(&str, &[&str]); 19] = [
    ("user", &["run"]),
    ("env", &["run", "image"]),
    ("ports", &["image"]),
    ("args", &["image"]),
    ("env-files", &["image"]),
    ("aliases", &["image"]),
    ("mounts", &["image"]),
    ("shared-mounts", &["image"]),
    ("disposable-mounts", &["image"]),
    ("engine", &["image"]),
    ("engine-options", &["image"]),
    ("accept-secrets-on-disk", &["image"]),
    ("address", &["image"]),
    ("replicas", &["image"]),
    ("replicas-per-node", &["replicas"]),
    ("promoted-max", &["replicas"]),
    ("max-unavailable", &["replicas"]),
    ("on-roll-out-failure", &["replicas"]),
    ("spread", &["replicas"]),
];

/// Returns the agent of a resource, or a placeholder after an error, so that the checks can continue. The resource's
/// own definition takes precedence over its template.
pub(super) fn read(id: &str, fields: &Fields<'_>, file: &Fields<'_>, report: &mut Report<'_>) -> AgentRef {
    check_exclusive(fields, report);
    check_dependent(fields, report);
    check_url(fields, report);
    if fields.has("image") {
        return AgentRef::Service(Service::Container(Box::new(super::container::read(fields, report))));
    }
    if fields.has("run") {
        return AgentRef::Service(Service::Program(read_program(fields)));
    }
    let lines: Vec<&str> = COMMAND_LINES.into_iter().filter(|line| fields.has(line)).collect();
    let template = find_template(fields, file, report);
    // Each agent can have a `check`.
    let action = lines.first().filter(|line| **line != "check");
    let inherited = template.as_ref().filter(|_| action.is_none() && !fields.has("agent"));
    let text = fields.text("agent").or_else(|| inherited?.text("agent"));
    let agent = match &text {
        Some(text) if text.value == "address" => {
            let mut params = read_params(fields, report);
            params.extend(template.iter().flat_map(|it| read_params(it, report)));
            for (name, table) in file.named_tables("groups") {
                let group = Fields::read(&GROUP, name.value, name.span.clone(), table, report);
                if group.texts("members").iter().any(|member| member.value == id) {
                    // The others are for other members.
                    let its = read_params(&group, report).into_iter();
                    params.extend(its.filter(|(name, _)| ADDRESS_PARAMETERS.contains(&name.value)));
                }
            }
            AgentRef::Service(Service::Address(read_address(fields, &params, report)))
        }
        Some(text) if text.value != "command" => parse_agent(text, report),
        // An invalid `agent` and an unknown template are reported elsewhere.
        None if fields.has("agent") || action.is_none() && fields.has("template") && template.is_none() => {
            return AgentRef::default();
        }
        _ => {
            report_missing_lines(fields, text.is_some(), &lines, report);
            let line = |name: &str| fields.string(name).unwrap_or_default();
            return AgentRef::Command(CommandLines { start: line("start"), stop: line("stop"), check: line("check") });
        }
    };
    if let Some(line) = action {
        let kind = match &agent {
            AgentRef::Ocf { .. } => "an OCF agent",
            AgentRef::Service(Service::Address(_)) => "an address",
            AgentRef::Service(_) => "a systemd unit",
            // An invalid agent was reported already.
            _ => return agent,
        };
        let message = format!("{} has both {kind} and a `{line}` line", fields.subject);
        let hint = format!("remove one of the two: {kind} needs no `start` or `stop`");
        report.error(fields.span_of(line), message, Some(hint));
    }
    agent
}

/// Returns the agent of a template, if it has one. The parameters of an address are read with each resource.
pub(super) fn read_template(fields: &Fields<'_>, report: &mut Report<'_>) -> Option<AgentRef> {
    let text = fields.text("agent")?;
    (!matches!(text.value, "address" | "command")).then(|| parse_agent(&text, report))
}

fn find_template<'a>(fields: &Fields<'_>, file: &Fields<'a>, report: &mut Report<'_>) -> Option<Fields<'a>> {
    let named = fields.text("template")?;
    let (name, table) = file.named_tables("templates").iter().find(|(name, _)| name.value == named.value)?;
    Some(Fields::read(&TEMPLATE, name.value, name.span.clone(), table, report))
}

/// Returns the parameters that a resource, template or group gives to an address. The most important ones come first.
/// Sets can contain others.
fn read_params<'a>(fields: &Fields<'a>, report: &mut Report<'_>) -> Vec<(Located<&'a str>, Located<String>)> {
    let mut sets = vec![(Score::ZERO, fields.pairs("params").to_vec())];
    for table in fields.tables("sets") {
        let subject = format!("a set of {}", fields.subject);
        let set = Fields::read_as(&SET, subject, table.span.clone(), table.value, report);
        if set.given_choice("of") != Some("params") {
            continue;
        }
        let values = set.pairs("values").iter().filter(|(name, _)| ADDRESS_PARAMETERS.contains(&name.value));
        let values: Vec<_> = values.cloned().collect();
        if set.has("rule") && !values.is_empty() {
            report.error(set.span_of("rule"), "an address cannot depend on a rule".to_owned(), None);
        }
        sets.push((set.score("score"), values));
    }
    sets.sort_by_key(|(score, _)| Reverse(*score));
    sets.into_iter().flat_map(|(_, values)| values).collect()
}

/// Reports options that cannot be combined with `run` or `image`.
fn check_exclusive(fields: &Fields<'_>, report: &mut Report<'_>) {
    let Some(way) = ["image", "run"].into_iter().find(|way| fields.has(way)) else { return };
    let has_content = way == "image" && fields.text("agent").is_some_and(|agent| agent.value.starts_with("ocf:"));
    let others = if has_content { &["start", "stop"][..] } else { &["agent", "start", "stop", "params"] };
    for &other in others.iter().filter(|other| fields.has(other)) {
        let message = format!("{} has both `{way}` and `{other}`", fields.subject);
        let hint = match other {
            "params" => format!("`{way}` has no parameters; set environment variables with `env`"),
            _ => format!("remove one of the two: `{way}` is enough to start, stop and monitor the service"),
        };
        report.error(fields.span_of(other), message, Some(hint));
    }
}

fn check_dependent(fields: &Fields<'_>, report: &mut Report<'_>) {
    for (option, ways) in DEPENDENT_OPTIONS.into_iter().filter(|(option, _)| fields.has(option)) {
        if option == "user" && fields.has("image") {
            let message = format!("{} has `user`, which has no effect with `image`", fields.subject);
            let hint = "write engine-options = [\"--user=...\"]".to_owned();
            report.error(fields.span_of(option), message, Some(hint));
        } else if !(ways.iter().any(|way| fields.has(way)) || option == "replicas" && replicas::is_supported(fields)) {
            let ways = ways.iter().map(|way| format!("`{way}`")).collect::<Vec<_>>().join(" or ");
            let message = format!("{} has `{option}`, which requires {ways}", fields.subject);
            let kinds = BUILT_IN.iter().filter(|kind| kind.shape.has_replicas());
            let kinds = String::from_iter(kinds.map(|kind| format!(" and `{}`", kind.name)));
            let hint = format!("other services than containers{kinds} need a [clones.NAME] with resource = \"...\"");
            let is_about_instances = option == "replicas" || ways == "`replicas`";
            report.error(fields.span_of(option), message, is_about_instances.then_some(hint));
        }
    }
}

/// Reports a URL in `check` that cannot work. With commands, only the check shows on which node the service runs.
fn check_url(fields: &Fields<'_>, report: &mut Report<'_>) {
    let why = match fields.text("check").and_then(|it| CheckUrl::parse(&it.value.replace(REPLICA, "1"))) {
        Some(Err(why)) => why,
        Some(Ok(url)) if fields.has("start") && !url.is_local() => "every node would find the service at this host",
        _ => return,
    };
    let hint = "write for example \"http://localhost:8080/health\" or \"tcp://localhost:5432\", or a command line";
    report.error(fields.span_of("check"), format!("cannot use the URL in `check`: {why}"), Some(hint.to_owned()));
}

fn read_program(fields: &Fields<'_>) -> Program {
    Program {
        run: fields.string("run").unwrap_or_default(),
        user: fields.string("user"),
        env: super::to_map(fields.pairs("env")),
        check: fields.string("check"),
    }
}

/// Parameters of an address, named as in `IPaddr2`.
const ADDRESS_PARAMETERS: [&str; 3] = ["ip", "cidr_netmask", "nic"];

/// Reads the address of the resource `fields` from its parameters. The first value of a name counts.
pub(super) fn read_address(
    fields: &Fields<'_>,
    params: &[(Located<&str>, Located<String>)],
    report: &mut Report<'_>,
) -> ServiceAddress {
    for (name, _) in params.iter().filter(|(name, _)| !ADDRESS_PARAMETERS.contains(&name.value)) {
        let message = format!("an address has no parameter `{}`", name.value);
        let near = nearest_name(name.value, ADDRESS_PARAMETERS).map(|near| format!("did you mean `{near}`? "));
        let hint = format!("{}valid parameters are ip, cidr_netmask and nic", near.unwrap_or_default());
        report.error(name.span.clone(), message, Some(hint));
    }
    let given = |name: &str| params.iter().find(|(known, _)| known.value == name).map(|(_, value)| value);
    let interface = given("nic").map(|name| name.value.clone());
    let nowhere = ServiceAddress { ip: IpAddr::V4(Ipv4Addr::UNSPECIFIED), prefix: None, interface };
    let Some(written) = given("ip") else {
        let hint = "write params = { ip = \"10.0.0.50\" }".to_owned();
        report.missing(fields.span.clone(), format!("{} has no `ip`", fields.subject), Some(hint));
        return nowhere;
    };
    let (ip, behind) =
        written.value.split_once('/').map_or((written.value.as_str(), None), |(ip, prefix)| (ip, Some(prefix)));
    let Ok(ip) = ip.parse::<IpAddr>() else {
        let hint = "write it as \"10.0.0.50\", \"10.0.0.50/24\" or \"2001:db8::50\"".to_owned();
        report.error(written.span.clone(), format!("{:?} is not an IP address", written.value), Some(hint));
        return nowhere;
    };
    let most = if ip.is_ipv4() { 32 } else { 128 };
    let mask = given("cidr_netmask");
    if let (Some(mask), Some(_)) = (mask, behind) {
        report.error(mask.span.clone(), "the prefix length is set twice, here and in `ip`".to_owned(), None);
    }
    let (text, span) = match (behind, mask) {
        (Some(behind), _) => (Some(behind), written.span.clone()),
        (None, Some(mask)) => (Some(mask.value.as_str()), mask.span.clone()),
        (None, None) => (None, written.span.clone()),
    };
    let prefix = text.and_then(|text| text.parse::<u8>().ok()).filter(|prefix| *prefix <= most);
    if text.is_some() && prefix.is_none() {
        let message = format!("{:?} is not a valid prefix length", text.unwrap_or_default());
        report.error(span, message, Some(format!("write a number from 0 to {most}")));
    }
    ServiceAddress { ip, prefix, ..nowhere }
}

fn report_missing_lines(fields: &Fields<'_>, has_agent: bool, written: &[&str], report: &mut Report<'_>) {
    if !has_agent && written.is_empty() {
        let message = format!("{} has neither an `agent` nor command lines", fields.subject);
        let hint = "write agent = \"ocf:PROVIDER:TYPE\" or \"systemd:UNIT\", run = \"...\", image = \"...\", or the \
                    three lines start, stop and check";
        return report.missing(fields.span.clone(), message, Some(hint.to_owned()));
    }
    for line in COMMAND_LINES.into_iter().filter(|line| !written.contains(line)) {
        let message = format!("{} has no `{line}` line", fields.subject);
        let hint = "a command resource needs all of start, stop and check".to_owned();
        report.missing(fields.span.clone(), message, Some(hint));
    }
}

fn is_plain(part: &str) -> bool {
    part.starts_with(|c: char| c.is_ascii_alphanumeric())
        && part.len() <= 128
        && part.chars().all(|c| c.is_ascii_alphanumeric() || matches!(c, '_' | '-' | '.' | '@' | '\\'))
}

/// Returns the agent with this name, or a placeholder after an error. Agents that only the scheduler supports are
/// reported as unsupported.
pub(super) fn parse_agent(text: &Located<&str>, report: &mut Report<'_>) -> AgentRef {
    let parts: Vec<&str> = text.value.splitn(4, ':').collect();
    let (message, hint) = match parts.as_slice() {
        [name] if BuiltIn::named(name).is_some() => return AgentRef::new("ocf", Some(OWN_PROVIDER), name),
        ["ocf", "pacemaker", "remote"] => (
            "a remote node needs no connection resource".to_owned(),
            "add [nodes.NAME] with role = \"remote\"".to_owned(),
        ),
        ["ocf", provider, kind] if is_plain(provider) && is_plain(kind) => {
            return AgentRef::new("ocf", Some(provider), kind);
        }
        ["systemd", name @ ..] if is_unit(&name.join(":")) => return AgentRef::unit(&name.join(":")),
        _ => agent_error(text.value, &parts),
    };
    report.error(text.span.clone(), message, Some(hint));
    AgentRef::default()
}

/// Returns `true` if systemd accepts the name of a unit. A template without an instance (`x@.service`) cannot be
/// started.
fn is_unit(name: &str) -> bool {
    let AgentRef::Service(Service::Unit(full)) = AgentRef::unit(name) else { return false };
    let Some((stem, _)) = full.rsplit_once('.') else { return false };
    let legal = |c: char| c.is_ascii_alphanumeric() || matches!(c, ':' | '-' | '_' | '.' | '\\' | '@');
    // `-.mount` is the root directory.
    let good = !stem.is_empty() && !stem.starts_with(['.', '@']) && !stem.ends_with('@') && stem.chars().all(legal);
    good && full.len() < 256
}

fn agent_error(text: &str, parts: &[&str]) -> (String, String) {
    let class = parts[0];
    match class {
        _ if matches!(class, "stonith" | "fence") || class.starts_with("fence_") => {
            let hint = "write [fencing.NAME] with agent and nodes".to_owned();
            (format!("{text:?} is a fence agent, not a resource agent"), hint)
        }
        "lsb" | "service" if parts.len() == 2 => {
            (format!("{text:?} is an init script, which is not supported"), format!("write \"systemd:{}\"", parts[1]))
        }
        "ocf" if parts.len() == 2 => {
            let hint = format!("write \"ocf:heartbeat:{}\"", parts[1]);
            (format!("{text:?} has no provider"), hint)
        }
        "ocf" => (format!("{text:?} is not an agent"), "write \"ocf:PROVIDER:TYPE\"".to_owned()),
        "systemd" if text.ends_with('@') || text.contains("@.") => {
            let hint = "add the instance after the @, as for systemctl".to_owned();
            (format!("{text:?} is a template unit: only its instances can be started"), hint)
        }
        "systemd" => (format!("{text:?} is not a valid unit name"), "write \"systemd:nginx\"".to_owned()),
        _ => {
            let near = nearest_name(
                class,
                ["ocf", "command", "systemd", "address"].into_iter().chain(BUILT_IN.iter().map(|it| it.name)),
            )
            .map(|word| format!("did you mean \"{word}\"? "));
            let hint = "write \"ocf:PROVIDER:TYPE\", \"systemd:UNIT\", \"address\" or \"command\"";
            (format!("{text:?} is not an agent"), format!("{}{hint}", near.unwrap_or_default()))
        }
    }
}
