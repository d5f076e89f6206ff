//! Hints for commands that users know from other programs.

use crate::failure::Failure;

/// Words that are no command, and the hint for them. `NAME` stands for the next word.
const POINTERS: &[(&[&str], &str)] = &[
    (&["resource stop"], "use: paceline resource disable NAME"),
    (&["resource start"], "use: paceline resource enable NAME"),
    (&["resource list", "resource status", "resource show"], "use: paceline status; for agents: paceline agent list"),
    (&["resource failcount reset"], "use: paceline resource cleanup NAME"),
    (&["resource failcount show", "resource failcount"], "use: paceline resource failures NAME"),
    (&["node list", "node status", "cluster status"], "use: paceline status"),
    (&["node unstandby", "node unmaintenance"], "use: paceline node online NAME"),
    (&["job create"], "add [jobs.NAME] to the cluster file: paceline config edit"),
    (&["cluster start"], "run on NAME: paceline cluster start; if its host is off: paceline fencing on NAME"),
    (&["resource master"], "use: paceline resource promotable RESOURCE NAME"),
    (&["resource bundle"], "use: paceline resource create RESOURCE image=IMAGE replicas=COUNT"),
    (&["resource describe", "stonith describe"], "use: paceline agent describe NAME"),
    (&["resource agents", "resource providers", "resource standards", "stonith list"], "use: paceline agent list"),
    (&["resource move-with-constraint"], "use: paceline resource move NAME NODE --keep"),
    (&["resource debug-start"], "use: paceline resource debug start NAME"),
    (&["resource debug-stop"], "use: paceline resource debug stop NAME"),
    (&["resource debug-monitor"], "use: paceline resource debug monitor NAME"),
    (&["constraint show", "constraint list"], "use: paceline constraint config"),
    (&["property show", "property list"], "use: paceline property config"),
    (&["stonith show"], "use: paceline fencing status; or: paceline fencing config"),
    (&["stonith sbd"], "use: paceline fencing create DEVICE sbd devices=DISK nodes=all; see docs/fencing.md"),
    (&["stonith cleanup", "stonith refresh"], "fence devices keep no failures; see: paceline fencing status"),
    (&["booth"], "grant tickets by hand: paceline ticket grant TICKET"),
    (&["cluster cib"], "use: paceline config draft FILE"),
    (&["cluster cib-push"], "use: paceline apply FILE"),
    (&["cluster verify"], "use: paceline validate FILE"),
    (&["cluster standby"], "use: paceline node standby NAME"),
    (&["cluster unstandby"], "use: paceline node online NAME"),
    (
        &["cluster setup", "cluster auth", "host auth"],
        "use: paceline cluster init CLUSTER; then: paceline cluster invite",
    ),
    (&["cluster node add"], "use: paceline cluster invite"),
    (&["cluster node add-remote", "cluster node add-guest"], "use: paceline cluster invite --remote"),
    (&["cluster node remove", "cluster node delete"], "use: paceline node remove NAME"),
    (&["quorum device"], "add [quorum.arbiter] to the cluster file: see docs/arbiter.md"),
];

/// Returns the error for a command line that was not understood, if there is a hint for it.
pub(super) fn find_pointer(words: &[String]) -> Option<Failure> {
    let line = format!("{} ", words.join(" "));
    let mut all = POINTERS.iter().flat_map(|(wrong, hint)| wrong.iter().map(move |wrong| (wrong, hint)));
    all.find_map(|(wrong, hint)| {
        let name =
            line.split_once(&format!(" {wrong} "))?.1.split_whitespace().next().filter(|it| !it.starts_with('-'));
        let message =
            format!("there is no command `{}`", [*wrong].into_iter().chain(name).collect::<Vec<_>>().join(" "));
        Some(Failure::usage(message).hint(hint.replace("NAME", name.unwrap_or("NAME"))))
    })
}
