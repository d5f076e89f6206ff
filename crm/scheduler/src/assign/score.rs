//! Scores as integers, with two infinities and a value for nodes that are not on the list.

use config::Score;

/// Score of plus infinity, which makes a node or colocation mandatory.
pub(crate) const MANDATORY: i32 = 1_000_000;
/// Score of minus infinity, which forbids a node.
pub(crate) const NEVER: i32 = -MANDATORY;
/// Value for a node that is not on the resource's list, for example because no constraint allows it.
pub(crate) const ABSENT: i32 = i32::MIN;
/// Temporary value during a merge: a positive score became negative, and no more scores are added to it.
pub(crate) const TURNED_NEGATIVE: i32 = NEVER * 100;

/// Returns the sum of two scores. Minus infinity takes precedence over plus infinity.
#[must_use]
pub(crate) fn add(one: i32, other: i32) -> i32 {
    if one <= NEVER || other <= NEVER {
        NEVER
    } else if one >= MANDATORY || other >= MANDATORY {
        MANDATORY
    } else {
        (one + other).clamp(NEVER, MANDATORY)
    }
}

/// Adds `score` to the score of a node. If the node was absent from the list, it is listed with `score`.
pub(crate) fn add_to(total: &mut i32, score: i32) {
    *total = if *total == ABSENT { score.clamp(NEVER, MANDATORY) } else { add(*total, score) };
}

/// Returns `score` times `factor`, rounded. A product other than 0 is not rounded to 0.
#[must_use]
pub(crate) fn scale(score: i32, factor: f32) -> i32 {
    let exact = factor * score as f32;
    // The cast truncates, so adding 0.5 away from zero first rounds the value.
    let rounded = if exact < 0.0 { exact - 0.5 } else { exact + 0.5 } as i32;
    if rounded != 0 || score == 0 || factor == 0.0 {
        rounded
    } else if factor > 0.0 {
        1
    } else {
        -1
    }
}

/// Converts a score to the type used in the configuration and in reports.
#[must_use]
pub(crate) fn to_score(score: i32) -> Score {
    Score::new(i64::from(score))
}

#[cfg(test)]
mod tests {
    use super::{ABSENT, MANDATORY, NEVER, add, add_to, scale};

    #[test]
    fn minus_infinity_wins() {
        assert_eq!(add(MANDATORY, NEVER), NEVER);
        assert_eq!(add(MANDATORY, -7), MANDATORY);
        assert_eq!(add(3, -7), -4);
    }

    #[test]
    fn an_absent_node_is_put_on_the_list() {
        let mut total = ABSENT;
        add_to(&mut total, 5);
        assert_eq!(total, 5);
    }

    #[test]
    fn a_scaled_score_is_not_rounded_to_0() {
        assert_eq!(scale(5, 0.001), 1);
        assert_eq!(scale(-5, -0.001), -1);
        assert_eq!(scale(100, 0.5), 50);
        assert_eq!(scale(0, 0.5), 0);
    }
}
