//! Removes a password from the earlier cluster files on this host, when it has moved into a secret. They get the
//! reference instead.

use cib::Durable;
use config::{SecretSource, SecretValues};
use membership_io::durable;
use resource_agents::OUTPUT_LEADS;
use serde_json::Value;
use std::fs;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

/// Returns a cluster file with references in place of these secrets; `None` if it has none of them.
fn refer_to_secrets(text: &str, secrets: &SecretValues) -> Option<String> {
    // The URL of a recipient moves as a whole, although only its path is private.
    let urls = secrets.iter().filter(|(_, value)| value.expose().contains("://"));
    let new = urls.fold(text.to_owned(), |text, (name, url)| {
        let reference = SecretSource::Stored(name.clone());
        ['"', '\''].iter().fold(text, |text, quote| {
            text.replace(&format!("{quote}{}{quote}", url.expose()), &format!("{quote}{reference}{quote}"))
        })
    });
    config::refer_to_secrets(&new, secrets).or(Some(new)).filter(|it| it != text)
}

/// Returns the secrets that earlier files may have, and that the file of `now` has no longer.
pub fn find(last: Option<&Durable>, now: &Durable) -> SecretValues {
    let mut moved = SecretValues::clone(&now.secrets);
    moved.retain(|name, value| {
        let is_in = |it: &Durable| refer_to_secrets(&it.text, &[(name.clone(), value.clone())].into()).is_some();
        let is_news = |last: &Durable| {
            last.protocol != now.protocol
                || last.secrets.get(name) != Some(value)
                || last.text != now.text && is_in(last)
        };
        last.is_none_or(is_news) && !is_in(now)
    });
    moved
}

/// Replaces the values in the history, in dropped changes and in the `first` file. Returns `true` if one had any.
pub fn replace(state: &Path, first: Option<&Path>, moved: &SecretValues) -> bool {
    let files = ["versions", "dropped"].into_iter().flat_map(|it| fs::read_dir(state.join(it))).flatten().flatten();
    let rewrite = |path: &PathBuf| {
        let old = fs::read_to_string(path).ok()?;
        let new = match serde_json::from_str::<Value>(&old) {
            Ok(mut json) => replace_in_json(&mut json, moved).then(|| json.to_string()),
            Err(_) => refer_to_secrets(&old, moved),
        };
        let written = durable::write(path, 0o600, new?);
        written.inspect_err(|error| tracing::warn!("{} still has the value of a secret: {error}", path.display())).ok()
    };
    files.map(|it| it.path()).chain(first.map(Path::to_owned)).filter(|it| rewrite(it).is_some()).count() > 0
}

/// Overwrites the values in the output that stored events quote. The lengths stay, because another thread appends.
pub fn erase_in_events(state: &Path, moved: &SecretValues) {
    let forms = Vec::from_iter(moved.values().map(|it| Value::from(it.expose()).to_string()));
    let erase = |path: &Path| {
        let (bytes, file) = (fs::read(path)?, fs::OpenOptions::new().write(true).open(path)?);
        let mut start = 0;
        for line in bytes.split_inclusive(|it| *it == b'\n') {
            let text = str::from_utf8(line).unwrap_or_default();
            let output = OUTPUT_LEADS.iter().filter_map(|it| Some(text.find(it)? + it.len())).min();
            let end =
                text.match_indices('"').map(|it| it.0).find(|&at| Some(at) >= output && !text[..at].ends_with('\\'));
            for (output, form) in
                output.zip(end).into_iter().flat_map(|it| forms.iter().map(move |form| (it.0..it.1, form)))
            {
                for (at, value) in text[output.clone()].match_indices(&form[1..form.len() - 1]) {
                    file.write_all_at(&vec![b'*'; value.len()], (start + output.start + at) as u64)?;
                }
            }
            start += line.len();
        }
        Ok(())
    };
    for path in crate::events::FILES.map(|it| state.join(it)) {
        if let Err(error) = membership_io::ignore_missing(erase(&path)) {
            tracing::warn!("{} may still have the value of a secret: {error}", path.display());
        }
    }
}

fn replace_in_json(json: &mut Value, moved: &SecretValues) -> bool {
    let replace = |(name, value): (&String, &mut Value)| match value {
        Value::String(text) if name == "text" => refer_to_secrets(text, moved).map(|new| *text = new).is_some(),
        other => replace_in_json(other, moved),
    };
    match json {
        Value::Object(fields) => fields.iter_mut().map(replace).filter(|it| *it).count() > 0,
        Value::Array(items) => items.iter_mut().map(|it| replace_in_json(it, moved)).filter(|it| *it).count() > 0,
        _ => false,
    }
}
