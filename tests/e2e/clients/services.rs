//! Services of the table. In their texts, `@NAME@`, `@ADDRESS@` and `@PORT@` stand for those of the row, and `@RUN@`
//! for the command line of `server.py`.

/// Software of a service. Except for `protocol` and `port`, these are shell commands for its host.
pub struct Server {
    /// Protocol of `client.py`.
    pub protocol: &'static str,
    pub port: &'static str,
    /// Prints the ID of the main process.
    pub main: &'static str,
    /// Prints the IDs of processes that the kernel may choose when memory is short.
    pub largest: &'static str,
    pub shut_down: &'static str,
    /// Configuration file.
    pub file: &'static str,
    /// Prints the stored numbers.
    pub read: &'static str,
}

pub struct Service {
    /// Name of its group or resource.
    pub name: &'static str,
    pub server: Server,
    /// Shell commands that print its part of the cluster file.
    pub tables: &'static str,
    pub has_image: bool,
}

const APP: Server = Server {
    protocol: "app",
    port: "@PORT@",
    main: "pgrep -f '^@RUN@( |$)'",
    largest: "pgrep -f '^@RUN@( |$)'",
    shut_down: "curl -s --noproxy '*' @ADDRESS@:@PORT@/quit",
    file: "/etc/app/@NAME@.conf",
    read: "cat /srv/app/@NAME@",
};

/// The monitor process of a container shares its fate.
const CONTAINED: Server = Server { largest: "ps -o ppid=,pid= $(pgrep -f '^@RUN@( |$)')", ..APP };

const POSTGRESQL: Server = Server {
    protocol: "postgresql",
    port: "5432",
    main: "head -1 /var/lib/postgresql/shop/postmaster.pid",
    largest: "pgrep -f '^postgres: .*checkpointer'",
    shut_down: "cd /; runuser -u postgres -- /usr/lib/postgresql/15/bin/pg_ctl stop -W -D /var/lib/postgresql/shop",
    file: "/var/lib/postgresql/shop/postgresql.conf",
    read: "cd /; runuser -u postgres -- psql -XAtc 'TABLE t'",
};

/// Defines `grouped`, which prints a resource with these options, its address and their group.
pub const FUNCTIONS: &str = r#"address() { printf '[resources.@NAME@-address]\nagent = "address"\nparams.ip = "@ADDRESS@"\n'; }
grouped() { echo '[resources.@NAME@-server]'; cat; address; printf '[groups.@NAME@]\nmembers = ["@NAME@-address", "@NAME@-server"]\n'; }
contained() { grouped <<END
engine = "$1"
image = "10.77.0.4:5000/$1:1"
args = ["/usr/bin/python3", "/etc/app/server.py", "@NAME@"]
ports = ["@PORT@:@PORT@", "@PORT@:@PORT@/udp"]
mounts = ["/usr:/usr:ro", "/etc/app:/etc/app:ro", "/srv/app:/srv/app"]
shared-mounts = ["/srv/app"]
check = "http://localhost:@PORT@/health"
END
}
"#;

const fn app(name: &'static str, tables: &'static str) -> Service {
    Service { name, server: APP, tables, has_image: false }
}

const fn container(name: &'static str, tables: &'static str) -> Service {
    Service { name, server: CONTAINED, tables, has_image: true }
}

pub const ALL: &[Service] = &[
    app(
        "unit",
        r#"grouped <<'END'
agent = "systemd:app@unit"
check = "http://localhost:@PORT@/health"
END"#,
    ),
    app(
        "program",
        r#"grouped <<'END'
run = "@RUN@"
check = "http://localhost:@PORT@/health"
END"#,
    ),
    app(
        "commands",
        r#"grouped <<'END'
start = "setsid -f @RUN@ >/dev/null 2>&1; curl -sf --noproxy '*' --retry 3 --retry-connrefused --retry-delay 1 --retry-max-time 4 localhost:@PORT@/health"
stop = "pkill -f '^@RUN@$' || true"
check = "http://localhost:@PORT@/health"
END"#,
    ),
    app(
        "ocf",
        r#"grouped <<'END'
agent = "ocf:heartbeat:anything"
params = { binfile = "/usr/bin/python3", cmdline_options = "/etc/app/server.py ocf" }
check = "http://localhost:@PORT@/health"
END"#,
    ),
    container("podman", "contained podman"),
    container("docker", "contained docker"),
    container(
        "compose",
        r#"cat >compose.yaml <<'END'
name: compose
services:
  web:
    image: 10.77.0.4:5000/podman:1
    command: "@RUN@ cache"
    ports: ["@PORT@:@PORT@", "@PORT@:@PORT@/udp"]
    depends_on: [cache]
    volumes: ["/usr:/usr:ro", "/etc/app:/etc/app:ro", "/srv/app:/srv/app"]
  cache:
    image: 10.77.0.4:5000/podman:1
    command: /usr/bin/python3 /etc/app/server.py cache
    volumes: ["/usr:/usr:ro", "/etc/app:/etc/app:ro"]
END
address
paceline config import compose.yaml 2>/dev/null |
    sed 's|^ports.*|&\nshared-mounts = ["/srv/app"]|; s|^members = ."compose-web",|& "compose-address",|'"#,
    ),
    Service {
        name: "postgresql",
        server: POSTGRESQL,
        tables: r#"cat <<'END'
[resources.postgresql]
agent = "postgresql"
replicas = 3
address = "@ADDRESS@"
params = { datadir = "/var/lib/postgresql/shop", password = "a long password" }
END"#,
        has_image: false,
    },
];

impl Service {
    /// Replaces the placeholders in a text.
    pub fn fill(&self, text: &str) -> String {
        let row = ALL.iter().position(|it| it.name == self.name).expect("it is a row");
        let text = text.replace("@RUN@", "/usr/bin/python3 /etc/app/server.py @NAME@").replace("@NAME@", self.name);
        text.replace("@ADDRESS@", &format!("10.78.0.{}", 51 + row)).replace("@PORT@", &(8001 + row).to_string())
    }

    /// Returns `true` if a resource belongs to this service.
    pub fn has(&self, resource: &str) -> bool {
        resource.split(['-', ':']).next() == Some(self.name)
    }
}
