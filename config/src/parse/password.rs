//! Warns of passwords that are written into the cluster file, because its copies on the nodes are not encrypted.
//! Refuses references to secrets that nothing would replace.

use crate::report::Report;
use crate::secret::is_password;
use crate::{Config, SecretSource};
use toml::de::{DeTable, DeValue};

/// Tables whose values programs get, and which can refer to secrets.
const VALUE_TABLES: [&str; 3] = ["params", "env", "values"];

/// Reports each password below a table.
pub(super) fn report_written(table: &DeTable<'_>, report: &mut Report<'_>) {
    for (name, value) in table {
        let items = value.get_ref().as_array().map_or(std::slice::from_ref(value), |all| all);
        for inner in items.iter().filter_map(|it| it.get_ref().as_table()) {
            report_written(inner, report);
            for (key, value) in inner.iter().filter(|_| VALUE_TABLES.contains(&name.get_ref().as_ref())) {
                let text = match value.get_ref() {
                    DeValue::String(text) => text,
                    DeValue::Integer(number) => number.as_str(),
                    _ => continue,
                };
                if is_password(key.get_ref(), text) {
                    let message = format!("`{}` has a password, which each node stores unencrypted", key.get_ref());
                    let hint = "store it with `paceline secret set NAME`, and write \"${secret:NAME}\"";
                    report.warning(key.span(), message, Some(hint.to_owned()));
                }
            }
        }
    }
}

/// Reports each reference below the table at `path` that a program would get as it is written.
pub(super) fn report_references(path: &[&str], table: &DeTable<'_>, config: &Config, report: &mut Report<'_>) {
    for (name, value) in table {
        let is_params =
            name.get_ref() == "values" && table.get("of").and_then(|it| it.get_ref().as_str()) == Some("params");
        let path = [path, &[if is_params { "params" } else { name.get_ref().as_ref() }]].concat();
        for item in value.get_ref().as_array().map_or(std::slice::from_ref(value), |all| all) {
            item.get_ref().as_table().into_iter().for_each(|inner| report_references(&path, inner, config, report));
            let Some(text) = item.get_ref().as_str() else { continue };
            let is_typo = ["${secrets:", "${SECRET:", "${Secret:", "${ secret:"].iter().any(|it| text.contains(it));
            if is_typo && matches!(path[..], [_, _, .., "params" | "env", _]) {
                let message = format!("`{}` refers to no secret, and is passed as it is written", name.get_ref());
                report.warning(item.span(), message, Some("write \"${secret:NAME}\"".to_owned()));
            }
            // `${secret:-x}` and `${secret:2}` are expansions of the shell.
            let is_reference = |it: &SecretSource| !it.to_string().split(':').nth(1).is_some_and(is_expansion);
            let is_container = |name: &str| config.resources.get(name).is_none_or(|it| it.container().is_some());
            let hint = match path[..] {
                _ if !SecretSource::find_all(text).iter().any(|(_, it)| it.as_ref().is_ok_and(is_reference)) => {
                    continue;
                }
                // The parser of containers checks these.
                [_, _, "mounts" | "args" | "engine-options"] => continue,
                ["resources" | "templates", name, "env", _] if is_container(name) => continue,
                [_, _, .., "params" | "env", _] | ["alerts", _, "recipients"] if SecretSource::is_reference(text) => {
                    continue;
                }
                [_, _, .., "params" | "env", _] | ["alerts", _, "recipients"] => {
                    "store the whole value as the secret; only `env` of a container can have it as a part"
                }
                [_, _, "start" | "stop"] => "write params = { PASSWORD = \"${secret:NAME}\" }, and use \"$PASSWORD\"",
                _ => "write env = { PASSWORD = \"${secret:NAME}\" } or the same in `params`, and use \"$PASSWORD\"",
            };
            let message = format!("`{}` cannot contain a secret in this form", name.get_ref());
            report.reject_new(item.span(), message, Some(hint.to_owned()));
        }
    }
}

fn is_expansion(after_colon: &str) -> bool {
    after_colon.starts_with(['-', '=', '?', '+']) || after_colon.trim_end_matches('}').parse::<u8>().is_ok()
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_a_written_password_gets_a_warning() {
        let warnings = |pair: &str| {
            let file = format!(
                "cluster.name = 't'\nnodes.a.addresses = ['h']\n[resources.web]\nrun = 'web'\nenv = {{ {pair} }}\n"
            );
            let problems = crate::parse(&file).problems;
            problems.iter().filter(|it| it.hint.as_ref().is_some_and(|it| it.contains("secret set"))).count()
        };
        for pair in ["DB_PASSWORD = 'x'", "passwd = 1234", "API_TOKEN = 'x'", "DB = 'postgres://shop:x@db/shop'"] {
            assert_eq!(warnings(pair), 1, "{pair}");
        }
        for pair in [
            "DB_PASSWORD = '${secret:db}'",
            "DB = 'postgres://shop:${secret:db}@db/shop'",
            "PASSWORD_FILE = '/etc/x'",
            "ALLOW_EMPTY_PASSWORD = 'yes'",
            "TOKEN_TIMEOUT = 5",
            "PASSWORD = ''",
        ] {
            assert_eq!(warnings(pair), 0, "{pair}");
        }
    }
}
