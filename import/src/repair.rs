//! Removes constraints that the checks of a cluster file refuse: loops, contradictions and unknown names. Pacemaker
//! accepts them. They are removed one by one until the checks pass.

use config::{Severity, WrittenFile, parse};

/// Maximum number of constraints to remove. Each removal requires a check of the whole file.
const MAX_REMOVALS: usize = 200;

/// Tables of constraints, which can be removed.
const CONSTRAINTS: [&str; 4] = ["[[location]]", "[[colocation]]", "[[order]]", "[[ticket]]"];

/// Removes refused constraints from a file and lists them as omissions.
pub(crate) fn remove_refused(written: &mut WrittenFile) {
    for _ in 0..MAX_REMOVALS {
        let problems = parse(&written.text).problems;
        let errors = problems.iter().filter(|problem| problem.severity == Severity::Error);
        let found = errors
            .filter_map(|problem| Some((constraint_lines(&written.text, problem.line)?, &problem.message)))
            .next();
        let Some((table, message)) = found else { return };
        let lines: Vec<&str> = written.text.lines().collect();
        let excerpt = lines[table.clone()].iter().filter(|line| !line.is_empty()).take(4).copied().collect::<Vec<_>>();
        written.left_out.push(format!("{}: {message}", excerpt.join(" ")));
        let kept = lines.iter().enumerate().filter(|(at, _)| !table.contains(at)).map(|(_, line)| *line);
        written.text = kept.map(|line| format!("{line}\n")).collect();
    }
}

/// Returns the lines of the constraint that contains line `number`, starting at 1.
fn constraint_lines(text: &str, number: u32) -> Option<std::ops::Range<usize>> {
    let lines: Vec<&str> = text.lines().collect();
    let at = usize::try_from(number).ok()?.checked_sub(1).filter(|at| *at < lines.len())?;
    let is_header = |line: &&str| line.starts_with('[');
    let start = at - lines[..=at].iter().rev().position(&is_header)?;
    let end = lines[start + 1..].iter().position(is_header).map_or(lines.len(), |more| start + 1 + more);
    CONSTRAINTS.contains(&lines[start]).then_some(start..end)
}
