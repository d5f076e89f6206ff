//! Names of resources and groups. Their options are read in [`written`](super::written).

use super::fields::Fields;
use crate::id::ResourceId;
use crate::option::GROUP;
use crate::position::{ConfigPart, Positions};
use crate::report::Report;

/// Returns the names and lines of all resources and groups in the order of the file. Records the members of groups.
pub(super) fn read_names(file: &Fields<'_>, spots: &mut Positions, report: &mut Report<'_>) -> Vec<(ResourceId, u32)> {
    let mut names = Vec::new();
    for (name, _) in file.named_tables("resources") {
        let Some(id) = super::parse_name(name, "resource", ResourceId::new, report) else { continue };
        spots.set(ConfigPart::Resource(id.value.clone()), id.span.clone());
        names.push(id);
    }
    for (name, table) in file.named_tables("groups") {
        let id = super::parse_name(name, "group", ResourceId::new, report);
        let fields = Fields::read(&GROUP, name.value, name.span.clone(), table, report);
        let Some(id) = id else { continue };
        spots.set(ConfigPart::Group(id.value.clone()), id.span.clone());
        let mut members = Vec::new();
        for text in fields.texts("members") {
            if let Some(member) = super::parse_name(text, "resource", ResourceId::new, report) {
                spots.set(ConfigPart::Member(id.value.clone(), members.len()), member.span);
                members.push(member.value);
            }
        }
        if fields.has("members") && members.is_empty() {
            let message = format!("{} has no members", fields.subject);
            report.error(fields.span_of("members"), message, None);
        }
        spots.groups.insert(id.value.clone(), members);
        names.push(id);
    }
    names.sort_by_key(|name| name.span.start);
    names.into_iter().map(|name| (name.value, report.line(name.span.start))).collect()
}
