//! The HTTP interface of the daemon, used by other programs than `paceline`, and through ssh.

use crate::harness::sandbox::{Sandbox, service, with};
use std::fs;
use std::os::unix::fs::PermissionsExt;

const CURL: &str = "/usr/bin/curl";
const PYTHON: &str = "/usr/bin/python3";

pub const FILES: &[&str] = &[CURL];
pub const GENERATOR: &[&str] = &[PYTHON];

/// Replaces ssh: runs the command here, unless the host is called "off".
pub const SSH: &str = "#!/bin/sh
while [ \"$1\" != -- ]; do shift; done
[ \"$2\" != off ] || exit 255
shift 2
exec \"$@\"
";

/// Runs a shell command, and fails unless it prints these texts.
fn run(cluster: &Sandbox, line: &str, expected: &[&str]) -> Result<(), String> {
    cluster.shell("alpha", line)?.expect_output(0, expected)
}

/// Test: requests of curl, events without a gap, conditions, and a cluster that ssh connects to.
pub fn other_programs() -> Result<(), String> {
    with(&service("db", "prefer = { beta = 100 }"), |cluster| {
        let curl = "curl -sN --unix-socket $PACELINE_SOCKET http://localhost";
        run(cluster, "paceline wait db runs on beta", &["db runs on beta"])?;
        run(cluster, &format!("{curl}/status"), &["{\"response\":\"summary\"", "\"name\":\"db\""])?;
        run(cluster, &format!("{curl}/restart -d '{{\"resource\":\"db\"}}'"), &["{\"response\":\"done\""])?;
        let status = format!("{curl}/restart -d '{{\"resource\":\"none\"}}' -o /dev/null -w '%{{http_code}}'");
        run(cluster, &status, &["404"])?;
        run(cluster, "paceline wait", &[])?;
        // The events from the third to last one on, as a browser continues after a lost connection.
        let continued = format!(
            "known=$({curl}/stored-events | grep -o '\"number\":[0-9]*' | tail -n 3 | head -n 1 | cut -d : -f 2)
             {curl}/events --max-time 1 -H \"Last-Event-ID: $known\" >later || true
             grep -c ^id: later; cat later"
        );
        run(cluster, &continued, &["2\n", "\"response\":\"events-begin\",\"missed\":false"])?;
        let gap = format!("{curl}/events?since=7 --max-time 1 | head -n 1");
        run(cluster, &gap, &["\"missed\":true"])?;

        let ssh = cluster.write("ssh", SSH)?;
        fs::set_permissions(ssh, fs::Permissions::from_mode(0o755)).map_err(|error| error.to_string())?;
        fs::create_dir_all(cluster.base.join("paceline")).map_err(|error| error.to_string())?;
        cluster.write("paceline/clusters.toml", "[clusters]\nshop = [\"off\", \"alpha\"]\nbank = [\"off\"]\n")?;
        let remote = "env PATH=$PWD:$PATH XDG_CONFIG_HOME=$PWD paceline --cluster";
        run(cluster, &format!("{remote} shop status"), &["db", "started"])?;
        run(cluster, &format!("{remote} shop resource restart db --wait"), &["db"])?;
        run(cluster, &format!("{remote} shop wait db started"), &["db started"])?;
        cluster.shell("alpha", &format!("{remote} bank status"))?.expect_output(3, &["cannot reach any host"])?;
        cluster.shell("alpha", &format!("{remote} none status"))?.expect_output(1, &["bank, shop"])?;
        cluster
            .shell("alpha", "paceline wait db stopped --timeout 1s")?
            .expect_output(1, &["db is started on beta"])?;

        // A script that asks about one resource, and a program that follows it.
        run(cluster, "paceline status db beta --section nodes,resources", &["beta", "started", "for "])?;
        let watch = "paceline status db --watch --json >changes & sleep 1; paceline resource disable db --wait; sleep 1; kill $!
                     grep -c since_ms changes; head -n 1 changes; tail -n 1 changes";
        run(cluster, watch, &["\"state\":\"started\"", "\"state\":\"stopped\""])?;
        cluster.shell("alpha", "paceline status db")?.expect_output(5, &["db", "stopped"])?;
        cluster.shell("alpha", "paceline status none")?.expect_output(1, &["there is no node or resource none"])
    })
}

/// Uses a client that `openapi-python-client` has generated.
const CLIENT: &str = "
import sys, httpx
sys.path.insert(0, 'client')
from paceline_client import Client
from paceline_client.api.default import operations, restart, status, wait_idle
from paceline_client.models import DoneResponse, RestartBody, SummaryResponse
transport = httpx.HTTPTransport(uds=sys.argv[1])
with Client('http://localhost', httpx_args={'transport': transport}, timeout=60) as client:
    def starts():
        reply = operations.sync(client=client, resource='db')
        return [operation.result.call for operation in reply.operations if operation.name == 'start']
    before = starts()
    assert isinstance(restart.sync(client=client, body=RestartBody(resource='db')), DoneResponse)
    assert isinstance(wait_idle.sync(client=client, timeout_ms=50000), DoneResponse)
    summary = status.sync(client=client)
    assert isinstance(summary, SummaryResponse), summary
    assert [resource.state for resource in summary.resources] == ['started'], summary.resources
    assert max(starts()) > max(before), (before, starts())
    refused = restart.sync(client=client, body=RestartBody(resource='none'))
    assert refused.kind == 'not-found', refused
print('restarted')
";

/// Test: a client that is generated from `docs/openapi.json` restarts a resource and waits for it. Needs the network.
pub fn generated_client() -> Result<(), String> {
    with(&service("db", ""), |cluster| {
        cluster.write("client.py", CLIENT)?;
        run(cluster, "paceline wait", &[])?;
        run(cluster, "paceline generate openapi >openapi.json", &[])?;
        run(cluster, "python3 -m venv tools && tools/bin/pip install --quiet openapi-python-client==0.29.1", &[])?;
        // Fails if the generator drops a schema.
        let generate = "PATH=$PWD/tools/bin:$PATH openapi-python-client generate --path openapi.json --output-path \
                        client --fail-on-warning";
        run(cluster, generate, &[])?;
        run(cluster, "tools/bin/python client.py $PACELINE_SOCKET", &["restarted"])
    })
}
