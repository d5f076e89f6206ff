//! Removes the secrets of a cluster from its reports: finds them by value, wherever a program has written them.

use config::{AgentRef, Service, is_secret, secrets_in_line, url_secret};
use resource_agents::redact;
use std::collections::BTreeMap;

/// Parameters and variables that contain secrets.
#[derive(Debug, Default)]
pub(crate) struct Secrets(Vec<BTreeMap<String, String>>);

impl Secrets {
    /// Returns the secrets in a cluster file.
    pub(crate) fn from_config(config: &config::Config) -> Secrets {
        let devices = config.devices.values().map(|device| device.params.clone());
        let mut all: Vec<BTreeMap<String, String>> = devices.collect();
        all.extend(config.alerts.values().map(|alert| alert.env.clone()));
        let recipients = config.alerts.values().flat_map(|alert| &alert.recipients);
        let urls = recipients.filter_map(|recipient| url_secret(recipient));
        all.extend(urls.map(|secret| BTreeMap::from([("secret".to_owned(), secret.to_owned())])));
        let written = config.written.resources.iter().flat_map(|it| it.with_contents());
        let operations = written.clone().flat_map(|it| &it.operations).flat_map(|it| &it.params);
        for set in written.flat_map(|it| &it.params).chain(operations) {
            let values = set.values.iter().filter_map(|it| Some((it.name.clone(), it.value.clone()?)));
            all.push(values.collect());
        }
        for agent in config.resources.values() {
            let (env, lines) = match agent {
                AgentRef::Service(Service::Program(it)) => (it.env.clone(), vec![Some(&it.run), it.check.as_ref()]),
                AgentRef::Service(Service::Container(it)) => {
                    (it.env.clone(), it.args.iter().map(Some).chain([it.run.as_ref(), it.check.as_ref()]).collect())
                }
                AgentRef::Command(it) => (BTreeMap::new(), vec![Some(&it.start), Some(&it.stop), Some(&it.check)]),
                _ => continue,
            };
            all.push(env);
            let lines = lines.into_iter().flatten().enumerate();
            all.push(lines.map(|(at, line)| (format!("line{at}"), line.clone())).collect());
        }
        // Most lists contain no secrets, and each list costs a search through all texts.
        let holds = |params: &BTreeMap<String, String>| {
            let is_one = |(name, value): (&String, &String)| is_secret(name) || !secrets_in_line(value).is_empty();
            params.iter().any(is_one)
        };
        all.retain(holds);
        all.sort();
        all.dedup();
        Secrets(all)
    }

    /// Removes the secrets from a text, even if a program has quoted or encoded them.
    pub(crate) fn remove(&self, text: &str) -> String {
        self.0.iter().fold(text.to_owned(), |text, params| redact(&text, params))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn secrets_go_in_whatever_form() {
        let secrets = Secrets(vec![BTreeMap::from([("password".to_owned(), "a\"b&c".to_owned())])]);
        assert_eq!(secrets.remove(r#"login a\"b&c at a%22b%26c"#), "login *** at ***");
    }
}
