//! Finds the valid name that is most similar to a mistyped one, for "did you mean" hints.

/// Maximum number of candidates to compare; later ones are ignored.
const MAX_CANDIDATES: usize = 1000;

/// Returns the candidate that is most similar to `text`, or `None` if none is similar enough.
///
/// Case is ignored, and `_` equals `-`. One character in three may differ; swapped neighbours count as one difference.
#[must_use]
pub fn nearest_name<'a>(text: &str, candidates: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let wanted = fold_chars(text);
    if wanted.is_empty() || wanted.len() > crate::MAX_NAME {
        return None;
    }
    let mut best: Option<(usize, &str)> = None;
    for candidate in candidates.into_iter().take(MAX_CANDIDATES) {
        let name = fold_chars(candidate);
        let allowed = wanted.len().max(name.len()) / 3;
        if name.len().abs_diff(wanted.len()) > allowed || name.len() > crate::MAX_NAME {
            continue;
        }
        let distance = strsim::osa_distance(&wanted, &name);
        if distance <= allowed && best.is_none_or(|(least, _)| distance < least) {
            best = Some((distance, candidate));
        }
    }
    best.map(|(_, name)| name)
}

fn fold_chars(text: &str) -> String {
    let fold = |c: char| if c == '_' { '-' } else { c.to_ascii_lowercase() };
    text.chars().take(crate::MAX_NAME + 1).map(fold).collect()
}

#[cfg(test)]
mod tests {
    use super::nearest_name;

    #[test]
    fn finds_typing_mistakes_and_nothing_far_fetched() {
        let names = ["stickiness", "priority", "managed", "migration-threshold", "agent"];
        assert_eq!(nearest_name("stickyness", names), Some("stickiness"));
        assert_eq!(nearest_name("migration_threshold", names), Some("migration-threshold"));
        assert_eq!(nearest_name("Managed", names), Some("managed"));
        assert_eq!(nearest_name("agnet", names), Some("agent"));
        assert_eq!(nearest_name("color", names), None);
        assert_eq!(nearest_name("", names), None);
    }

    #[test]
    fn the_first_of_equals_wins() {
        assert_eq!(nearest_name("db3", ["db1", "db2"]), Some("db1"));
    }
}
