//! Finds source files that no `mod` declares, and that are therefore never compiled.

use super::{Broken, Source};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// Reports files that belong to no program or library.
pub fn check(sources: &[Source], broken: &mut Vec<Broken>) {
    let roots = find_roots(sources);
    for source in sources.iter().filter(|source| source.path.extension().is_some_and(|end| end == "rs")) {
        let path = &source.path;
        if !roots.contains(path) && !sources.iter().any(|parent| declares(parent, path, &roots)) {
            let rule = "no `mod` reaches this file: declare it, or remove it".to_owned();
            broken.push(Broken { place: path.display().to_string(), rule });
        }
    }
}

/// Returns the first file of every program, library and test, by cargo's defaults or as set in a manifest.
fn find_roots(sources: &[Source]) -> BTreeSet<PathBuf> {
    let mut roots = BTreeSet::new();
    for Source { path, text } in sources {
        let Some(folder) = path.parent() else { continue };
        if path.ends_with("Cargo.toml") {
            let named = text.lines().filter_map(|line| line.strip_prefix("path = \"")?.strip_suffix('"'));
            roots.extend(named.map(|name| folder.join(name)));
        }
        // A test program must be in the manifest. Cargo does not look for them, so that each package has only one.
        let by_name = ["src/lib.rs", "src/main.rs", "build.rs"].iter().any(|name| path.ends_with(name));
        let by_folder = ["bin", "benches", "examples"].iter().any(|name| folder.ends_with(name));
        if by_name || by_folder {
            roots.insert(path.clone());
        }
    }
    roots
}

/// Returns `true` if `parent` declares the module in `path`, and is the file that must do so.
fn declares(parent: &Source, path: &Path, roots: &BTreeSet<PathBuf>) -> bool {
    let (Some(folder), Some(name)) = (path.parent(), path.file_stem().and_then(|name| name.to_str())) else {
        return false;
    };
    let beside =
        parent.path.parent() == Some(folder) && (roots.contains(&parent.path) || parent.path.ends_with("mod.rs"));
    let above = parent.path == folder.with_extension("rs");
    (beside || above) && parent.text.lines().any(|line| line.trim().ends_with(&format!("mod {name};")))
}

#[cfg(test)]
mod tests {
    use super::{Broken, Source, check};

    #[test]
    fn a_file_that_nobody_declares_is_found() {
        let files = [
            ("a/src/lib.rs", "mod one;\npub mod two;\n"),
            ("a/src/one.rs", "mod inner;\n"),
            ("a/src/one/inner.rs", ""),
            ("a/src/one/forgotten.rs", ""),
            ("a/src/two.rs", ""),
            ("a/Cargo.toml", "path = \"tests/main.rs\"\n"),
            ("a/tests/main.rs", "mod three;"),
            ("a/tests/three.rs", ""),
            ("a/tests/second_program.rs", ""),
            ("a/tests/third/main.rs", ""),
            ("b/Cargo.toml", "path = \"play/start.rs\"\n"),
            ("b/play/start.rs", "mod scene;\n"),
            ("b/play/scene.rs", ""),
        ];
        let sources = files.map(|(path, text)| Source { path: path.into(), text: text.to_owned() });
        let mut broken: Vec<Broken> = Vec::new();
        check(&sources, &mut broken);
        let places: Vec<&str> = broken.iter().map(|it| it.place.as_str()).collect();
        assert_eq!(places, ["a/src/one/forgotten.rs", "a/tests/second_program.rs", "a/tests/third/main.rs"]);
    }
}
