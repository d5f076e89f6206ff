//! The HTTP interface of the daemon, used by other programs than `paceline`, and through ssh.

use crate::harness::sandbox::{Sandbox, poll_until, service, with};

const CURL: &str = "/usr/bin/curl";
const PYTHON: &str = "/usr/bin/python3";

pub const FILES: &[&str] = &[CURL];
pub const GENERATOR: &[&str] = &[PYTHON];

pub const OPENSSH: &[&str] = &["/usr/bin/ssh", "/usr/sbin/sshd"];

/// Creates keys, and a program `ssh` that logs in to an `sshd` of its own. The host `off` cannot be reached.
pub const SET_UP_SSH: &str = r#"set -e
mkdir -p /run/sshd config/paceline
printf '[clusters]\nshop = ["off", "alpha"]\nbank = ["off"]\n' >config/paceline/clusters.toml
ssh-keygen -q -t ed25519 -N '' -f key
cat >sshd_config <<END
HostKey $PWD/key
AuthorizedKeysFile $PWD/key.pub
StrictModes no
SetEnv PATH=$PATH PACELINE_SOCKET=$PACELINE_SOCKET
END
cat >ssh_config <<END
Host off
ProxyCommand false
Host *
ProxyCommand /usr/sbin/sshd -i -f $PWD/sshd_config
IdentityFile $PWD/key
StrictHostKeyChecking no
UserKnownHostsFile /dev/null
LogLevel ERROR
END
printf '#!/bin/sh\nexec /usr/bin/ssh -F %s/ssh_config "$@"\n' $PWD >ssh
chmod +x ssh
"#;

/// Runs a shell command, and fails unless it prints these texts.
fn run(cluster: &Sandbox, line: &str, expected: &[&str]) -> Result<(), String> {
    cluster.shell("alpha", line)?.expect_output(0, expected)
}

/// Test: requests of curl, events without a gap, and conditions.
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

        let code = |request: &str| format!("{curl}/{request} -w ' %{{http_code}}'");
        run(cluster, &code("cleanup -d '{\"resouce\":\"db\"}'"), &["unknown field `resouce`", " 400"])?;
        run(cluster, &code("explode"), &[" 404"])?;
        run(cluster, &code("restart -d '{\"resource\":\"db\",\"dry_run\":true}'"), &["stop db on beta", " 200"])?;
        let address = format!("127.9.9.9:{}", 20_000 + std::process::id() % 10_000);
        let balancer = format!(
            "paceline metrics --listen {address} & trap 'kill $!' EXIT
             curl -s --retry 9 --retry-connrefused -w '%{{http_code}} ' {address}/health
             curl -s -w '%{{http_code}} ' {address}/health?resource=db {address}/status"
        );
        run(cluster, &balancer, &["ok\n200 db is not running on alpha\n503 ", "404"])?;
        let truncated = "paceline config show | sed '/^.resources.db/,$d' | paceline apply -";
        cluster.shell("alpha", truncated)?.expect_output(2, &["removes 1 of 1 resource from the cluster e2e"])?;
        cluster
            .shell("alpha", "paceline wait db stopped --timeout 1s")?
            .expect_output(1, &["db is started on beta"])?;

        // A script that asks about one resource, and a program that follows it.
        run(cluster, "paceline status db beta --section nodes,resources", &["beta", "started", "for "])?;
        let watch = "paceline status db --watch --json >changes & sleep 1; paceline resource disable db --wait; sleep 1; kill $!
                     grep -c since_ms changes; head -n 1 changes; tail -n 1 changes";
        run(cluster, watch, &["\"state\":\"started\"", "\"state\":\"stopped\""])?;
        cluster.shell("alpha", "paceline status db")?.expect_output(5, &["db", "disabled  "])?;
        cluster.shell("alpha", "paceline status none")?.expect_output(1, &["there is no node or resource none"])
    })
}

/// Test: `--cluster` and the console with OpenSSH. No process outlasts its connection.
pub fn through_ssh() -> Result<(), String> {
    with(&service("db", ""), |cluster| {
        run(cluster, SET_UP_SSH, &[])?;
        let remote = "env PATH=$PWD:$PATH XDG_CONFIG_HOME=$PWD/config PACELINE_SOCKET=none paceline --cluster";
        run(cluster, &format!("{remote} shop wait db started"), &["db started"])?;
        (0..5).try_for_each(|_| run(cluster, &format!("{remote} shop status 2>&1 | cat"), &["db", "started"]))?;
        run(cluster, &format!("{remote} shop resource restart db --wait"), &["db"])?;
        cluster.shell("alpha", &format!("{remote} bank status"))?.expect_output(3, &["cannot reach any host"])?;
        cluster.shell("alpha", &format!("{remote} none status"))?.expect_output(1, &["bank, shop"])?;
        let console =
            "mkfifo input link; ./ssh alpha paceline --socket $PACELINE_SOCKET console --port 0 <>input >link &
                       head -n 1 link; kill $!";
        run(cluster, console, &["http://127.0.0.1:"])?;
        let left = || cluster.shell("alpha", "pgrep -af \"$PWD/.*(_config|console)\"").map(|it| it.out);
        poll_until(|| Ok(left()?.is_empty()), || format!("processes are left: {:?}", left()))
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
