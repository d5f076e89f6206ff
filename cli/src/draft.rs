//! A draft is a cluster file that names the revision on which it is based, so that `apply` does not
//! overwrite later changes. The last line contains this revision and is not sent to the cluster.

use api::Revision;
use std::ops::Range;

/// Prefix of the line that names the base, before the revision and the checksum.
const BASE_PREFIX: &str = "# draft of configuration ";

/// Configuration on which a draft is based.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct DraftBase {
    /// Revision of the cluster file.
    pub(crate) revision: Revision,
    /// Checksum of the text, since another cluster may use the same revision for a different file.
    sum: Option<u32>,
}

impl DraftBase {
    /// Returns a base for which only the revision is known.
    pub(crate) fn from_revision(revision: Revision) -> DraftBase {
        DraftBase { revision, sum: None }
    }

    /// Returns `true` if `text` is the text of this configuration, or `None` if that is unknown.
    pub(crate) fn is_text(&self, text: &str) -> Option<bool> {
        self.sum.map(|known| known == checksum(text))
    }
}

fn checksum(text: &str) -> u32 {
    let mut sum = flate2::Crc::new();
    sum.update(text.as_bytes());
    sum.sum()
}

/// Returns the base of a draft, or `None` if `text` is not a draft.
pub(crate) fn read_base(text: &str) -> Option<DraftBase> {
    let (revision, sum) = text[find_base_line(text)?].strip_prefix(BASE_PREFIX)?.trim_end().split_once(' ')?;
    let sum = sum.strip_prefix('(')?.strip_suffix(')')?;
    Some(DraftBase { revision: revision.parse().ok()?, sum: Some(u32::from_str_radix(sum, 16).ok()?) })
}

/// Returns `text` as a draft based on `revision`, whose text is `in_force`.
pub(crate) fn add_base(text: &str, revision: Revision, in_force: &str) -> String {
    format!("{}\n{BASE_PREFIX}{revision} ({:08x})\n", remove_base(text), checksum(in_force))
}

/// Removes the line that names the base. Lines that were added after it keep their numbers.
pub(crate) fn remove_base(text: &str) -> String {
    let Some(line) = find_base_line(text) else { return text.to_owned() };
    let (before, after) = (&text[..line.start], &text[line.end..]);
    if after.trim().is_empty() { format!("{}\n", before.trim_end()) } else { format!("{before}{after}") }
}

/// Returns the range of the line that names the base, without the line break.
fn find_base_line(text: &str) -> Option<Range<usize>> {
    let start = if text.starts_with(BASE_PREFIX) { 0 } else { text.find(&format!("\n{BASE_PREFIX}"))? + 1 };
    let length = text[start..].find('\n').unwrap_or(text.len() - start);
    Some(start..start + length)
}

#[cfg(test)]
mod tests {
    use super::*;

    const FILE: &str = "[cluster]\nname = \"shop\"\n";

    #[test]
    fn a_draft_knows_its_configuration_and_gives_back_the_file() {
        let (old, new) = (Revision(3), Revision(12));
        assert_eq!((read_base(FILE), remove_base(FILE)), (None, FILE.to_owned()));
        let draft = add_base(FILE, old, FILE);
        let known = read_base(&draft).unwrap();
        assert_eq!((known.revision, known.is_text(FILE), known.is_text("")), (old, Some(true), Some(false)));
        assert_eq!(remove_base(&draft), FILE);
        assert_eq!(add_base(&draft, new, FILE), add_base(FILE, new, FILE));
        assert_eq!(DraftBase::from_revision(old).is_text(FILE), None);
    }

    #[test]
    fn a_draft_is_edited_like_any_file() {
        let draft = add_base(FILE, Revision(3), FILE);
        let mut editor = config_edit::Editor::parse(&draft).unwrap();
        let create = "web systemd:nginx".split(' ').map(str::to_owned).collect();
        editor.apply_change(&config_edit::FileChange::CreateResource(create)).unwrap();
        let edited = editor.to_string();
        assert_eq!(read_base(&edited), read_base(&draft));
        assert!(remove_base(&edited).ends_with("agent = \"systemd:nginx\"\n"), "{edited}");
        let by_hand = draft + "[resources.web]\n";
        assert_eq!(remove_base(&by_hand), format!("{FILE}\n\n[resources.web]\n"));
    }
}
