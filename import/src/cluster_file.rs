//! Writes the configuration of a [`Situation`] as a cluster file, or replaces it by a cluster file.

use crate::ids::replace_node_ids;
use config::{DaemonSettings, WrittenFile, parse, write};
use scheduler::situation::{Node, Presence, Situation};

/// Writes the configuration of a situation as a cluster file. `name` is the name of the cluster if the CIB has none.
/// Errors that the checks find in the file are added to the list of omissions.
#[must_use]
pub fn cluster_file(situation: &Situation, name: &str) -> WrittenFile {
    let mut configuration = (*situation.configuration).clone();
    let unsaid = replace_node_ids(&mut configuration);
    let mut written = write(&configuration, &DaemonSettings::default(), name);
    written.left_out.extend(unsaid);
    add_errors(&mut written);
    written
}

/// Adds the errors that the checks find in the file to the list of omissions.
pub(crate) fn add_errors(written: &mut WrittenFile) {
    for problem in parse(&written.text).problems {
        if problem.severity == config::Severity::Error {
            let line = problem.line;
            let hint = problem.hint.map(|hint| format!("; {hint}")).unwrap_or_default();
            written
                .left_out
                .push(format!("line {line} of the file must be corrected by hand: {}{hint}", problem.message));
        }
    }
}

/// Returns the situation with the configuration of a cluster file. Node ids in the status are replaced by node names,
/// because a cluster file has no separate ids.
///
/// # Errors
/// Returns the errors in the file, one entry each.
pub fn with_cluster_file(situation: &Situation, text: &str) -> Result<Situation, Vec<String>> {
    let parsed = parse(text);
    let Some(config) = parsed.config else {
        let errors = parsed.problems.iter().filter(|problem| problem.severity == config::Severity::Error);
        return Err(errors.map(|problem| format!("line {}: {}", problem.line, problem.message)).collect());
    };
    let mut with_file = Situation { configuration: config.written.into(), ..situation.clone() };
    let name_of = |id: &str| {
        let node = situation.configuration.nodes.iter().find(|node| node.id == id);
        node.map_or_else(|| id.to_owned(), |node| node.name.clone())
    };
    for status in &mut with_file.status {
        status.id = name_of(&status.id);
    }
    // A lost node that the file does not have may still run resources.
    let known = with_file.configuration.node_names();
    let lost = with_file.status.iter().filter(|it| it.presence == Presence::Lost && !it.resources.is_empty());
    let lost = lost.filter(|it| !known.contains(&it.name));
    let lost: Vec<Node> = lost.map(|it| Node { id: it.id.clone(), name: it.name.clone(), ..Node::default() }).collect();
    with_file.configuration_mut().nodes.extend(lost);
    with_file.dc = with_file.dc.as_deref().map(name_of);
    Ok(with_file)
}
