//! Sections of `--help`, by task. clap itself lists subcommands only under one heading.

use clap::Command;
use screens::render::text::wrap;

/// Heading, and the names of its commands.
type Section = (&'static str, &'static str);

/// Sections of `paceline --help`.
pub(super) const SECTIONS: &[Section] = &[
    ("Watch", "status monitor console health metrics"),
    ("Operate", "resource node cluster fencing volume job ticket wait"),
    ("Configure", "config apply constraint property secret alert tag agent"),
    ("Find a cause", "explain logs incident events audit decisions quorum link ring report"),
    ("Check and try", "doctor validate check simulate graph sandbox"),
];

/// Sections of the commands that have many subcommands.
const INNER_SECTIONS: [(&str, &[Section]); 3] = [
    (
        "resource",
        &[
            ("Start and stop", "enable disable restart manage unmanage"),
            ("Move", "move ban clear rebalance"),
            ("Handle failures", "failures cleanup debug"),
            ("Configure", "config create update delete rename meta op utilization defaults"),
            ("Combine", "group clone promotable unclone relations"),
        ],
    ),
    (
        "cluster",
        &[
            ("Create and extend", "init invite join destroy"),
            ("Start and stop", "start stop enable disable"),
            ("Maintain", "restart reboot upgrade backup restore keys"),
        ],
    ),
    (
        "fencing",
        &[
            ("Check", "status history test"),
            ("Fence by hand", "fence off on confirm"),
            ("Configure", "config create update delete enable disable level disk watchdog"),
        ],
    ),
];

/// Differences between commands with similar names.
const GUIDE: &str = "\
`status` shows the present, and `health` sums it up for monitoring; `doctor`
examines a host, `validate` a file, and `check` what survives a lost node.
`--dry-run` previews a change of yours; `simulate` previews a failure.

To try it on this computer: paceline sandbox up
Each command has its own --help.
";

/// Returns the definition of the command line with sections in its help.
pub(super) fn add_sections(root: Command) -> Command {
    let root = INNER_SECTIONS
        .iter()
        .fold(root, |root, (name, sections)| root.mut_subcommand(name, |it| list_commands(it, sections, "")));
    list_commands(root, SECTIONS, &format!("{GUIDE}\n"))
}

fn list_commands(command: Command, sections: &[Section], after: &str) -> Command {
    let (heading, bold) = (command.get_styles().get_header(), command.get_styles().get_literal());
    let width = command.get_subcommands().map(|it| it.get_name().len()).max().unwrap_or(0);
    let mut text = "{about-with-newline}\n{usage-heading} {usage}\n\n".to_owned();
    for (title, names) in sections {
        text += &format!("{heading}{title}:{heading:#}\n");
        for name in names.split(' ') {
            let about = command.find_subcommand(name).and_then(Command::get_about).expect("a test checks the names");
            let row = wrap(&format!("  {name:width$}  "), &about.to_string());
            text += &row.replacen(name, &format!("{bold}{name}{bold:#}"), 1);
        }
        text.push('\n');
    }
    text += &format!("{after}{heading}Options:{heading:#}\n{{options}}{{after-help}}");
    command.help_template(text)
}

#[cfg(test)]
mod tests {
    use super::super::CommandLine;
    use super::*;
    use clap::CommandFactory;

    #[test]
    fn each_command_is_in_one_section() {
        let root = CommandLine::command();
        let inner = INNER_SECTIONS.map(|(name, sections)| (root.find_subcommand(name).unwrap(), sections));
        for (command, sections) in inner.into_iter().chain([(&root, SECTIONS)]) {
            let mut listed = Vec::from_iter(sections.iter().flat_map(|(_, names)| names.split(' ')));
            let mut all =
                Vec::from_iter(command.get_subcommands().filter(|it| !it.is_hide_set()).map(Command::get_name));
            listed.sort_unstable();
            all.sort_unstable();
            assert_eq!(listed, all);
        }
    }
}
