//! Values of `params` and `env` that only admins get. No list of names finds every password, so each value is private
//! unless its name and its form show that it is harmless.

use crate::secret::{is_secret, secrets_in_line, url_secret};
use crate::written::Resource;
use crate::{AgentRef, Config, SecretSource, Service};
use std::collections::BTreeSet;

/// Endings of the names of harmless parameters, with the characters that their values have besides digits.
type Harmless = (&'static str, fn(char) -> bool);

const HARMLESS: [Harmless; 3] = [
    ("port timeout interval delay wait size count netmask prefix retries uid gid", |it| "smhd.".contains(it)),
    ("ip addr address host hostname nic interface fstype user username login vgname lvname", is_in_word),
    ("dir directory device devices file config binary pid path", |it| is_in_word(it) || "/,".contains(it)),
];

/// Parts of names that are never harmless.
const PASSWORD_PARTS: [&str; 6] = ["pass", "pwd", "key", "auth", "hook", "salt"];

const SWITCHES: [&str; 9] = ["", "true", "false", "yes", "no", "on", "off", "0", "1"];

fn is_in_word(letter: char) -> bool {
    letter.is_ascii_alphabetic() || "._-".contains(letter)
}

/// Returns `true` if only admins may see this value of a parameter or variable.
#[must_use]
pub fn is_private(name: &str, value: &str) -> bool {
    let lower = name.to_ascii_lowercase();
    let has_form = |(ends, is_allowed): &Harmless| {
        ends.split(' ').any(|it| lower.ends_with(it)) && value.chars().all(|it| it.is_ascii_digit() || is_allowed(it))
    };
    let is_address =
        value.split('/').next().is_some_and(|it| it.parse::<std::net::IpAddr>().is_ok()) && value.len() < 50;
    let is_known = (is_address || HARMLESS.iter().any(has_form)) && !PASSWORD_PARTS.iter().any(|it| lower.contains(it));
    let is_harmless = is_known || SWITCHES.iter().any(|it| value.eq_ignore_ascii_case(it));
    !SecretSource::is_reference(value) && (is_secret(name) || !is_harmless)
}

/// Returns the private value of an argument that sets a variable, as those of `--env` and `-e` of a container engine
/// do.
#[must_use]
pub fn private_assignment(argument: &str) -> Option<&str> {
    let option = ["--env=", "--env ", "-e=", "-e ", "-e"].iter().find_map(|it| argument.strip_prefix(it));
    let (name, value) = option.unwrap_or(argument).split_once('=')?;
    let is_in_name = |it: char| it.is_ascii_uppercase() || it == '_' || it.is_ascii_digit();
    let is_name = name.chars().all(|it| is_in_name(it) || option.is_some() && it.is_ascii_lowercase());
    Some(value).filter(|_| is_name && !name.is_empty() && is_private(name, value))
}

impl Config {
    /// Returns the private values and the passwords of the file, to mask them in messages and logs. Names of nodes and
    /// resources are no secret, even if a parameter has one as its value.
    #[must_use]
    pub fn private_values(&self) -> BTreeSet<&str> {
        let parts = Vec::from_iter(self.written.resources.iter().flat_map(Resource::with_contents));
        let sets = parts.iter().flat_map(|it| it.params.iter().chain(it.operations.iter().flat_map(|it| &it.params)));
        let params = sets.flat_map(|set| &set.values).filter_map(|it| Some((&it.name, it.value.as_ref()?)));
        let tables = (self.resources.values().filter_map(AgentRef::env))
            .chain(self.devices.values().map(|it| &it.params))
            .chain(self.alerts.values().map(|it| &it.env))
            .chain(self.jobs.values().map(|it| &it.env));
        let pairs = params.chain(tables.flatten()).filter(|(name, value)| is_private(name, value));
        let mut all = BTreeSet::from_iter(pairs.map(|(_, value)| value.as_str()));
        let lines = self.resources.values().flat_map(command_lines).chain(self.jobs.values().map(|it| &it.run));
        let lines = lines.chain(parts.iter().flat_map(|it| &it.check));
        all.extend(lines.clone().filter_map(|it| private_assignment(it)));
        all.extend(Vec::from_iter(all.iter().copied().chain(lines.map(String::as_str)).flat_map(secrets_in_line)));
        all.extend(self.alerts.values().flat_map(|it| &it.recipients).filter_map(|it| url_secret(it)));
        for name in parts.iter().map(|it| it.id.as_str()).chain(self.nodes.keys().map(|it| it.as_str())) {
            all.remove(name);
        }
        all
    }
}

fn command_lines(agent: &AgentRef) -> Vec<&String> {
    match agent {
        AgentRef::Service(Service::Program(it)) => it.check.iter().chain([&it.run]).collect(),
        AgentRef::Service(Service::Container(it)) => {
            it.args.iter().chain(&it.options).chain(&it.run).chain(&it.check).collect()
        }
        AgentRef::Command(it) => vec![&it.start, &it.stop, &it.check],
        _ => Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::is_private;

    #[test]
    fn a_variable_in_the_options_of_an_engine_is_private() {
        let file = "[resources.box]\nengine-options = ['-e', 'LICENSE=k1', '--env=db_pw=k2', '--network=none', '-e', 'PORT=80']";
        assert_eq!(crate::mask_secrets(file), file.replace("k1", "***").replace("k2", "***"));
    }

    #[test]
    fn a_value_is_private_unless_its_name_and_its_form_are_harmless() {
        for (name, value) in
            [("DB_HOST", "db.example.test"), ("port", "5432"), ("datadir", "/srv/db"), ("ip", "fd00::1/64")]
        {
            assert!(!is_private(name, value), "{name}");
        }
        let private = [("db_pwd", "x1"), ("license", "abc"), ("pin", "1234"), ("port", "Leak-1"), ("user", "me:pw")];
        for (name, value) in private.into_iter().chain([("passport", "12"), ("WEBHOOK_PATH", "/T1/B2"), ("token", "1")])
        {
            assert!(is_private(name, value), "{name}");
        }
    }
}
