//! Applications from compose files on three hosts, with a real registry. The images are stand-ins made of busybox, and
//! the volume is a bind mount of a directory that all hosts have. `volumes::guide` has a real one.

use crate::harness::hosts::{Hosts, NODES, SERVICE};
use crate::harness::page::{self, PageHosts};
use crate::harness::programs::run;
use crate::harness::registry::{REGISTRY, Registry, set_up_docker, set_up_podman};
use crate::harness::systemd_host;
use crate::postgresql::database::{primary_with, wait_for};
use crate::postgresql::guide::{run_sections, run_text};
use std::fs;
use std::time::{Duration, Instant};

/// Files that the tests require.
pub const FILES: &[&str] = &[
    systemd_host::NSPAWN,
    "/usr/bin/podman",
    "/usr/sbin/dockerd",
    "/usr/lib/podman/aardvark-dns",
    "/usr/sbin/iptables",
    "/usr/bin/docker-registry",
    "/bin/busybox",
];

/// Files that the guide requires.
pub const FILES_OF_GUIDE: &[&str] =
    &[FILES[0], FILES[1], FILES[3], FILES[4], FILES[5], FILES[6], "/usr/lib/postgresql/15/bin/psql"];

/// Defines `publish NAME LINES`, which builds an image from `/tmp/image` and moves it to the registry.
const PUBLISH: &str = r#"mkdir -p /tmp/image/bin /tmp/image/tmp /tmp/image/www/cgi-bin; cd /tmp/image
cp /bin/busybox bin; bin/busybox --install bin
publish() {
    printf "FROM scratch\nCOPY . /\n$2\n" >../Containerfile
    build="podman --root /tmp/build --runroot /tmp/build-run --storage-driver vfs"
    $build build --quiet --format docker --file ../Containerfile --tag $1 . >/dev/null
    $build push --quiet --tls-verify=false $1 10.77.0.4:5000/$1
}
"#;

/// Image with three roles. `store` adds the query to its notes, and `web` passes it on. `cache` starts slowly.
const NOTES: &str = r#"cat >entry <<'END'
#!/bin/sh
trap exit TERM
[ $# = 2 -a -z "$2" ] || exit 1
echo $1 >/tmp/role
[ $1 != cache ] || sleep 1
[ $1 != web ] || wget -qO- http://cache/cgi-bin/add || exit 2
[ $1 != store ] || echo "/:web:$(cat /run/secrets/password)" >/etc/httpd.conf
httpd -p 80 -h /www && : >/tmp/healthy
sleep 1d & wait
END
cat >www/cgi-bin/add <<'END'
#!/bin/sh
echo
case $(cat /tmp/role) in
store) [ -z "$QUERY_STRING" ] || echo -n "$QUERY_STRING " >>/data/notes; cat /data/notes ;;
web) wget -qO- "$STORE/cgi-bin/add?$QUERY_STRING" && echo "$GREETING $PLACE" ;;
esac
END
chmod +x entry www/cgi-bin/add
image='ENTRYPOINT ["/entry"]\nHEALTHCHECK --interval=1h --retries=2 CMD ["/bin/test", "-e", "/tmp/healthy"]'
"#;

const COMPOSE: &str = r#"name: notes
x-common: &common
  image: 10.77.0.4:5000/notes:${RELEASE:-1}
services:
  web:
    <<: *common
    command: web ""
    ports: ["8080:80"]
    depends_on: { cache: { condition: service_healthy }, store: { condition: service_started } }
    environment: ["STORE=http://web:${PASSWORD}@store", GREETING]
  cache:
    <<: *common
    command: [cache, ""]
  store:
    <<: *common
    command: [store, ""]
    volumes: ["data:/data"]
    secrets: [password]
    healthcheck: { test: [CMD, /bin/test, -e, /tmp/healthy] }
volumes: { data: }
secrets: { password: { file: ./password } }
"#;

/// Table that the operator appends.
const ADDRESS: &str = "[resources.address]\nagent = \"address\"\nparams = { ip = \"10.77.0.50\" }\n";

/// Replaces the volume of a project with a bind mount of `storage`. Hosts in containers cannot have a DRBD each.
fn without_volume(text: &str, project: &str, storage: &str) -> String {
    let mount = format!(
        "[resources.files]\nagent = 'ocf:heartbeat:Filesystem'\n\
         params = {{ device = '{storage}', directory = '/srv/{project}-data', fstype = 'none', options = 'bind' }}"
    );
    let text = text.replace(&format!("[volumes.{project}-data]"), &mount);
    let text =
        text.replace(&format!("[groups.{project}]"), &format!("[groups.{project}]\nwith = 'files'\nafter = 'files'"));
    text.split_inclusive('\n').filter(|it| !it.starts_with("size = ") && !it.starts_with("mount = ")).collect()
}

fn fetch(hosts: &Hosts, url: &str) -> Result<String, String> {
    run("ip", &["netns", "exec", &hosts.network_of("client"), "curl", "-sf", "-m", "1", url])
}

/// Runs a script on a host, and returns all its output.
fn shell(hosts: &Hosts, node: &str, script: &str) -> Result<String, String> {
    let directory = hosts.directory.display();
    let script = format!("exec 2>&1; cd {directory}; export PACELINE_SOCKET=$PWD/bundle/{node}/control.sock\n{script}");
    let ended =
        hosts.command(node, &["timeout", "200", "sh", "-ec", &script])?.output().map_err(|it| it.to_string())?;
    let text = String::from_utf8_lossy(&ended.stdout).into_owned();
    if ended.status.success() { Ok(text) } else { Err(format!("{node}# {script}\n{text}\n{}", hosts.logs())) }
}

fn expect(text: &str, words: &str) -> Result<(), String> {
    text.contains(words).then_some(()).ok_or(format!("expected {words:?} in:\n{text}"))
}

/// Returns the longest time without a reply of the application while a script runs.
fn measure_outage(hosts: &Hosts, script: &str) -> Result<Duration, String> {
    std::thread::scope(|scope| {
        let change = scope.spawn(|| shell(hosts, "alpha", script));
        let (mut last, mut longest) = (Instant::now(), Duration::ZERO);
        while !change.is_finished() {
            if fetch(hosts, &format!("{SERVICE}:8080/cgi-bin/add")).is_ok_and(|it| it.contains("hello")) {
                (last, longest) = (Instant::now(), longest.max(last.elapsed()));
            }
            std::thread::sleep(Duration::from_millis(50));
        }
        change.join().expect("the thread does not panic").map(|_| longest.max(last.elapsed()))
    })
}

/// Takes an application of three containers from its compose file through crashes, a move, a release and a power cut.
pub fn application(engine: &str) -> Result<(), String> {
    let hosts = &Hosts::with_systemd(&format!("compose-{engine}"), "", |host| {
        host.write("srv/notes-data/.keep", "")?;
        host.write("etc/notes.env", "PLACE=here\nGREETING=overridden\n")?;
        set_up_podman(host).and_then(|()| if engine == "docker" { set_up_docker(host) } else { Ok(()) })
    })?;
    hosts.wait_until_idle("alpha", NODES.len())?;
    let registry = Registry::start(hosts)?;
    let on = |node, script: &str| shell(hosts, node, script);
    let publish =
        |name: &str, lines: &str| on("alpha", &format!("{PUBLISH}{NOTES}publish {name} \"$image\\n{lines}\""));
    let add = |note: &str, notes: &str| {
        let reply = fetch(hosts, &format!("{SERVICE}:8080/cgi-bin/add?{note}"));
        expect(&reply.map_err(|why| why + &hosts.logs())?, &format!("{notes} hello here"))
    };
    let write = |name: &str, text: &str| fs::write(hosts.directory.join(name), text).map_err(|error| error.to_string());
    write("compose.yaml", COMPOSE)?;
    write(".env", "PASSWORD=hunter2\nGREETING=hello\n")?;
    let option = if engine == "docker" { "--docker" } else { "" };
    let import = format!("mkdir -p storage/data; paceline config import compose.yaml {option} >notes.toml");
    expect(&on("alpha", &import)?, "paceline volume import notes-data SOURCE /srv/notes-data/data")?;
    on("alpha", "for name in password store; do echo hunter2 | paceline secret set notes-$name; done")?;
    let storage = hosts.directory.join("storage").display().to_string();
    let imported = without_volume(&on("alpha", "cat cluster.toml notes.toml")?, "notes", &storage);
    let imported = imported.replace("\nports", "\nenv-files = [\"/etc/notes.env\"]\nports");
    let imported = imported.replace("[\"notes-web\",", "[\"notes-web\", \"address\",");
    let imported = imported.replace("aliases = [\"cache\"]", "aliases = [\"cache\"]\nmonitor = \"1s\"");
    write("next.toml", &(imported + ADDRESS))?;

    // One host has the image already, and the tag has moved since.
    publish("notes:1", "LABEL build=1")?;
    on("gamma", &format!("{engine} pull {REGISTRY}/notes:1"))?;
    publish("notes:1", "LABEL build=2")?;
    expect(
        &on("alpha", "paceline apply next.toml --dry-run")?,
        &format!("would pull {REGISTRY}/notes:1 on alpha, beta"),
    )?;
    expect(&on("alpha", "paceline apply next.toml --wait")?, &format!("pulling {REGISTRY}/notes:1 on beta"))?;
    for node in NODES {
        expect(
            &on(node, &format!("{engine} image inspect --format '{{{{.Config.Labels}}}}' {REGISTRY}/notes:1"))?,
            "build:1",
        )?;
    }
    add("one", "one")?;
    on("alpha", "paceline health; paceline resource move notes beta --wait")?;
    add("two", "one two")?;

    let ids = format!("{engine} inspect --format '{{{{.Id}}}}' paceline-notes-web paceline-notes-store");
    let before = on("beta", &ids)?;
    for fault in ["kill paceline-notes-cache", "exec paceline-notes-cache rm /tmp/healthy"] {
        let is_healthy = format!("{engine} exec paceline-notes-cache test -e /tmp/healthy");
        on("beta", &format!("{engine} {fault}; until {is_healthy}; do sleep 0.2; done; paceline wait"))?;
    }
    expect(&on("beta", &ids)?, &before)?;
    expect(&on("beta", "paceline events")?, "running, but its check failed")?;
    on("alpha", "paceline resource cleanup notes --wait")?;

    let release = |tag: &str| format!("sed s/notes:1/notes:{tag}/ next.toml | paceline apply - --yes --wait");
    publish("notes:volume", "VOLUME /var/lib/notes")?;
    expect(&on("alpha", &format!("! {}", release("volume")))?, "its image keeps data in /var/lib/notes")?;
    expect(&on("alpha", &format!("! {}", release("typo")))?, "nothing was changed: cannot pull")?;
    expect(&on("beta", &ids)?, &before)?;
    publish("notes:2", "LABEL build=3")?;
    let restart = measure_outage(hosts, "paceline resource restart notes --yes --wait")?;
    let outage = measure_outage(hosts, &release("2"))?;
    println!("{engine}: outage of a restart {restart:.1?}, of a new image {outage:.1?}");
    if outage > restart * 3 / 2 + Duration::from_secs(1) {
        return Err(format!("a new image costs {outage:?}, and a restart {restart:?}"));
    }

    // A host loses its image, and gets it with the next `apply`.
    on("gamma", &format!("{engine} rmi {REGISTRY}/notes:2; paceline resource cleanup notes --wait || true"))?;
    expect(&on("alpha", &release("2"))?, "notes:2 on gamma")?;
    on("alpha", "until paceline health; do sleep 0.5; done; paceline node standby alpha --wait")?;

    drop(registry);
    let began = Instant::now();
    hosts.cut_power("beta")?;
    hosts.wait_until_idle("alpha", 1)?;
    println!("{engine}: idle {:.1?} after a power cut, without a registry", began.elapsed());
    add("three", "one two three")
}

/// Stand-ins for Redis and Paperless. The latter needs its broker, and counts its starts in a file and in the database.
const PAPERLESS: &str = r#"publish library/redis:8 'VOLUME /data\nCMD ["/bin/httpd", "-f", "-p", "6379"]\nSTOPSIGNAL SIGKILL'
psql=/usr/lib/postgresql/15/bin/psql
cp $psql bin; cp --parents $(ldd $psql | grep -o '/[^ ]*') .
cat >entry <<'END'
trap exit TERM
broker=${PAPERLESS_REDIS#redis://}
nc ${broker%:*} ${broker#*:} </dev/null || exit
cd /usr/src/paperless/media; echo start >>starts
PGPASSWORD=$PAPERLESS_DBPASS psql -qAth $PAPERLESS_DBHOST paperless paperless -c 'CREATE TABLE IF NOT EXISTS starts (n int)' \
    -c 'INSERT INTO starts VALUES (1)' -c "SELECT count(*) = $(wc -l <starts) AND count(*) > 1 FROM starts" >/www/index.html || exit
httpd -p 8000 -h /www
sleep 1d & wait
END
publish paperless-ngx/paperless-ngx:2.18 'CMD ["/bin/sh", "/entry"]\nHEALTHCHECK CMD wget -qO- http://127.0.0.1:8000'
"#;

/// Runs the commands of `docs/compose.md`.
pub fn guide() -> Result<(), String> {
    let mut page = PageHosts::start_with("compose", |host, directory| {
        page::write_files(host, directory).and_then(|()| set_up_podman(host))?;
        host.add_start_script("socket", "install -d -o postgres /run/postgresql")
    })?;
    run_sections(&mut page, "## Create the cluster", "`paceline status` shows")?;
    wait_for("two standbys", || primary_with(&page.hosts, 2))?;
    let _registry = Registry::start(&page.hosts)?;
    shell(
        &page.hosts,
        "alpha",
        &format!("for it in data media export consume redisdata; do mkdir -p storage/$it; done\n{PUBLISH}{PAPERLESS}"),
    )?;
    let storage = page.hosts.directory.join("storage").display().to_string();
    let text = without_volume(include_str!("../../../docs/compose.md"), "paper", &storage);
    let text = text.replace("volume move paper-data gamma --yes", "resource move paper gamma --wait");
    run_text(&mut page, &text)?;
    expect(&fetch(&page.hosts, "10.77.0.70:8000")?, "t")
}
