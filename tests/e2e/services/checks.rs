//! Checks that are URLs, and the output of programs in a sandbox, whose host may have no journal.

use crate::harness::{sandbox, watch};
use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;

/// Starts a server whose paths are the statuses of its replies. Returns its port.
fn serve() -> Result<u16, std::io::Error> {
    let listener = TcpListener::bind("127.0.0.1:0")?;
    let port = listener.local_addr()?.port();
    std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let head =
                Vec::from_iter(BufReader::new(&stream).lines().map_while(Result::ok).take_while(|it| !it.is_empty()));
            let status = head.first().and_then(|it| it.get(5..8)).unwrap_or_default();
            // The body never arrives, and the new location does not exist.
            let _ = write!(stream, "HTTP/1.1 {status} x\r\nLocation: http://localhost:1/\r\nContent-Length: 9\r\n\r\n");
        }
    });
    Ok(port)
}

/// Test: only a refused connection means "not running", and no message has the secrets of a URL.
pub fn with_urls() -> Result<(), String> {
    let port = serve().map_err(|error| error.to_string())?;
    let resources = format!(
        "[resources.well]\nrun = 'exec sleep 600'\ncheck = 'http://localhost:{port}/200'\n\
         env.http_proxy = 'http://localhost:1'\n\
         [resources.ill]\nrun = 'exec sleep 600'\ncheck = 'http://me:hunter2@localhost:{port}/503'\n\
         operations = [{{ name = 'start', timeout = '3s' }}]\n\
         [resources.closed]\nstart = 'true'\nstop = 'true'\ncheck = 'tcp://localhost:1'\n"
    );
    sandbox::with(&resources, |sandbox| {
        for (url, code) in [
            (format!("tcp://localhost:{port}"), 0),
            (format!("http://localhost:{port}/302"), 0),
            (format!("http://localhost:{port}/404"), 75),
            (format!("http://localhost:{port}/abc"), 75),
            ("http://localhost:1/".to_owned(), 1),
            ("tcp://127.0.0.1:1".to_owned(), 1),
        ] {
            sandbox.shell("alpha", &format!("echo {url} | paceline check-url"))?.expect_output(code, &[])?;
        }
        for text in ["localhost: http status: 503", "port 1 of localhost: connection refused"] {
            sandbox.wait_for_status("alpha", text, |status| status.to_string().contains(text))?;
        }
        sandbox.wait_for_status("alpha", "well", |status| watch::resource(status, "well")["state"] == "started")?;
        sandbox.expect_steps("alpha", &[("paceline status --json | grep hunter2", 1, &[])])
    })
}

/// Test: `paceline logs` and the first error have the output of programs, also after a restart of the daemon.
pub fn output_of_programs() -> Result<(), String> {
    let resources = "[resources.clock]\nrun = 'n=0; while echo tick $((n += 1)) $TOKEN; do sleep 0.1; done'\n\
                     env.TOKEN = 'hunter2'\nprefer.beta = 'mandatory'\n\
                     [resources.broken]\nrun = 'sleep 1; echo cannot use $TOKEN >&2; exit 1'\nenv.TOKEN = 'hunter2'\n";
    sandbox::with(resources, |sandbox| {
        let error = "first error: cannot use ***";
        sandbox.wait_for_status("alpha", error, |status| status.to_string().contains(error))?;
        let follow = "timeout 60 sh -c 'paceline logs clock --follow --lines 0 | head -n 3'";
        sandbox.expect_steps("alpha", &[(follow, 0, &["clock: tick ", " ***"])])?;
        let kill =
            "kill -9 $(paceline sandbox status | sed -n 's/^ *beta .*pacelined is process \\([0-9]*\\).*/\\1/p')";
        let start = "until paceline sandbox start beta --no-wait; paceline logs clock --node beta; do sleep 0.1; done";
        let restart = format!("{kill} && timeout 60 sh -c '{start}'");
        sandbox.expect_steps("alpha", &[(&restart, 0, &[]), (follow, 0, &["clock: tick "])])?;
        sandbox.expect_steps("alpha", &[("paceline resource failures clock | grep -i signal", 1, &[])])
    })
}

/// Files that [`in_a_container`] requires.
pub const FILES: &[&str] = &["/usr/bin/podman", "/usr/sbin/runc", "/bin/busybox"];

/// Test: a URL is requested in the network of a container, and `paceline logs` has the output of the container.
pub fn in_a_container() -> Result<(), String> {
    let name = format!("box{}", std::process::id());
    let import = format!(
        "mkdir -p image/bin && cp /bin/busybox image/bin && ln -s busybox image/bin/sh && \
         tar -C image -c . | podman import - localhost/{name}"
    );
    let resource = format!(
        "[resources.{name}]\nimage = 'localhost/{name}'\ncheck = 'http://localhost:8099/sh'\nenv.TOKEN = 'hunter2'\n\
         run = 'trap exit TERM; echo hello $TOKEN; busybox httpd -p 8099 -h /bin; busybox sleep 600 & wait'\n\
         engine-options = ['--network=none', '--runtime=runc', '--pids-limit=0', '--ulimit=nofile=1024:1024', \
         '--ulimit=nproc=4096:4096']\n"
    );
    sandbox::with("", |sandbox| {
        sandbox.write("box.toml", &resource)?;
        let apply = "paceline config show | cat - box.toml >all.toml && paceline apply all.toml --wait";
        let logs = format!("timeout 60 sh -c 'until paceline logs {name} | grep hello; do sleep 0.1; done'");
        let failures = format!("paceline resource failures {name}");
        let result = sandbox.expect_steps(
            "alpha",
            &[(&import, 0, &[]), (apply, 0, &[]), (&logs, 0, &["hello ***"]), (&failures, 0, &["no failures"])],
        );
        sandbox.shell("alpha", &format!("paceline resource disable {name} --wait; podman rmi -f localhost/{name}"))?;
        result
    })
}
