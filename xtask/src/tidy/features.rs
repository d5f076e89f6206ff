//! Checks that each crate has the same features, whichever package is selected. Otherwise, cargo builds it once for
//! each variant, and with it all code above it.

use super::Broken;
use crate::workspace::{cargo, package_names, run_tool};
use anyhow::Result;
use std::collections::{BTreeMap, BTreeSet};

/// Reports each crate that has several sets of features.
pub fn check(broken: &mut Vec<Broken>) -> Result<()> {
    let mut trees = String::new();
    for package in package_names()? {
        trees += &run_tool(&mut cargo(&["tree", "--prefix=none", "--format={p}|{f}|", "--package", &package]))?;
    }
    for (name, features) in find_varying(&trees) {
        broken.push(Broken {
            place: "xtask/workspace-hack/Cargo.toml".to_owned(),
            rule: format!(
                "{name} is built in several variants: enable its features {features:?} here, and check that \
                 each package has the dev-dependency workspace-hack"
            ),
        });
    }
    Ok(())
}

/// Returns the crates that have some features only in a part of the lines, with these features. Each line has the form
/// `NAME|FEATURE,FEATURE|`.
fn find_varying(trees: &str) -> BTreeMap<&str, BTreeSet<&str>> {
    let (mut first, mut varying) = (BTreeMap::new(), BTreeMap::<_, BTreeSet<_>>::new());
    for (name, rest) in trees.lines().filter_map(|line| line.rsplit_once('|')?.0.rsplit_once('|')) {
        let features: BTreeSet<&str> = rest.split_terminator(',').collect();
        for feature in first.entry(name).or_insert_with(|| features.clone()).symmetric_difference(&features) {
            varying.entry(name).or_default().insert(*feature);
        }
    }
    varying
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_feature_that_only_some_packages_enable_is_found() {
        let trees = "a v1|std|\nb v1||\nb v2|net|\n[dev-dependencies]\na v1|std| (*)\nb v1|fs,std|\n";
        assert_eq!(super::find_varying(trees), [("b v1", ["fs", "std"].into())].into());
    }
}
