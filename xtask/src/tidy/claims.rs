//! Checks that each claim in `SECURITY.md` names tests that exist.

use super::{Broken, Source};

const PAGE: &str = "SECURITY.md";

/// Header of the table of claims. Its last column has functions as code, and end-to-end tests in quotes.
const HEADER: &str = "| attacker | cannot | tests |";

pub fn check(sources: &[Source], broken: &mut Vec<Broken>) {
    let page = sources.iter().find(|source| source.path.as_os_str() == PAGE).map_or("", |source| &source.text);
    let exists =
        |text: String| sources.iter().any(|it| it.path.extension() == Some("rs".as_ref()) && it.text.contains(&text));
    let mut report = |rule: String| broken.push(Broken { place: PAGE.to_owned(), rule });
    let Some((_, table)) = page.split_once(HEADER) else { return report(format!("has no table `{HEADER}`")) };
    for row in table.lines().skip(2).take_while(|line| line.starts_with('|')) {
        let cell = row.rsplit('|').nth(1).unwrap_or_default();
        let functions = cell.split('`').skip(1).step_by(2).map(|name| format!("fn {name}("));
        let tests: Vec<_> =
            functions.chain(cell.split('"').skip(1).step_by(2).map(|name| format!("\"{name}\""))).collect();
        if tests.is_empty() || !tests.into_iter().all(exists) {
            report(format!("names no test, or one that does not exist: {row}"));
        }
    }
}
