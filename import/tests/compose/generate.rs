//! Writes random compose projects. Each setting begins a line, and indentation is two spaces, so that a line shows
//! which setting a note names.

use fastrand::Rng;
use std::collections::BTreeMap;

/// Files of a project by their paths, and the variables of the shell.
pub struct Project {
    pub files: BTreeMap<String, String>,
    pub env: BTreeMap<String, String>,
    /// File that the operator names.
    pub main: String,
}

/// Start of all passwords.
pub const PASSWORD: &str = "pw-";

const SERVICES: [&str; 3] = ["web", "db", "side_car"];

/// Keys with their values, between `|`. `@` stands for a text with variables, and `%` for a boolean.
const VALUES: &[(&str, &str)] = &[
    ("image", "nginx|library/redis:8|ghcr.io/a/b:${TAG:-1}|localhost/x|host:5000/x|'me/app:1.10'"),
    ("user", "'1000'|'1000:1000'|\"${UNSET}\"|www"),
    ("working_dir", "/srv|\"/srv/${A:-x}\""),
    ("hostname", "box|''"),
    ("container_name", "own-#"),
    ("shm_size", "64m|1gb|1048576|'1.5G'"),
    ("mem_limit", "2g|2048M|2147483648"),
    ("mem_reservation", "128m|1000k"),
    ("memswap_limit", "-1|4g"),
    ("cpus", "0.50|'0.5'"),
    ("cpu_shares", "512|'73'"),
    ("cpuset", "'0-1'|'0,2'"),
    ("pids_limit", "100|'100'"),
    ("oom_score_adj", "-500|10"),
    ("stop_signal", "SIGINT|SIGQUIT"),
    ("stop_grace_period", "1s|10s|1m30s|90.5s|1.5h|20000ms"),
    ("userns_mode", "host"),
    ("pid", "host"),
    ("ipc", "host|shareable"),
    ("privileged", "%"),
    ("read_only", "%"),
    ("init", "%"),
    ("tty", "%"),
    ("stdin_open", "%"),
    ("restart", "always|unless-stopped|'no'|on-failure"),
    ("dns", "1.1.1.1|[1.1.1.1, 8.8.8.8]|['::1']"),
    ("dns_search", "example.org|[a.example, example.org]"),
    ("dns_opt", "[use-vc]|['ndots:2', use-vc]"),
    ("tmpfs", "/run|[/run, '/tmp:size=1m']|['/tmp:size=2m']"),
    ("cap_add", "[NET_ADMIN]|[SYS_TIME, NET_ADMIN]"),
    ("cap_drop", "[ALL]"),
    ("group_add", "[mail, 10#]|['20#']"),
    ("security_opt", "['label=level:s#']"),
    ("expose", "[80, '81-82']"),
    ("sysctls", "{net.core.somaxconn: 1024}|[net.core.somaxconn=5, net.ipv4.ip_forward=1]"),
    ("ulimits", "{nofile: {soft: 1, hard: 2}}|{nofile: 9, nproc: '5'}|{memlock: -1}"),
    ("extra_hosts", "['h:1.1.1.1', 'i=::1']|{h: 2.2.2.2, j: ['::2', 3.3.3.3]}|['k:[::3]', 'l:::4']"),
    ("labels", "[a=1, b, \"c=@\"]|{a: 2, d: \"@\"}|{b: , e: 1.50, f: true}"),
    ("logging", "{driver: local}"),
    ("x-note", "{any: [thing]}"),
    ("scale", "1"),
    ("profiles", "[debug]|[extra, debug]"),
    ("networks", "[default]|{default: {aliases: [one, two]}}|{default: {aliases: [two]}, back: }|[back]"),
    (
        "env_file",
        "a.env|[a.env, b.env]|[b.env, {path: ./a.env}]|[{path: no.env, required: 'false'}, b.env]|[{path: r.env, format: raw}]",
    ),
];

/// Keys with a list, and its items.
const ITEMS: &[(&str, &str)] = &[
    (
        "ports",
        "80|'80'|8080:80|22:22|'8080:80/tcp'|53:53/udp|'53:53/UDP'|127.0.0.1:81:81|127.0.0.1::82|'::1:6000:6000'|\
         '[::1]:6001:6001'|':83'|9000-9002:9000-9002|7000-7001|8000-8010:84|\"${PORT:-85}:85\"|{target: 80, published: 8080}|\
         {target: 86, published: '86', host_ip: '::1', protocol: udp, mode: host}|{target: '87', host_ip: 10.0.0.1}",
    ),
    (
        "volumes",
        "./data:/data|../up/:/data/|/srv/x:/x:ro|~/home:/home:rw,z|.:/app|/anonymous|store:/data|store:/store:nocopy,ro|\
         old:/old|outer:/outer|named:/named|./c:/c:cached|/p:/p:rshared,Z|{type: bind, source: ./b, target: /x, read_only: %}|\
         {type: volume, source: store, target: /long, volume: {nocopy: %}}|{type: tmpfs, target: /memory, read_only: %}|\
         {type: bind, source: b, target: /b, bind: {selinux: z, propagation: shared, create_host_path: true}}|\
         {type: volume, target: /empty}",
    ),
    (
        "devices",
        "/dev/a|/dev/b:/dev/a|/dev/c:/dev/d:r|vendor.com/gpu=all|{source: /dev/e, target: /dev/d, permissions: rw}|\
         {source: /dev/f, target: /dev/f, permissions: rwm}",
    ),
    (
        "secrets",
        "db_password|key|{source: key, target: db_password}|{source: key, target: /etc/key}|{source: db-password}",
    ),
    ("configs", "site|{source: site, target: /etc/site}"),
];

const DEFINITIONS: [&str; 4] = [
    "volumes:\n  store:\n  old: {external: {name: shop_old}}\n  outer: {external: %}\n  named: {name: \"n-${TAG:-1}\", driver: local}\n",
    "secrets:\n  db_password: {file: ./one.txt}\n  db-password: {file: two.txt}\n  key: {file: /etc/key}\n",
    "configs:\n  site: {file: ./site.conf}\n",
    "networks:\n  back:\n",
];

const NAMES: &str = "A|B|C|HOST|URL|lower";

const TEXTS: &str = "x|two words|$A|${B}|${C:-d}|${A-d}|${B:+o}|${UNSET+o}|${UNSET:-${HOST:-n}}|$$A|$${B}|5$|a#b| #c|=|:|ü|\
    ${SET:?why}|${SET?why}|${UNSET:-a b}|{x}|$HOST.$URL|${COMPOSE_PROJECT_NAME}|${UNSET:-{x}}";

const SCALARS: &str = "1|1.10|1e3|0x1F|010|089|0o17|1_000|1_0.5|1234567.5|0.00001|+1|-7|True|no|~|''|1:30|2023-05-15|'2023-05-15'|\
    '010'|1.2.3|0.0.0.0|>-\n        folded\n        text|!!str 1.10";

const WORDS: &str =
    "serve|--port=80|#ops|a#b|'a b'|\"c d\"|''|e\\ f|\"g\\\"h\"|'i\\j'|k\\nl|$$HOME|${TAG:-1}|x'y'z|\"(a;b)\"|*";

struct Generator(Rng);

pub fn generate(seed: u64) -> Project {
    let mut it = Generator(Rng::with_seed(seed));
    let mut env = BTreeMap::from([("HOME", "/home/me"), ("SET", "set")].map(|it| (it.0.to_owned(), it.1.to_owned())));
    env.extend(it.some(2, |it| (it.pick(NAMES), it.pick("shell||$A"))));
    let mut dot_env = it.variables(false);
    for line in ["TAG=2", "PORT=1085", "COMPOSE_PROFILES=\"other, debug\"", "COMPOSE_PROJECT_NAME=set"] {
        dot_env += &if it.one_in(4) { format!("{line}\n") } else { String::new() };
    }
    let mut paths = vec![it.pick("compose.yaml|compose.yml|docker-compose.yml|docker-compose.yaml")];
    let other =
        it.pick("compose.override.yaml|compose.override.yml|docker-compose.override.yml|docker-compose.override.yaml");
    paths.extend((!it.one_in(3)).then_some(other));
    if it.one_in(3) {
        paths[0] = it.pick("compose.yaml|base.yml|sub/base.yml");
        paths.push(it.pick("production.yaml|sub/production.yaml"));
        let list = Vec::from_iter(paths.iter().enumerate().filter(|(at, _)| *at != 1 || it.0.bool()).map(|it| &**it.1));
        match it.0.u8(..3) {
            0 => _ = env.insert("COMPOSE_FILE".to_owned(), list.join(":")),
            1 => dot_env += &format!("COMPOSE_FILE=./{}\n", list.join(":")),
            _ => dot_env += &format!("COMPOSE_PATH_SEPARATOR=;\nCOMPOSE_FILE={}\n", list.join(";")),
        }
    }
    let mut files = BTreeMap::from([(".env".to_owned(), dot_env), ("sub/.env".to_owned(), it.variables(false))]);
    for directory in ["", "sub/"] {
        files.extend(["a.env", "b.env"].map(|name| (format!("{directory}{name}"), it.variables(true))));
        files.insert(format!("{directory}r.env"), "# raw\nRAW=\"$A\" #x \nSET\n".to_owned());
    }
    let count = it.0.usize(1..=SERVICES.len());
    for (at, path) in paths.iter().enumerate() {
        let mut text = it.document(at, count);
        if it.one_in(12) {
            text += &format!("---\n{}", it.document(at + 5, count));
        }
        files.insert(path.clone(), if it.one_in(10) { text.replace('\n', "\r\n") } else { text });
    }
    Project { files, env, main: paths.remove(0) }
}

impl Generator {
    fn one_in(&mut self, count: u8) -> bool {
        self.0.u8(..count) == 0
    }

    fn pick(&mut self, choices: &str) -> String {
        self.0.choice(Vec::from_iter(choices.split('|'))).unwrap().to_owned()
    }

    /// Returns between one and `most` results of `make`.
    fn some<T>(&mut self, most: usize, mut make: impl FnMut(&mut Generator) -> T) -> Vec<T> {
        (0..self.0.usize(1..=most)).map(|_| make(self)).collect()
    }

    fn text(&mut self) -> String {
        self.some(3, |it| it.pick(TEXTS)).concat().replace("5$$", "5$ $").replace("5${", "5$ {")
    }

    fn fill(&mut self, template: &str, file: usize) -> String {
        let flag = self.pick("true|false|yes|no|on|Off|Y|n|'true'|TRUE|\"${UNSET:-yes}\"");
        template.replace('#', &file.to_string()).replace('%', &flag).replace('@', &self.text())
    }

    /// Returns the text of `.env` or an `env_file`.
    fn variables(&mut self, is_for_service: bool) -> String {
        let line = |it: &mut Generator| {
            let (name, text) = (it.pick(NAMES), it.text());
            let form = it.pick(
                "N=V|N=V|N=V|export N=V|N = V |N: V|N='V'|N=\"V\"|N=\"V\" # c|  N=V # c|N|N=|# N=V||N=\"V\nmore\"|N='a\\'V\\n'|\
                 N=\"\\tV\\n\\$A \\\\ \\\"\\q\\a\"|N=a\\nb|N=it's",
            );
            form.split('V').map(|it| it.replace('N', &name)).collect::<Vec<_>>().join(&text) + &it.pick("\n|\n|\n|\r\n")
        };
        let password = format!("{}={PASSWORD}{}\n", if is_for_service { "API_TOKEN" } else { "ROOT" }, self.0.u8(1..9));
        self.some(5, line).concat() + &password
    }

    /// Returns a compose file. `file` is 0 for the first one.
    fn document(&mut self, file: usize, count: usize) -> String {
        let mut text = self.pick("|||version: '3.8'\n|name: Shop\n|name: \"app-${TAG:-x}\"\n");
        text += &format!("x-shared-{file}:\n  common: &common\n{}services:\n", self.settings(file, None, &[]));
        for (at, service) in SERVICES[..count].iter().enumerate() {
            let own = self.settings(file, Some(at), &SERVICES[at + 1..count]);
            text += &format!("  {service}:\n{}{own}", if self.one_in(3) { "    <<: *common\n" } else { "" });
        }
        for section in DEFINITIONS {
            text += &if file == 0 { self.fill(section, file) } else { String::new() };
        }
        text + if file > 0 && self.one_in(4) { "volumes:\n  store: {name: other}\n" } else { "" }
    }

    /// Returns the lines of the service with this position, or those that services share.
    fn settings(&mut self, file: usize, service: Option<usize>, later: &[&str]) -> String {
        let mut lines = BTreeMap::new();
        for (key, values) in VALUES {
            let is_allowed = !matches!((*key, service), ("profiles", None | Some(1..)) | ("container_name", None));
            if (*key == "image" && file == 0 || self.one_in(12)) && is_allowed {
                let value = self.pick(values);
                lines.insert(*key, format!(" {}", self.fill(&value, file * 10 + service.unwrap_or(9))));
            }
        }
        if self.one_in(3) {
            lines.insert("env_file", format!(" {}", self.pick("a.env|[a.env, b.env]|[b.env, a.env]")));
        }
        for (key, items) in ITEMS {
            if self.one_in(3) {
                let mut items = self.some(4, |it| it.pick(items));
                // An item that is named excuses its whole list.
                items.dedup();
                lines.insert(key, self.fill(&format!("\n      - {}", items.join("\n      - ")), file));
            }
        }
        for key in ["command", "entrypoint", "environment", "healthcheck", "deploy", "depends_on"] {
            let value = match key {
                "command" | "entrypoint" if self.one_in(4) => self.command(),
                "environment" if self.0.bool() => self.environment(),
                "healthcheck" if self.one_in(3) => self.health_check(),
                "deploy" if self.one_in(12) => self.pick(
                    " {replicas: 1}| {resources: {limits: {cpus: '0.5', memory: 2g, pids: 100}}}| {resources: {limits: {cpus: 0.5, memory: 2048m, pids: 100}}}",
                ),
                "depends_on" if !later.is_empty() && self.one_in(3) => {
                    let form = " [N]| {N: {condition: service_healthy}}| {N: {condition: service_started, restart: %}}";
                    let form = self.pick(form).replace('N', later[self.0.usize(..later.len())]);
                    self.fill(&form, file)
                }
                _ => continue,
            };
            lines.insert(key, value);
        }
        if service == Some(2) && file == 0 && self.one_in(4) {
            lines.remove("container_name");
            lines.extend([("scale", " 2".to_owned())].into_iter().filter(|_| self.0.bool()));
        }
        let write = |(key, value): (&str, String)| match self.0.u8(..20) {
            0 if file > 0 && key != "image" => format!("    {key}: !reset null\n"),
            1 if file > 0 && (value.starts_with('\n') || value.starts_with(" [")) => {
                format!("    {key}: !override{value}\n")
            }
            _ => format!("    {key}:{value}\n"),
        };
        String::from_iter(lines.into_iter().map(write)) + "    x-end: 1\n"
    }

    fn command(&mut self) -> String {
        let words = self.some(4, |it| it.pick(WORDS));
        match self.0.u8(..10) {
            0 => self.pick(" []| ''| null| [a, '', \"$$b\"]| [run, \"--key=${ROOT}\"]"),
            1 | 2 => format!(" {}", serde_json::Value::from(words)),
            3 => format!(" |\n      {}", words.join("\n      ")),
            _ => format!(" {}", serde_json::Value::from(words.join(" ") + &self.pick("|||| && b| 2>&1| >x|;y"))),
        }
    }

    fn environment(&mut self) -> String {
        let entry = |it: &mut Generator| match it.0.u8(..8) {
            0 => ("DB_PASSWORD".to_owned(), it.pick("\"${ROOT}\"|pw-9")),
            1 => ("DATABASE".to_owned(), "\"pg://me:${ROOT}@db/x\"".to_owned()),
            2 | 3 => (it.pick(NAMES), it.pick(SCALARS)),
            _ => (it.pick(NAMES), format!("\"{}\"", it.text())),
        };
        let (entries, is_list) = (BTreeMap::from_iter(self.some(5, entry)), self.one_in(3));
        let write = |(name, value): (String, String)| match value.strip_prefix('"') {
            Some(rest) if is_list => format!("\n      - \"{name}={rest}"),
            None if is_list => format!("\n      - {name}"),
            _ if self.one_in(25) => format!("\n      {name}: !reset null"),
            _ => format!("\n      {name}: {value}"),
        };
        entries.into_iter().map(write).collect()
    }

    /// Returns a health check. Those with a password only print it, because the comparison runs them.
    fn health_check(&mut self) -> String {
        let tests = "ok -x|[CMD, ok, 'a b']|[CMD-SHELL, 'ok $$A']|[CMD-SHELL, ok, -x]|[NONE]|[CMD, echo, \"-p${ROOT}\", \"it's\"]|\
            echo ${ROOT} '-${ROOT} ' \"${ROOT}x\"";
        let times = "5s|30s|1m30s|1.5s|45.25s|2m|0.5h|2500ms";
        let all = [
            ("test", tests),
            ("interval", times),
            ("timeout", times),
            ("start_period", times),
            ("retries", "0|1|5|'7'"),
        ];
        let mut lines = String::from("\n      x-note: 1");
        for (key, values) in all.into_iter().chain([("start_interval", times), ("disable", "%")]) {
            if self.one_in(if key == "disable" || key == "start_interval" { 8 } else { 2 }) {
                let value = self.pick(values);
                lines += &format!("\n      {key}: {}", self.fill(&value, 0));
            }
        }
        lines
    }
}
