//! Checks the links of all Markdown files, the pages that other files name, and the table of contents of the book.

use super::{Broken, Source};
use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Component, Path, PathBuf};

/// Directory of the book.
const BOOK: &str = "docs/";

/// Table of contents of the book.
const SUMMARY: &str = "docs/SUMMARY.md";

/// Anchors and links of a Markdown file.
#[derive(Default)]
struct Page {
    anchors: BTreeSet<String>,
    /// Targets of links and images, with their offsets in the file.
    links: Vec<(usize, String)>,
}

/// Checks all links. `exists` returns `true` for the path of a file or directory of the project.
pub fn check(sources: &[Source], exists: impl Fn(&Path) -> bool, broken: &mut Vec<Broken>) {
    let markdown = sources.iter().filter(|source| source.path.extension().is_some_and(|end| end == "md"));
    let pages: BTreeMap<&Path, Page> = markdown.map(|source| (source.path.as_path(), read(&source.text))).collect();
    let mut listed = BTreeSet::from([PathBuf::from(SUMMARY)]);
    // The tests in this file name pages that do not exist.
    for source in sources.iter().filter(|source| source.path != Path::new(file!())) {
        let links = pages.get(source.path.as_path()).into_iter().flat_map(|page| &page.links);
        let links = links.filter(|(_, target)| !target.contains(':'));
        let links = links.map(|(at, target)| (*at, source.path.as_path(), target.clone()));
        let named = named_pages(&source.text).into_iter().map(|(at, target)| (at, Path::new(""), target));
        for (at, base, target) in links.chain(named) {
            let (file, anchor) = target.split_once('#').unwrap_or((&target, ""));
            let file = resolve(base, file);
            let has_anchor = pages.get(file.as_path()).is_some_and(|page| page.anchors.contains(anchor));
            let problem = if !exists(&file) {
                Some("there is no such file")
            } else if !anchor.is_empty() && !has_anchor {
                Some("the page has no such heading")
            } else if base.starts_with(BOOK) && !file.starts_with(BOOK) {
                Some("the built book does not contain this file")
            } else {
                None
            };
            if let Some(problem) = problem {
                let place = format!("{}:{}", source.path.display(), source.text[..at].matches('\n').count() + 1);
                broken.push(Broken { place, rule: format!("broken link to {target}: {problem}") });
            }
            if base == Path::new(SUMMARY) {
                listed.insert(file);
            }
        }
    }
    for path in pages.keys().filter(|path| path.starts_with(BOOK) && !listed.contains(**path)) {
        broken
            .push(Broken { place: path.display().to_string(), rule: format!("not in the book: add it to {SUMMARY}") });
    }
}

fn read(text: &str) -> Page {
    let (mut page, mut heading) = (Page::default(), None);
    for (event, range) in Parser::new_ext(text, Options::ENABLE_TABLES).into_offset_iter() {
        match event {
            Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) => {
                page.links.push((range.start, dest_url.into_string()));
            }
            Event::Start(Tag::Heading { .. }) => heading = Some(String::new()),
            Event::Text(part) | Event::Code(part) => heading.iter_mut().for_each(|title| title.push_str(&part)),
            Event::End(TagEnd::Heading(_)) => page.anchors.extend(heading.take().map(|title| anchor(&title))),
            _ => {}
        }
    }
    page
}

/// Returns the anchor that mdBook and forges give to a heading.
fn anchor(title: &str) -> String {
    let kept = title.chars().filter(|c| c.is_alphanumeric() || matches!(c, ' ' | '-' | '_'));
    kept.collect::<String>().to_lowercase().replace(' ', "-")
}

/// Returns the files of the book that a text names, with their offsets. `"Title" in FILE` names a heading.
fn named_pages(text: &str) -> Vec<(usize, String)> {
    let is_part = |c: char| c.is_alphanumeric() || "/.-_#".contains(c);
    let named = text.match_indices(BOOK).filter_map(|(at, _)| {
        let path = text[at..].split(|c| !is_part(c)).next()?.trim_end_matches('.');
        let title = text[..at].strip_suffix("\" in ").and_then(|before| before.rsplit('"').next());
        Some((at, title.map_or_else(|| path.to_owned(), |title| format!("{path}#{}", anchor(title)))))
    });
    named.collect()
}

/// Returns the path from the root of the project for a link in the file `base`.
fn resolve(base: &Path, link: &str) -> PathBuf {
    let mut path = base.to_owned();
    if !link.is_empty() {
        path.pop();
    }
    for part in Path::new(link).components() {
        if part != Component::ParentDir || !path.pop() {
            path.push(part);
        }
    }
    path
}

#[cfg(test)]
mod tests {
    use super::{Source, check};

    /// Returns the number of broken rules after a file was added to a small book.
    fn count(path: &str, text: &str) -> usize {
        let files = [
            ("docs/SUMMARY.md", "- [A](a.md)\n  - [B](a/b.md)\n"),
            ("docs/a.md", "# A\n\n## The `[big]` one\n\n```\n# code\n```\n"),
            ("docs/a/b.md", ""),
            ("README.md", ""),
        ];
        let files = files.into_iter().filter(|file| file.0 != path).chain([(path, text)]);
        let sources: Vec<Source> = files.map(|(path, text)| Source { path: path.into(), text: text.into() }).collect();
        let mut broken = Vec::new();
        check(&sources, |path| sources.iter().any(|source| source.path == path), &mut broken);
        broken.len()
    }

    #[test]
    fn each_kind_of_broken_link_is_found() {
        assert_eq!(count("docs/a/b.md", "# B\n[x](../a.md#the-big-one) [x](#b) [x](https://example.com) `[x](y)`"), 0);
        assert_eq!(count("docs/a/b.md", "[x](a.md)"), 1, "file");
        assert_eq!(count("docs/a/b.md", "![x](b.png)"), 1, "image");
        assert_eq!(count("docs/a/b.md", "[x](../a.md#code)"), 1, "anchor");
        assert_eq!(count("docs/a/b.md", "[x](../../README.md)"), 1, "outside of the book");
        assert_eq!(count("docs/c.md", ""), 1, "table of contents");
        assert_eq!(count("a.rs", r#"hint("see \"The big one\" in docs/a.md, or docs/a/b.md.")"#), 0);
        assert_eq!(count("a.rs", r#"hint("see \"Another\" in docs/a.md, or docs/b.md")"#), 2, "messages");
    }
}
