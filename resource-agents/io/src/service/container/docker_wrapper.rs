//! Finds the containers that agents, commands and programs start with docker. These are descendants of docker's
//! daemon, so a script named `docker`, first in their `PATH`, writes a filter for `docker ps` to a file.

use super::scope::{call_engine, is_container};
use crate::service::process_identity::ProcessIdentity;
use std::path::Path;
use std::time::Duration;

/// Environment variable with the path of the file.
pub(in crate::service) const FILTERS: &str = "PACELINE_DOCKER_FILTERS";

/// Timeout of a request. It must be short, because the result of an operation waits for it.
const TIMEOUT: Duration = Duration::from_secs(3);

/// New containers get a label. Of existing ones, only those count that do not run yet.
const SCRIPT: &str = r#"file=$PACELINE_DOCKER_FILTERS
add() { grep -qsxF "$1" "$file" || echo "$1" >>"$file"; }
case "$1 $2" in "container run" | "container start") shift ;; esac
case ${file:+$1} in
run) shift; add "label=paceline.service=$PACELINE_SERVICE"; set -- run "--label=paceline.service=$PACELINE_SERVICE" "$@" ;;
start)
    stopped='{{if not .State.Running}}id={{.Id}}{{end}}'
    for filter in $(shift; "$real" container inspect --format "$stopped" -- "$@" 2>/dev/null); do add "$filter"; done
esac
exec "$real" "$@"
"#;

/// Returns the text of the script that calls the program at `real`.
#[must_use]
pub fn docker_wrapper(real: &Path) -> String {
    format!("#!/bin/sh\n# made by pacelined, to find the containers of a resource\nreal='{}'\n{SCRIPT}", real.display())
}

/// Returns the main processes of the running containers that match a filter in this file.
pub(in crate::service) async fn find_docker_containers(filters: &Path) -> Vec<ProcessIdentity> {
    let Ok(filters) = std::fs::read_to_string(filters) else { return Vec::new() };
    let mut ids = String::new();
    for filter in filters.lines() {
        ids += &call_engine("docker", &["ps", "--quiet", "--filter", filter], TIMEOUT).await.unwrap_or_default();
    }
    let mut found = Vec::new();
    for id in ids.lines() {
        let pid = call_engine("docker", &["container", "inspect", "--format={{.State.Pid}}", id], TIMEOUT).await;
        found
            .extend(pid.and_then(|pid| ProcessIdentity::find(pid.trim().parse().ok()?)).filter(|it| is_container(*it)));
    }
    found
}
