//! Reads the values that have a syntax of their own: numbers, times, commands, ports and devices.

use super::Result;
use super::yaml::Node;
use std::time::Duration;

pub(super) fn read_number(node: &Node, default: u32) -> Result<u32> {
    if node.is_null() { Ok(default) } else { node.text()?.parse().map_err(|_| node.error("expected a whole number")) }
}

pub(super) fn read_duration(node: &Node) -> Result<Option<Duration>> {
    let text = if node.is_null() { return Ok(None) } else { node.text()? };
    let time = if text == "0" { "0s" } else { &text }.parse::<jiff::SignedDuration>().ok();
    let time = time.and_then(|it| Duration::try_from(it).ok());
    time.map(Some).ok_or_else(|| node.error(format!("cannot read {text:?}: expected a time such as 1.5s or 1h30m")))
}

/// Splits a command as Compose does, which is not as a shell does: it has no comments, and ends at an operator. Returns
/// the words, and that operator.
pub(super) fn split_words(line: &str) -> Result<(Vec<String>, Option<char>), &'static str> {
    let (mut words, mut word, mut quote, mut chars) = (Vec::new(), None::<String>, None, line.chars());
    while let Some(next) = chars.next() {
        match (next, quote) {
            ('\\', None | Some('"')) => word.get_or_insert_default().push(match chars.next() {
                Some('n') => '\n',
                Some('t') => '\t',
                escaped => escaped.ok_or("the command ends with a backslash")?,
            }),
            _ if Some(next) == quote => (quote, _) = (None, word.get_or_insert_default()),
            ('"' | '\'', None) => quote = Some(next),
            (' ' | '\t' | '\r' | '\n', None) => words.extend(word.take()),
            ('`' | '(' | ')', None) => {
                return Err("no shell reads this command: write it as a list, or begin with sh -c");
            }
            (';' | '&' | '|' | '<' | '>', None) => {
                // In `2>`, the number belongs to the operator.
                words.extend(
                    word.filter(|it| next != '>' || it.is_empty() || !it.bytes().all(|it| it.is_ascii_digit())),
                );
                return Ok((words, Some(next)));
            }
            _ => word.get_or_insert_default().push(next),
        }
    }
    words.extend(word);
    if quote.is_some() { Err("a quote is not closed") } else { Ok((words, None)) }
}

/// Returns a port in the syntax of `--publish`, and whether it has a range on the node for one port in the container.
pub(super) fn read_port(port: &mut Node) -> Result<(String, bool)> {
    let [target, outer, ip, protocol] = if port.is_map() {
        // Only Docker Swarm has modes.
        port.take("mode");
        let [target, outer, ip, protocol] = ["target", "published", "host_ip", "protocol"].map(|it| port.take_text(it));
        [Some(target?.ok_or_else(|| port.error("the port has no `target`"))?), outer?, ip?, protocol?]
    } else {
        let text = port.text()?;
        let (numbers, protocol) = text.split_once('/').unwrap_or((&text, ""));
        let mut parts = numbers.rsplitn(3, ':');
        [parts.next(), parts.next(), parts.next(), Some(protocol)].map(|it| it.map(str::to_owned))
    }
    .map(Option::unwrap_or_default);
    let start = match ip.trim_matches(['[', ']']) {
        "" if outer.is_empty() => String::new(),
        "" => format!("{outer}:"),
        ip if ip.contains(':') => format!("[{ip}]:{outer}:"),
        ip => format!("{ip}:{outer}:"),
    };
    let text = format!("{start}{target}/{}", protocol.to_lowercase());
    Ok((text.trim_end_matches("/tcp").trim_end_matches('/').to_owned(), outer.contains('-') && !target.contains('-')))
}

/// Returns a device in the syntax of `--device`.
pub(super) fn read_device(mut device: Node) -> Result<String> {
    let Some(source) = device.take_text("source")? else { return device.text() };
    let target = device.take_text("target")?.unwrap_or(source.clone());
    Ok(match device.take_text("permissions")?.filter(|it| it != "rwm") {
        Some(permissions) => format!("{source}:{target}:{permissions}"),
        None if source == target => source,
        None => format!("{source}:{target}"),
    })
}

/// Returns one item for each key: the last one, at the position of the first.
pub(super) fn unique<T, K: PartialEq>(items: Vec<T>, find_key: impl Fn(&T) -> K) -> Vec<T> {
    let mut kept: Vec<(K, T)> = Vec::new();
    for (key, item) in items.into_iter().map(|it| (find_key(&it), it)) {
        match kept.iter_mut().find(|it| it.0 == key) {
            Some(earlier) => earlier.1 = item,
            None => kept.push((key, item)),
        }
    }
    kept.into_iter().map(|it| it.1).collect()
}
