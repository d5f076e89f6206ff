//! Reference of the cluster file, generated from the option table.

use crate::duration::format_duration;
use crate::option::{FILE, Opt, OptionDefault, ReferenceKind, SECTIONS, Section, ValueKind};
use crate::parse::join_choices;

/// A complete, valid cluster file with comments.
pub const EXAMPLE: &str = include_str!("reference/example.toml");

/// Line width of the text, in characters.
const WIDTH: usize = 100;

const INTRODUCTION: &str = "\
A cluster file defines the nodes, the resources that they run, and the devices that fence lost nodes. It is written in TOML. \
`paceline validate FILE` reports all errors in it at once, and `paceline apply FILE` makes it active on all nodes. \
With `--dry-run`, this only shows what would change.";

const SYNTAX: [&str; 7] = [
    "**Names** of nodes, resources, groups and fence devices have 1 to 64 characters: letters, digits, `.`, `_` and \
     `-`, starting with a letter or digit. A group and a resource cannot have the same name.",
    "**Durations** have a unit: `\"500ms\"`, `\"10s\"`, `\"1m30s\"`, `\"2h\"`. A number without a unit is an error.",
    "**Scores** express preferences: a whole number, `\"mandatory\"` or `\"never\"`. Scores for the same node are \
     added; `\"mandatory\"` outweighs every number, and `\"never\"` outweighs everything.",
    "**Parameters** of agents are texts, numbers, `true` or `false`; agents receive all of them as text.",
    "**Lists of names** with a single entry can be written without brackets: `after = \"db\"`.",
    "**The order in the file** decides if everything else is equal: earlier resources are placed first.",
    "**Unknown options** are errors, so that typing errors are found.",
];

/// Returns the reference as Markdown: an example, the syntax, and every option of every table.
#[must_use]
pub fn reference() -> String {
    let mut text = String::from("# The cluster file\n\n");
    text.push_str(
        "<!-- Generated from the option table of the package `config`. To update: run its tests with UPDATE=1. -->\n\n",
    );
    push_paragraph(&mut text, "", INTRODUCTION);
    let chapters = chapters();
    text.push_str("\n## Contents\n\n");
    for title in chapters.lines().filter_map(|line| line.strip_prefix("## ")) {
        let anchor: String = title.chars().filter(|c| c.is_alphanumeric() || matches!(c, ' ' | '-')).collect();
        text.push_str(&format!("- [{title}](#{})\n", anchor.to_lowercase().replace(' ', "-")));
    }
    text + &chapters
}

/// Returns the options of `[properties]`: for each its names, a line with its type and default, and its meaning.
pub fn describe_properties() -> impl Iterator<Item = ([&'static str; 2], String, &'static str)> {
    let describe =
        |it: &Opt| ([it.name, it.peer.unwrap_or(it.name)], format_option(it).replace(['*', '`'], ""), it.meaning);
    crate::option::PROPERTIES.options.iter().map(describe)
}

/// Returns the part of the reference after its table of contents.
fn chapters() -> String {
    let mut text = String::from("\n## Example\n\n```toml\n");
    text.push_str(EXAMPLE);
    text.push_str("```\n\n## Syntax\n\n");
    for rule in SYNTAX {
        push_paragraph(&mut text, "- ", rule);
    }
    for section in SECTIONS {
        push_section(&mut text, section);
    }
    push_rules(&mut text);
    push_unsupported(&mut text);
    text
}

/// Syntax of rules, which the option table does not describe.
const RULES: [&str; 7] = [
    "`rack eq b`: the node attribute `rack` is `b`. Other tests: `ne`, `lt`, `lte`, `gt`, `gte`; `defined rack`, `not_defined rack`. \
     Built-in attributes: `#uname` (the node's name), `#kind` (`cluster`, `remote` or `container`), `#cluster-name`, `#site-name`.",
    "The type of the comparison can precede the value: `cpus gte integer 8`. Types: `text`, `integer`, `number`, \
     `version`.",
    "The values `param:NAME` and `meta:NAME` refer to a parameter or meta attribute of the constrained resource.",
    "`date gt 2026-12-01`, `date lt 2026-12-24T18:00:00Z`, `date in 2026-12-01 to 2027-01-06`, `date in 2026-12-01 for weeks=2`.",
    "`date-spec hours=9-17 weekdays=1-5`: parts of the date, each a number or a range; Monday is 1.",
    "In defaults: `resource ocf:heartbeat:IPaddr2` (parts may be empty: `resource ocf::`) and `op monitor interval=10s`.",
    "Conditions are joined by `and` and `or` (`and` has precedence) and grouped by parentheses. Values with spaces \
     need single quotes.",
];

fn push_rules(text: &mut String) {
    text.push_str("\n## Rules\n\n");
    push_paragraph(text, "", "A rule is a condition in one line of text. The syntax is similar to that of `pcs`.");
    text.push('\n');
    for rule in RULES {
        push_paragraph(text, "- ", rule);
    }
}

fn push_section(text: &mut String, section: &Section) {
    let title = if section.header.contains('[') { format!("`{}`", section.header) } else { section.header.to_owned() };
    text.push_str(&format!("\n## {title}\n\n"));
    push_paragraph(text, "", section.meaning);
    text.push('\n');
    for option in section.own() {
        push_paragraph(text, "- ", &format_option(option));
        push_paragraph(text, "  ", option.meaning);
    }
    // The shared options have their own chapter.
}

fn format_option(option: &Opt) -> String {
    let kind = describe_kind(option.kind);
    let mut line = format!("**`{}`**: {kind}; {}.", option.name, describe_default(option.standard));
    if let Some(peer) = option.peer {
        line.push_str(&format!(" In Pacemaker or Corosync: `{}`.", peer.replace(", ", "`, `").replace("`...`", "...")));
    }
    line
}

/// Describes the valid values of this kind.
pub(crate) fn describe_kind(kind: ValueKind) -> String {
    match kind {
        ValueKind::Bool => "true or false".to_owned(),
        ValueKind::Integer { min, max } => format!("whole number, {min} to {max}"),
        ValueKind::Text => "text".to_owned(),
        ValueKind::Duration { min, max } => {
            format!("duration, `\"{}\"` to `\"{}\"`", format_duration(min), format_duration(max))
        }
        ValueKind::Tempo { min, max, fast } => {
            let (min, max, fast) = (format_duration(min), format_duration(max), format_duration(fast));
            format!("duration, `\"{min}\"` to `\"{max}\"`, or `\"fast\"` for `\"{fast}\"`")
        }
        ValueKind::PerNode(kind) => format!("{}, or table of nodes and such values", describe_kind(*kind)),
        ValueKind::Score => "score".to_owned(),
        ValueKind::Choice(words) => format_choices(words),
        ValueKind::Name(noun) => format!("name of a {}", noun_name(noun)),
        ValueKind::Names(noun) => format!("list of names of {}s", noun_name(noun)),
        ValueKind::Words => "list of texts".to_owned(),
        ValueKind::Texts { max } => format!("list of 1 to {max} texts"),
        ValueKind::Values => "table of texts, numbers and booleans".to_owned(),
        ValueKind::Scores => "table of nodes and scores".to_owned(),
        ValueKind::Lists => "table of lists of names".to_owned(),
        ValueKind::Levels => "list of lists of names of fence devices".to_owned(),
        ValueKind::Plugs => "`\"all\"`, list of names of nodes, or table of nodes and texts".to_owned(),
        ValueKind::Tables(section) => format!("list of tables, see `{}`", section.header),
        ValueKind::Table(section) | ValueKind::Named(section) => format!("table, see `{}`", section.header),
    }
}

fn format_choices(words: &[&str]) -> String {
    join_choices(words).split(' ').map(code_word).collect::<Vec<_>>().join(" ")
}

/// Formats `"stop",` as `` `"stop"`, ``. Words without quotes stay unchanged.
fn code_word(word: &str) -> String {
    if !word.starts_with('"') {
        return word.to_owned();
    }
    match word.strip_suffix(',') {
        Some(bare) => format!("`{bare}`,"),
        None => format!("`{word}`"),
    }
}

fn noun_name(noun: ReferenceKind) -> &'static str {
    match noun {
        ReferenceKind::Node => "node",
        ReferenceKind::Resource => "resource",
    }
}

fn describe_default(standard: OptionDefault) -> String {
    match standard {
        OptionDefault::Required => "required".to_owned(),
        OptionDefault::Unset(what) => format!("default: {what}"),
        OptionDefault::Bool(yes) => format!("default `{yes}`"),
        OptionDefault::Integer(number) => format!("default `{number}`"),
        OptionDefault::Duration(duration) => format!("default `\"{}\"`", format_duration(duration)),
        OptionDefault::Score(score) if score.is_mandatory() || score.is_never() => format!("default `\"{score}\"`"),
        OptionDefault::Score(score) => format!("default `{score}`"),
        OptionDefault::Choice(word) => format!("default `\"{word}\"`"),
    }
}

fn push_unsupported(text: &mut String) {
    text.push_str("\n## Unsupported options\n\n");
    push_paragraph(text, "", "These options of other cluster managers are rejected with a hint.");
    text.push('\n');
    for section in std::iter::once(&FILE).chain(SECTIONS) {
        let names: Vec<String> = section.later.iter().map(|(name, _)| format!("`{name}`")).collect();
        if !names.is_empty() {
            let of =
                if section.header.contains('[') { format!("`{}`", section.header) } else { section.header.to_owned() };
            push_paragraph(text, "- ", &format!("in {of}: {}", names.join(", ")));
        }
    }
}

/// Appends wrapped text. The first line begins with `mark`, and the others are indented by its width.
fn push_paragraph(text: &mut String, mark: &str, words: &str) {
    let indent = " ".repeat(mark.len());
    let mut line = mark.to_owned();
    let mut empty = true;
    for word in words.split_whitespace() {
        if !empty && line.chars().count() + 1 + word.chars().count() > WIDTH {
            text.push_str(line.trim_end());
            text.push('\n');
            line = indent.clone();
            empty = true;
        }
        if !empty {
            line.push(' ');
        }
        line.push_str(word);
        empty = false;
    }
    text.push_str(&line);
    text.push('\n');
}
