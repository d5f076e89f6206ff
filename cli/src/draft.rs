//! A draft is a cluster file that names the revision on which it is based, so that `apply` does not
//! overwrite later changes. The last line contains this revision and is not sent to the cluster. A copy from `config
//! show` has such a line too, but may be a backup: `apply` only asks before it overwrites later changes.

use api::Revision;
use std::ops::Range;

/// Prefix of the line that names the base, before the revision and the checksum.
const BASE_PREFIX: &str = "# draft of configuration ";

/// Start of that line in a copy.
const COPY_PREFIX: &str = "# copy of configuration ";

/// Configuration on which a draft or a copy is based.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct DraftBase {
    /// Revision of the cluster file.
    pub(crate) revision: Revision,
    /// Checksum of the text, since another cluster may use the same revision for a different file.
    sum: Option<u32>,
    /// `true` for a copy.
    pub(crate) is_copy: bool,
}

impl DraftBase {
    /// Returns a base for which only the revision is known.
    pub(crate) fn from_revision(revision: Revision) -> DraftBase {
        DraftBase { revision, sum: None, is_copy: false }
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
    let line = &text[find_base_line(text)?];
    let (revision, sum) =
        line.strip_prefix(BASE_PREFIX).or(line.strip_prefix(COPY_PREFIX))?.trim_end().split_once(' ')?;
    let sum = sum.strip_prefix('(')?.strip_suffix(')')?;
    let (revision, sum) = (revision.parse().ok()?, Some(u32::from_str_radix(sum, 16).ok()?));
    Some(DraftBase { revision, sum, is_copy: line.starts_with(COPY_PREFIX) })
}

/// Returns `text` as a draft based on `revision`, whose text is `in_force`. A copy stays one.
pub(crate) fn add_base(text: &str, revision: Revision, in_force: &str) -> String {
    let prefix = if read_base(text).is_some_and(|it| it.is_copy) { COPY_PREFIX } else { BASE_PREFIX };
    format!("{}\n{prefix}{revision} ({:08x})\n", remove_base(text), checksum(in_force))
}

/// Returns the text of a revision as a copy.
pub(crate) fn mark_copy(text: &str, revision: Revision) -> String {
    format!("{text}\n{COPY_PREFIX}{revision} ({:08x})\n", checksum(text))
}

/// Removes the line that names the base. Lines that were added after it keep their numbers.
pub(crate) fn remove_base(text: &str) -> String {
    let Some(line) = find_base_line(text) else { return text.to_owned() };
    let (before, after) = (&text[..line.start], &text[line.end..]);
    if text[line].starts_with(COPY_PREFIX) && after.trim().is_empty() {
        // An unchanged copy must be the active text again, to its last byte.
        return before.strip_suffix('\n').unwrap_or(before).to_owned();
    }
    if after.trim().is_empty() { format!("{}\n", before.trim_end()) } else { format!("{before}{after}") }
}

/// Returns the range of the line that names the base, without the line break.
fn find_base_line(text: &str) -> Option<Range<usize>> {
    let find = |prefix| if text.starts_with(prefix) { Some(0) } else { Some(text.find(&format!("\n{prefix}"))? + 1) };
    let start = find(BASE_PREFIX).or_else(|| find(COPY_PREFIX))?;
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
        for text in ["a = 1", "a = 1\n", "a = 1\n\n"] {
            assert_eq!(remove_base(&mark_copy(text, old)), text);
        }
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
