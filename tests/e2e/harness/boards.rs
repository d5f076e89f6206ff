//! Hosts with a management board each. The boards are simulators that speak IPMI and cut the power of their hosts. Our
//! own fence agent and the public one use the same boards.

use super::hosts::{Hosts, NODES};
use super::programs::{KilledOnDrop, run};
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

/// Files that the test requires.
pub const FILES: &[&str] = &["/usr/sbin/nft", "/usr/bin/ipmi_sim", "/usr/bin/ipmitool", "/usr/sbin/fence_ipmilan"];

/// Maximum time until a dead board is reported.
const NOTICED: Duration = Duration::from_secs(60);

/// Minimum factor by which our agent must be faster than the public one.
const FASTER: u32 = 8;

/// Configuration of a board, with `@...@` placeholders.
pub const LAN: &str = r#"name "@NODE@"
set_working_mc 0x20
startlan 1
  addr @ADDRESS@ 623
  priv_limit admin
  allowed_auths_callback none md2 md5 straight
  allowed_auths_user none md2 md5 straight
  allowed_auths_operator none md2 md5 straight
  allowed_auths_admin none md2 md5 straight
  guid a123456789abcdefa123456789abcdef
endlan
chassis_control "@DIRECTORY@/chassis @NODE@"
user 2 true "admin" "secret" admin 10 none md2 md5 straight
"#;

pub const DEVICES: &str = "mc_setbmc 0x20\nmc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02 persist_sdr\n\
                       sel_enable 0x20 1000 0x0a\nmc_enable 0x20\n";

/// Program through which a board controls its host. A broken board reports success and does nothing.
const CHASSIS: &str = r#"#!/bin/sh
node=$1
shift
case $1 in get | set | check) ;; *) shift ;; esac
case "$1 $2 $3" in
"get power "*) if kill -0 "$(cat @HOSTS@/$node.pid)" 2>/dev/null; then echo power:1; else echo power:0; fi ;;
"set power 0") [ -e @DIRECTORY@/broken ] ||
    printf 'action=off\nplug=%s\ndirectory=@HOSTS@\n' "$node" | @HOSTS@/agents/fence_hosts ;;
"get "*) echo "$2:0" ;;
esac
"#;

/// Returns the address of a node's management board.
pub fn address(node: &str) -> String {
    format!("10.77.0.{}", 101 + NODES.iter().position(|name| *name == node).unwrap_or_default())
}

/// Remaining tables of the cluster file. Without a service, lost nodes would not have to be fenced.
pub const REST: &str = "[resources.web]\nstart = \"touch /run/web\"\nstop = \"rm -f /run/web\"\ncheck = \"test -e /run/web\"\n\
                        prefer = { gamma = 100 }\n[properties]\nfencing-action = \"off\"\nunstable-node-delay = \"0s\"\n";

/// Public agent, installed under its own name in the hosts' agent directory.
pub const PUBLIC_AGENT: (&str, &str) = ("fence_ipmilan", "#!/bin/sh\nexec /usr/sbin/fence_ipmilan\n");

/// Returns a fence device for each node.
pub fn devices(agent: &str, password: &str) -> String {
    let device = |node: &str| {
        let address = address(node);
        format!(
            "[fencing.{node}-board]\nagent = \"{agent}\"\nnodes = [\"{node}\"]\nparams = {{ ip = \"{address}\", username = \
             \"admin\", password = \"{password}\", lanplus = true, cipher = 3, power_timeout = 3 }}\n"
        )
    };
    NODES.map(device).concat()
}

/// Simulated boards. Dropping the value stops them.
pub struct Boards {
    directory: PathBuf,
    boards: Vec<(&'static str, KilledOnDrop)>,
}

impl Boards {
    /// Starts a board for each host.
    pub fn start(hosts: &Hosts) -> Result<Boards, String> {
        let directory = hosts.directory.join("boards");
        let mut boards = Boards { directory: directory.clone(), boards: Vec::new() };
        let write = |name: &str, text: &str| {
            let text = text.replace("@DIRECTORY@", &directory.display().to_string());
            let text = text.replace("@HOSTS@", &hosts.directory.display().to_string());
            fs::write(directory.join(name), text).map_err(|error| error.to_string())
        };
        fs::create_dir_all(&directory).map_err(|error| error.to_string())?;
        write("chassis", CHASSIS)?;
        write("devices", DEVICES)?;
        fs::set_permissions(directory.join("chassis"), fs::Permissions::from_mode(0o755)).map_err(|e| e.to_string())?;
        let switch = hosts.network_of("sw");
        for node in NODES {
            run("ip", &["-n", &switch, "addr", "add", &format!("{}/24", address(node)), "dev", "br0"])?;
            let lan = format!("{node}.lan");
            write(&lan, &LAN.replace("@NODE@", node).replace("@ADDRESS@", &address(node)))?;
            let state = directory.join(format!("{node}.state"));
            fs::create_dir_all(&state).map_err(|error| error.to_string())?;
            // `ip netns exec` would hide the control groups.
            let board = Command::new("nsenter")
                .arg(format!("--net=/run/netns/{switch}"))
                .args(["ipmi_sim", "-n", "-c"])
                .arg(directory.join(lan))
                .arg("-f")
                .arg(directory.join("devices"))
                .arg("-s")
                .arg(state)
                .stdin(Stdio::null())
                .stdout(Stdio::null())
                .stderr(Stdio::null())
                .spawn()
                .map_err(|error| format!("ipmi_sim: {error}"))?;
            boards.boards.push((node, KilledOnDrop(board)));
        }
        Ok(boards)
    }

    /// Stops or resumes the board of a node by a signal.
    fn signal(&self, node: &str, signal: &str) -> Result<(), String> {
        let (_, KilledOnDrop(board)) = self.boards.iter().find(|(name, _)| *name == node).ok_or("no such board")?;
        run("kill", &[signal, &board.id().to_string()]).map(drop)
    }
}

/// Hosts that are fenced through their boards.
pub struct FencingTest {
    pub hosts: Hosts,
}

impl FencingTest {
    fn until(&self, what: &str, limit: Duration, done: impl Fn(&str) -> bool) -> Result<Duration, String> {
        let began = Instant::now();
        loop {
            let status = self.hosts.paceline("alpha", &["fencing", "status"])?;
            if done(&status) {
                return Ok(began.elapsed());
            }
            if began.elapsed() > limit {
                return Err(format!("timed out waiting for {what}\n{status}{}", self.hosts.logs()));
            }
            std::thread::sleep(Duration::from_millis(100));
        }
    }

    /// Waits until every node can be fenced. Returns the time that this took.
    pub fn wait_until_ready(&self) -> Result<Duration, String> {
        self.until("all boards", Duration::from_secs(20), |status| {
            status.lines().filter(|line| line.contains("can be fenced now")).count() == NODES.len()
        })
    }

    /// Disconnects gamma, which keeps running, and continues like [`FencingTest::wait_for_fencing`].
    pub fn disconnect_gamma(&mut self) -> Result<Duration, String> {
        let (switch, cable) = (self.hosts.network_of("sw"), self.hosts.network_of("gamma"));
        run("ip", &["-n", &switch, "link", "set", &cable, "down"])?;
        self.wait_for_fencing()
    }

    /// Waits until gamma, which was just lost, is fenced, and boots it again. Returns the duration of the fencing.
    pub fn wait_for_fencing(&mut self) -> Result<Duration, String> {
        let before = self.fencing_history()?.len();
        let began = Instant::now();
        let last = loop {
            match self.fencing_history()?.split_off(before).pop() {
                Some(last) => break last,
                None if began.elapsed() > NOTICED => return Err(format!("gamma is not fenced\n{}", self.hosts.logs())),
                None => std::thread::sleep(Duration::from_millis(50)),
            }
        };
        self.hosts.wait_until_idle("alpha", 2)?;
        let elapsed = &last["elapsed"];
        let (Some(secs), Some(nanos)) = (elapsed["secs"].as_u64(), elapsed["nanos"].as_u64()) else {
            return Err(format!("no duration in {last}"));
        };
        self.hosts.boot("gamma")?;
        self.hosts.wait_until_idle("alpha", 3)?;
        Ok(Duration::from_secs(secs) + Duration::from_nanos(nanos))
    }

    /// Returns the fencing history, oldest entry first.
    fn fencing_history(&self) -> Result<Vec<serde_json::Value>, String> {
        let history = self.hosts.paceline("alpha", &["fencing", "history", "--json"])?;
        let history: serde_json::Value = serde_json::from_str(&history).map_err(|error| error.to_string())?;
        Ok(history["history"].as_array().cloned().unwrap_or_default())
    }

    /// The board of beta stops replying: the cluster reports it before the board is needed.
    fn dead_board(&self, boards: &Boards) -> Result<(), String> {
        self.wait_until_ready()?;
        boards.signal("beta", "-STOP")?;
        let noticed = self.until("a dead board", NOTICED, |status| {
            status.contains("beta cannot be fenced now") && status.contains("no reply")
        })?;
        println!("a dead board was reported after {} ms", noticed.as_millis());
        boards.signal("beta", "-CONT")
    }

    /// Applies a cluster file with the present nodes and `rest`.
    pub fn apply(&self, name: &str, rest: &str) -> Result<String, String> {
        let before = fs::read_to_string(self.hosts.directory.join("cluster.toml")).map_err(|e| e.to_string())?;
        let nodes = before.split("[fencing").next().unwrap_or_default();
        let file = self.hosts.directory.join(name);
        fs::write(&file, format!("{nodes}{rest}")).map_err(|error| error.to_string())?;
        self.hosts.paceline("alpha", &["apply", &file.display().to_string()])
    }
}

/// The cluster tests boards before they are needed, refuses a wrong password, and fences a node several times faster
/// than with the public agent.
pub fn everything() -> Result<(), String> {
    let with = |agent, password| devices(agent, password) + REST;
    let hosts = Hosts::with("boards", &[PUBLIC_AGENT], &with("ipmi", "secret"))?;
    let boards = Boards::start(&hosts)?;
    hosts.wait_until_idle("alpha", NODES.len())?;
    let mut scenario = FencingTest { hosts };
    println!("all boards were ready after {} ms", scenario.wait_until_ready()?.as_millis());

    // Only the board of the node on which the command runs has a wrong password.
    let wrong = with("ipmi", "secret").replacen("\"secret\"", "\"wrong\"", 1);
    let refused = scenario.apply("wrong.toml", &wrong).err().unwrap_or_default();
    if !refused.contains("incorrect password for this user") || refused.contains("wrong\"") {
        return Err(format!("unexpected error for a wrong password: {refused}"));
    }

    let own = scenario.disconnect_gamma()?;
    scenario.apply("public.toml", &with("fence_ipmilan", "secret"))?;
    let public = scenario.disconnect_gamma()?;
    println!("off within {} ms, with fence_ipmilan within {} ms", own.as_millis(), public.as_millis());
    if own * FASTER > public {
        return Err(format!("{own:?} is not {FASTER} times faster than {public:?}"));
    }

    scenario.apply("own.toml", &with("ipmi", "secret"))?;
    // This takes half a minute.
    if test_depth::is_nightly() {
        scenario.dead_board(&boards)?;
    }

    // The board reports success and does nothing: the cluster must not treat the node as off.
    fs::write(boards.directory.join("broken"), "").map_err(|error| error.to_string())?;
    scenario.hosts.isolate("gamma")?;
    let began = Instant::now();
    while !scenario.hosts.paceline("alpha", &["fencing", "history"])?.contains("the host is still on") {
        if began.elapsed() > NOTICED {
            return Err(format!("the board's false success was not reported\n{}", scenario.hosts.logs()));
        }
        std::thread::sleep(Duration::from_millis(100));
    }
    let status = scenario.hosts.paceline("alpha", &["status"])?;
    let runs_elsewhere = status.lines().any(|line| {
        let words: Vec<&str> = line.split_whitespace().collect();
        words.starts_with(&["web", "started"]) && words.get(2) != Some(&"gamma")
    });
    if runs_elsewhere {
        return Err("a service was started on another node although its node still has power".to_owned());
    }
    fs::remove_file(boards.directory.join("broken")).map_err(|error| error.to_string())?;
    scenario.hosts.wait_until_idle("alpha", 2)
}
