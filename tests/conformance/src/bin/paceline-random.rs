//! Generates random clusters, and checks the plans for them.
#![allow(clippy::disallowed_methods, clippy::print_stdout, clippy::print_stderr)]

use conformance::{after, course, large, properties, random, recorded};
use scheduler::situation::Situation;
use std::collections::BTreeMap;
use std::path::Path;
use std::process::ExitCode;

const USAGE: &str = "usage: paceline-random print SEED | check FILE | properties FIRST COUNT | rest FIRST COUNT | rest DIRECTORY | after FIRST COUNT | after DIRECTORY \
                     (each with an optional last argument: FEATURE for that feature only, +FEATURE to add it to the random ones, plain for no features) \
                     | shrink-wrong FILE WORDS | large cold-start|steady|node-failure|chain NODES RESOURCES";

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    run_command(&arguments).unwrap_or_else(|problem| {
        eprintln!("{problem}");
        ExitCode::FAILURE
    })
}

fn run_command(arguments: &[String]) -> Result<ExitCode, String> {
    let number = |at: usize| arguments.get(at).and_then(|text| text.parse::<u64>().ok());
    if let Some(text) = large_cluster(arguments).map(Ok).or_else(|| printed_text(arguments)) {
        print!("{}", text?);
        return Ok(ExitCode::SUCCESS);
    }
    match arguments {
        [word, directory] if word == "after" => {
            print_state_differences(recorded::situations(Path::new(directory))?.into_iter());
            return Ok(ExitCode::SUCCESS);
        }
        [word, directory] if word == "rest" => {
            print_transitions(recorded::situations(Path::new(directory))?.into_iter());
            return Ok(ExitCode::SUCCESS);
        }
        _ => {}
    }
    let printed = arguments.first().is_some_and(|word| word == "print");
    let only = arguments.get(if printed { 2 } else { 3 }).map(String::as_str);
    let known =
        |word: &str| word == "plain" || random::feature_names().contains(&word.strip_prefix('+').unwrap_or(word));
    if let Some(word) = only.filter(|word| !known(word)) {
        return Err(format!("unknown feature {word}; known features: plain, {}", random::feature_names().join(", ")));
    }
    match (arguments.first().map(String::as_str), number(1), number(2)) {
        (Some("print"), Some(seed), _) => print!("{}", random::cib_with_features(seed, only)),
        (Some("properties"), Some(first), Some(count)) => return Ok(check_properties(first, count, only)),
        (Some("rest"), Some(first), Some(count)) => {
            let read = |seed: u64| Some((seed.to_string(), random_situation(seed, only).1.ok()?));
            print_transitions((first..first + count).filter_map(read));
        }
        (Some("after"), Some(first), Some(count)) => {
            let read = |seed: u64| Some((seed.to_string(), random_situation(seed, only).1.ok()?));
            print_state_differences((first..first + count).filter_map(read));
        }
        _ => return Err(USAGE.to_owned()),
    }
    Ok(ExitCode::SUCCESS)
}

/// Handles `large EVENT NODES RESOURCES`: returns a large cluster for benchmarks.
fn large_cluster(arguments: &[String]) -> Option<String> {
    let [word, event, nodes, resources] = arguments else { return None };
    let event = large::ClusterEvent::parse(event).filter(|_| word == "large")?;
    let (nodes, resources) = (nodes.parse().ok()?, resources.parse().ok()?);
    (nodes > 0).then(|| large::cib(event, nodes, resources))
}

fn random_situation(seed: u64, only: Option<&str>) -> (String, Result<Situation, String>) {
    let xml = random::cib_with_features(seed, only);
    let read = import::read(&xml).map_err(|error| error.to_string());
    let read = read.map(|mut situation| {
        situation.now_ms = random::NOW * 1000;
        situation
    });
    (xml, read)
}

fn check_properties(first: u64, count: u64, only: Option<&str>) -> ExitCode {
    let mut bad = 0;
    let mut again: BTreeMap<properties::FollowUp, u64> = BTreeMap::new();
    for seed in first..first + count {
        let found = match random_situation(seed, only).1 {
            Ok(situation) => properties::check_situation(&situation, seed),
            Err(problem) => {
                properties::PropertyReport { wrong: vec![problem], ..properties::PropertyReport::default() }
            }
        };
        bad += u32::from(!found.wrong.is_empty());
        for line in found.wrong {
            println!("{seed}: {line}");
        }
        for line in found.doubts {
            println!("{seed}: possible violation: {line}");
        }
        found.later.into_iter().for_each(|later| *again.entry(later).or_default() += 1);
    }
    for (later, count) in again {
        println!("{count} clusters need another transition ({later:?})");
    }
    println!("{bad} of {count} clusters violate a rule");
    if bad == 0 { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

/// Prints the differences between the computed and the recorded state after the first transition of each cluster.
fn print_state_differences(clusters: impl Iterator<Item = (String, Situation)>) {
    for (name, situation) in clusters {
        after::state_differences(&situation).iter().for_each(|line| println!("{name}: {line}"));
    }
}

/// Prints how many transitions the clusters need until they are idle, and the actions if there are several.
fn print_transitions(clusters: impl Iterator<Item = (String, Situation)>) {
    let mut needed: BTreeMap<String, u64> = BTreeMap::new();
    for (name, situation) in clusters {
        let course = course::simulate_course(&situation, None, |_, _, _| {});
        let number = course.transitions.len();
        let end = if course.end == course::CourseEnd::Rest { String::new() } else { format!(", {:?}", course.end) };
        *needed.entry(format!("{number}{end}")).or_default() += 1;
        if number > 1 {
            for (at, actions) in course.transitions.iter().enumerate() {
                println!("{name} {}/{number}{end}: {}", at + 1, actions.done.join(", "));
            }
        }
    }
    for (number, clusters) in needed {
        println!("{clusters} clusters need {number} transitions");
    }
}

/// Handles the commands for one CIB: `check` and `shrink-wrong`.
fn printed_text(arguments: &[String]) -> Option<Result<String, String>> {
    match arguments {
        [word, file] if word == "check" => Some(describe_violations(file)),
        [word, file, words] if word == "shrink-wrong" => Some(shrink_violation(file, words)),
        _ => None,
    }
}

/// Returns the rules that the plans for a CIB violate, one per line.
fn describe_violations(file: &str) -> Result<String, String> {
    let text = std::fs::read_to_string(file).map_err(|error| format!("cannot read {file}: {error}"))?;
    let situation = Situation { now_ms: random::NOW * 1000, ..import::read(&text).map_err(|it| it.to_string())? };
    let found = properties::check_situation(&situation, 0);
    Ok(found.wrong.iter().chain(&found.doubts).fold(String::new(), |text, line| text + line + "\n"))
}

/// Removes everything from a CIB that is not needed for a `properties` violation that contains `words`.
fn shrink_violation(file: &str, words: &str) -> Result<String, String> {
    let text = std::fs::read_to_string(file).map_err(|error| format!("cannot read {file}: {error}"))?;
    properties::shrink_violation(&text, random::NOW * 1000, words)
}
