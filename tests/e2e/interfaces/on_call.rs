//! Failures of a whole site for the person on call: messages at a webhook, alerts of a real Prometheus, and `status`.
//! The site has HAProxy, two addresses, three containers, a unit, PostgreSQL and a job, on three hosts with systemd.

use super::monitoring::{PROMETHEUS, RULES};
use crate::benchmarks::speed::apply;
use crate::harness::hosts::{Hosts, NODES, SERVICE};
use crate::harness::programs::{self, KilledOnDrop};
use crate::postgresql::database::wait_for;
use crate::services::replicas;
use api::summary::{ClusterActivity, Summary};
use std::process::{Command, Stdio};
use std::time::Duration;

pub const FILES: &[&str] = &[
    replicas::FILES[0],
    "/usr/bin/podman",
    "/usr/lib/postgresql/15/bin/postgres",
    "/usr/sbin/haproxy",
    "/usr/bin/chromium",
    PROMETHEUS,
];

/// Address of the client, which has the webhook and Prometheus.
const CLIENT: &str = "10.77.0.4";

/// Time after which no further message about the same event can come.
const QUIET: Duration = Duration::from_secs(36);

/// Webhook that prints the text of each message.
const WEBHOOK: &str = "import http.server as h, json\nclass H(h.BaseHTTPRequestHandler):\n  def do_POST(s):\n    \
    print(json.loads(s.rfile.read(int(s.headers['content-length'])))['text'], flush=True)\n    \
    s.send_response(204); s.end_headers()\nh.HTTPServer(('', 8080), H).serve_forever()";

/// Stores the page of a link in a file.
const SCREENSHOT: &str = r#"
require("playwright-core").chromium.launch({ executablePath: "/usr/bin/chromium" }).then(async (browser) => {
  const page = await browser.newPage({ viewport: { width: 1280, height: 900 } });
  await page.goto(process.argv[1]);
  await page.getByRole("link", { name: "vip", exact: true }).first().waitFor();
  await page.screenshot({ path: process.argv[2] });
  await browser.close();
})"#;

/// Unit that exits after a second while `/run/bad` exists.
const WORKER: &str =
    "[Service]\nExecStart=/bin/sh -c 'sleep 1; test -e /run/bad || exec sleep 1d; echo fatal: no queue; exit 1'\n";

fn site() -> String {
    format!(
        r#"[resources]
pg = {{ agent = "postgresql", params = {{ datadir = "/var/lib/postgresql/shop", password = "secret" }} }}
vip = {{ agent = "address", params.ip = "10.77.0.61", with-promoted = "db" }}
balancer = {{ agent = "systemd:haproxy" }}
www = {{ agent = "address", params.ip = "{SERVICE}", with = "haproxy" }}
shop = {{ image = "localhost/shop:1", replicas = 3, engine-options = ["--network=host"], check = "test -e /run/ready", min-healthy-time = "6s" }}
worker = {{ agent = "systemd:worker", after = "vip", min-healthy-time = "10s" }}
[clones]
db = {{ resource = "pg", promotable = true }}
haproxy = {{ resource = "balancer" }}
[jobs.dump]
run = "true"
schedule = "0 0 29 2 *"
with = "db"
[alerts.chat]
run = "webhook"
recipients = ["http://{CLIENT}:8080/"]
"#
    )
}

struct OnCall {
    hosts: Hosts,
    /// Number of messages that were checked.
    seen: usize,
    _programs: Vec<KilledOnDrop>,
}

pub fn messages() -> Result<(), String> {
    let hosts = replicas::start_hosts_with("on-call", |host| {
        host.share(&programs::directory(), &programs::directory());
        host.write("etc/systemd/system/worker.service", WORKER)?;
        host.write("etc/systemd/system/haproxy.service", "[Service]\nExecStart=/usr/sbin/haproxy -f /etc/shop.cfg\n")?;
        host.write("etc/shop.cfg", "listen shop\n bind :8000\n server own 127.0.0.1:80\n")?;
        let metrics = format!(
            "{}/paceline metrics --socket $(sed -n 's/.*--config //p' /etc/systemd/system/pacelined.service.d/files.conf | xargs dirname)/control.sock --listen 0.0.0.0:9664",
            programs::directory().display()
        );
        host.add_start_script("metrics", &format!("install -d -o postgres /run/postgresql; systemd-run {metrics}"))
    })?;
    let mut it = OnCall::start(hosts)?;
    it.run_all().map_err(|error| format!("{}\n{error}", it.hosts.logs()))
}

impl OnCall {
    fn start(hosts: Hosts) -> Result<OnCall, String> {
        let (directory, rules) = (&hosts.directory, concat!(env!("CARGO_MANIFEST_DIR"), "/../.."));
        let settings = format!(
            "global: {{ scrape_interval: 2s, evaluation_interval: 2s }}\nrule_files: ['{rules}/{RULES}']\nscrape_configs:\n  \
             - {{ job_name: shop, static_configs: [{{ targets: ['10.77.0.1:9664', '10.77.0.2:9664', '10.77.0.3:9664'] }}] }}\n"
        );
        std::fs::write(directory.join("prometheus.yml"), settings).map_err(|it| it.to_string())?;
        let spawn = |words: &[&str], log| {
            let log = std::fs::File::create(directory.join(log))?;
            let mut command = Command::new("ip");
            command.args(["netns", "exec", &hosts.network_of("client")]).args(words).current_dir(directory);
            command.stdout(log).stderr(Stdio::null()).spawn().map(KilledOnDrop)
        };
        programs::run("ip", &["-n", &hosts.network_of("client"), "link", "set", "lo", "up"])?;
        let programs = [
            spawn(&["python3", "-c", WEBHOOK], "messages"),
            spawn(&[PROMETHEUS, "--config.file=prometheus.yml", "--storage.tsdb.path=data"], "prometheus"),
        ];
        let _programs = programs.into_iter().collect::<Result<_, _>>().map_err(|it: std::io::Error| it.to_string())?;
        Ok(OnCall { hosts, seen: 0, _programs })
    }

    fn any_node(&self) -> &'static str {
        NODES.into_iter().find(|node| self.hosts.is_on(node)).unwrap_or(NODES[0])
    }

    fn paceline(&self, line: &str) -> Result<String, String> {
        self.hosts.paceline(self.any_node(), &Vec::from_iter(line.split(' ')))
    }

    /// Waits until all is well, and returns the node of the primary.
    fn await_health(&self) -> Result<&'static str, String> {
        wait_for("a healthy cluster", || {
            let status: Summary = serde_json::from_str(&self.paceline("status --json").ok()?).ok()?;
            let is_well =
                status.problems.is_empty() && status.activity == ClusterActivity::Idle && status.reboots.is_complete();
            let primary = status.resources.iter().find_map(|it| it.promoted.first()).filter(|_| is_well)?;
            NODES.into_iter().find(|it| *it == primary.as_str())
        })
    }

    /// Waits until the webhook is quiet, and checks that each new message has all words of its entry in `expected`.
    fn expect(&mut self, event: &str, expected: &[&[&str]]) -> Result<(), String> {
        let read = || std::fs::read_to_string(self.hosts.directory.join("messages")).unwrap_or_default();
        let _ = wait_for("messages", || (read().lines().count() >= self.seen + expected.len()).then_some(()));
        std::thread::sleep(QUIET);
        let all = read();
        let new = Vec::from_iter(all.lines().skip(self.seen));
        self.seen += new.len();
        println!("{event}: {} messages{}", new.len(), String::from_iter(new.iter().map(|it| format!("\n    {it}"))));
        let is_right = new.len() == expected.len()
            && new.iter().zip(expected).all(|(text, words)| words.iter().all(|it| text.contains(it)));
        if is_right { Ok(()) } else { Err(format!("{event}: expected {expected:?}")) }
    }

    fn query(&self, query: &str) -> Result<String, String> {
        let client = self.hosts.network_of("client");
        programs::run("ip", &["netns", "exec", &client, "promtool", "query", "instant", "http://127.0.0.1:9090", query])
    }

    /// Waits until Prometheus fires with these labels, and checks the screens.
    fn expect_screens(&self, name: &str, labels: &[&str]) -> Result<(), String> {
        for labels in labels {
            let query = format!("ALERTS{{alertstate='firing',{labels}}}");
            let fires = || self.query(&query).ok().filter(|it| it.contains("ALERTS"));
            println!("{}", wait_for(&query, fires).or_else(|_| wait_for(&query, fires))?.trim());
        }
        let (status, health) = (self.paceline("status")?, self.paceline("health").unwrap_or_else(|error| error));
        println!("{status}{health}");
        if let Some(directory) = std::env::var_os("PACELINE_SCREENSHOTS") {
            self.store_screenshot(&std::path::Path::new(&directory).join(format!("on-call-{name}.png")))?;
        }
        let problems = status.lines().filter(|it| it.starts_with('!')).count();
        if problems == 1 && status.lines().count() <= 24 {
            Ok(())
        } else {
            Err(format!("{name}: status must have one problem, and fit"))
        }
    }

    fn store_screenshot(&self, path: &std::path::Path) -> Result<(), String> {
        let (log, socket) = (self.hosts.directory.join("console"), format!("bundle/{}/control.sock", self.any_node()));
        let mut console = Command::new(programs::directory().join("paceline"));
        console.args(["console", "--port=0", "--socket"]).arg(self.hosts.directory.join(socket));
        let _console = std::fs::File::create(&log)
            .and_then(|log| console.stdout(log).spawn())
            .map(KilledOnDrop)
            .map_err(|it| it.to_string())?;
        let find = |text: String| text.split_whitespace().find(|it| it.starts_with("http://")).map(str::to_owned);
        let link = wait_for("the console", || find(std::fs::read_to_string(&log).ok()?))?;
        let install = "npm install --silent playwright-core@1.64.1 && node -e \"$0\" \"$@\"";
        let mut browser = Command::new("sh");
        browser.args(["-c", install, SCREENSHOT, &link]).arg(path).current_dir(&self.hosts.directory);
        programs::output(&mut browser).map(drop)
    }

    fn run_all(&mut self) -> Result<(), String> {
        apply(&self.hosts, &site())?;
        wait_for("the metrics of all hosts", || self.query("sum(up)").ok().filter(|it| it.contains("=> 3")))
            .map_err(|error| format!("{error}: {:?}", self.query("up")))?;
        self.plan_work()?;
        self.cut_power()?;
        self.fail_fencing()?;
        self.crash_worker()?;
        self.release_bad_image()
    }

    fn plan_work(&mut self) -> Result<(), String> {
        self.await_health()?;
        let mut command = crate::nodes::reboot::paceline(&self.hosts, "alpha", &["cluster", "reboot", "--yes"]);
        let _command = KilledOnDrop(command.stdout(Stdio::null()).spawn().map_err(|it| it.to_string())?);
        for _ in NODES {
            wait_for("a reboot", || NODES.into_iter().find(|node| self.hosts.finish_reboot(node) == Ok(true)))?;
        }
        let primary = self.await_health()?;
        let other = NODES.into_iter().find(|it| *it != primary).unwrap_or(primary);
        self.paceline(&format!("resource move db {other} --yes --wait"))?;
        self.paceline("resource update shop image=localhost/shop:2 --yes --wait")?;
        self.expect("the first start, a reboot, a switchover and a good release", &[])
    }

    fn cut_power(&mut self) -> Result<(), String> {
        let primary = self.await_health()?;
        self.hosts.cut_power(primary)?;
        self.expect("a power cut", &[&["WARNING", primary, "were down for", "paceline cluster start"]])?;
        self.expect_screens("power-cut", &["alertname='PacelineWarning',kind='node'"])?;
        self.hosts.boot(primary)?;
        self.expect("the return", &[&["RESOLVED", primary, "were down for"]])
    }

    fn fail_fencing(&mut self) -> Result<(), String> {
        let (primary, switch) = (self.await_health()?, self.hosts.directory.join("power.sock"));
        let rename = |from, to| {
            std::fs::rename(switch.with_extension(from), switch.with_extension(to)).map_err(|it| it.to_string())
        };
        rename("sock", "off")?;
        self.hosts.cut_power(primary)?;
        self.expect("a failing fencing", &[&["CRITICAL", "down", "power switch", "paceline fencing confirm"]])?;
        self.expect_screens(
            "fencing",
            &["alertname='PacelineCritical',kind='node'", "alertname='PacelineResourceDown',resource='pg'"],
        )?;
        rename("off", "sock")?;
        self.paceline(&format!("fencing confirm {primary} --yes --wait"))?;
        self.hosts.boot(primary)?;
        self.expect("the confirmation and the return", &[&["RESOLVED", primary, "were down for"]])
    }

    fn crash_worker(&mut self) -> Result<(), String> {
        self.await_health()?;
        let on_all = |script| NODES.iter().try_for_each(|node| self.hosts.run(node, &["sh", "-c", script]).map(drop));
        on_all("touch /run/bad; systemctl kill --signal=KILL worker; true")?;
        self.expect("a crash loop", &[&["CRITICAL", "worker", "no queue", "paceline resource cleanup worker"]])?;
        self.expect_screens("crash-loop", &["alertname='PacelineCritical',subject='worker'"])?;
        NODES.iter().try_for_each(|node| self.hosts.run(node, &["rm", "/run/bad"]).map(drop))?;
        self.paceline("resource cleanup worker")?;
        self.expect("the repair", &[&["RESOLVED", "worker was down for"]])
    }

    fn release_bad_image(&mut self) -> Result<(), String> {
        self.await_health()?;
        let status: Summary = serde_json::from_str(&self.paceline("status --json")?).map_err(|it| it.to_string())?;
        let back = format!("config restore {}", status.revision);
        self.paceline("resource update shop image=localhost/shop:4 --yes")?;
        self.expect("a bad release", &[&["WARNING", "roll-out", "has ended", &back]])?;
        self.expect_screens("bad-release", &["alertname='PacelineWarning',kind='roll-out'"])?;
        self.paceline(&format!("{back} --yes"))?;
        self.expect("the way back", &[&["RESOLVED"]])
    }
}
