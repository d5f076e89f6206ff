//! Tests of agents from Debian packages with the real runner.

use crate::scratch::Scratch;
use config::{AgentRef, Device, DeviceId, NodeId, OperationName, ResourceId};
use fencing::Description;
use fencing::agent::{self, Command};
use resource_agents::{Exit, Operation, Outcome, call, ocf};
use resource_agents_io::{RunnerOptions, run, scan};
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Semaphore;

const OCF_ROOT: &str = "/usr/lib/ocf";
const FENCE_AGENTS: &str = "/usr/sbin";

fn dummy(name: OperationName, params: &[(&str, &str)]) -> Operation {
    Operation {
        resource: ResourceId::new("toy").unwrap(),
        agent: AgentRef::Ocf { provider: "heartbeat".to_owned(), kind: "Dummy".to_owned() },
        name,
        interval: None,
        timeout: Duration::from_secs(60),
        params: params.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect(),
        node: NodeId::new("alpha").unwrap(),
        expect: Outcome::Ok,
        is_recovery: false,
        last_seen: Default::default(),
        stop_policy: Default::default(),
        tolerated_failures: None,
        check: None,
        extra_run: None,
        meta: [].into(),
    }
}

async fn outcome(operation: &Operation, options: &RunnerOptions) -> (Outcome, Option<String>) {
    let Ok(call::InvocationOrTask::Run(invocation)) = call::prepare_operation(Path::new(OCF_ROOT), operation) else {
        panic!("{operation:?}")
    };
    call::verdict(operation, &run(invocation, options).await)
}

#[tokio::test]
#[ignore = "needs the package resource-agents"]
async fn a_resource_is_started_monitored_and_stopped() {
    use OperationName::{Monitor, Start, Stop};
    let scratch = Scratch::new();
    let env = [("HA_RSCTMP".to_owned(), scratch.0.display().to_string())].into();
    let options = RunnerOptions { env, ..RunnerOptions::default() };
    let params = [("fake", "a 'quoted' \"text\"\nof two lines with $(false) and ünïcödé")];
    for (name, expected) in [
        (Monitor, Outcome::NotRunning),
        (Start, Outcome::Ok),
        (Monitor, Outcome::Ok),
        (Start, Outcome::Ok),
        (Stop, Outcome::Ok),
        (Stop, Outcome::Ok),
        (Monitor, Outcome::NotRunning),
    ] {
        let (found, reason) = outcome(&dummy(name, &params), &options).await;
        assert_eq!(found, expected, "{name:?}: {reason:?}");
        assert_eq!(
            scratch.0.join("Dummy-toy.state").exists(),
            name == Start || found == Outcome::Ok && name == Monitor
        );
    }
    let recurring = Operation { interval: Some(Duration::from_secs(10)), ..dummy(Monitor, &params) };
    let (found, reason) = outcome(&recurring, &options).await;
    assert_eq!((found, reason.as_deref()), (Outcome::NotRunning, Some("No process state file found")));
}

#[tokio::test]
async fn an_agent_that_is_not_installed_says_so() {
    let mut start = dummy(OperationName::Start, &[]);
    start.agent = AgentRef::Ocf { provider: "heartbeat".to_owned(), kind: "NoSuchAgent".to_owned() };
    let (found, reason) = outcome(&start, &RunnerOptions::default()).await;
    assert_eq!(found, Outcome::NotInstalled);
    assert_eq!(reason.unwrap(), "/usr/lib/ocf/resource.d/heartbeat/NoSuchAgent is not installed on this node");
}

#[tokio::test]
#[ignore = "needs the package resource-agents"]
async fn every_agent_of_the_package_describes_itself() {
    let mut agents = scan::ocf_agents(Path::new(OCF_ROOT)).unwrap();
    // Other packages have agents that describe no monitor, such as booth.
    agents.retain(|agent| matches!(agent, AgentRef::Ocf { provider, .. } if provider == "heartbeat"));
    let (mut parameters, mut silent) = (0, Vec::new());
    let slots = Arc::new(Semaphore::new(4));
    let asked = agents.clone().into_iter().map(|agent| {
        let slots = slots.clone();
        tokio::spawn(async move {
            let _slot = slots.acquire().await.unwrap();
            let AgentRef::Ocf { provider, kind } = &agent else { panic!("{agent}") };
            let invocation = ocf::meta_data_invocation(Path::new(OCF_ROOT), provider, kind);
            let described = scan::read_metadata(invocation, &RunnerOptions::default()).await;
            (agent, described)
        })
    });
    for answer in asked.collect::<Vec<_>>() {
        let (agent, described) = answer.await.unwrap();
        match described {
            Ok(described) => {
                assert!(!described.name.is_empty() && !described.actions.is_empty(), "{agent}");
                assert!(described.actions.iter().any(|action| action.name == "monitor"), "{agent}");
                parameters += described.parameters.len();
            }
            // Some agents need another program before they can print anything.
            Err(why) => silent.push(format!("{agent}: {why}")),
        }
    }
    println!("{} agents with {parameters} parameters; without metadata: {silent:#?}", agents.len());
    assert!(silent.len() * 20 <= agents.len(), "{silent:#?}");
}

#[tokio::test]
#[ignore = "needs the package resource-agents"]
async fn parameters_are_held_against_the_description() {
    let invocation = ocf::meta_data_invocation(Path::new(OCF_ROOT), "heartbeat", "IPaddr2");
    let described = scan::read_metadata(invocation, &RunnerOptions::default()).await.unwrap();
    let params = |list: &[(&str, &str)]| list.iter().map(|(n, v)| ((*n).to_owned(), (*v).to_owned())).collect();
    assert_eq!(described.validate(&params(&[("ip", "10.0.0.7"), ("cidr_netmask", "24")])), []);
    let problems = described.validate(&params(&[("ipp", "10.0.0.7")]));
    assert!(problems[0].message.contains("did you mean \"ip\"?"), "{problems:?}");
    assert!(problems[1].message.contains("\"ip\"") && problems[1].message.contains("required"), "{problems:?}");
}

fn fence_dummy(status_file: &Path, kind: &str) -> Device {
    let alpha = NodeId::new("alpha").unwrap();
    let params = [("status_file", status_file.to_str().unwrap()), ("type", kind), ("password", "hunter2")];
    Device {
        params: params.map(|(name, value)| (name.to_owned(), value.to_owned())).into(),
        plugs: [(alpha.clone(), "alpha".to_owned())].into(),
        ..Device::new(DeviceId::new("toy").unwrap(), "fence_dummy")
    }
}

#[tokio::test]
#[ignore = "needs the package fence-agents"]
async fn a_fence_agent_switches_off_and_on() {
    let scratch = Scratch::new();
    let status = scratch.0.join("status");
    fs::write(&status, "on").unwrap();
    let (alpha, directories) = (NodeId::new("alpha").unwrap(), [PathBuf::from(FENCE_AGENTS)]);
    let device = fence_dummy(&status, "file");
    for (command, expected) in [(Command::Off, "off"), (Command::On, "on"), (Command::Reboot, "on")] {
        let invocation = agent::action_invocation(&device, None, &alpha, command, &directories).unwrap();
        let finished = run(invocation, &RunnerOptions::default()).await;
        assert_eq!(agent::action_result(&device, command, &finished, &directories), Ok(()), "{finished:?}");
        assert_eq!(fs::read_to_string(&status).unwrap(), expected);
    }
    // The agent queries the power state until the device's timeout: it has no limit of its own.
    let broken = Device { timeout: Duration::from_secs(3), ..fence_dummy(&status, "fail") };
    let invocation = agent::action_invocation(&broken, None, &alpha, Command::Off, &directories).unwrap();
    let finished = run(invocation, &RunnerOptions::default()).await;
    let why = agent::action_result(&broken, Command::Off, &finished, &directories).unwrap_err();
    assert!(why.starts_with("toy off: ") && !why.contains("hunter2"), "{why}");
}

#[tokio::test]
#[ignore = "needs the package fence-agents"]
async fn fence_agents_describe_themselves() {
    let directories = [PathBuf::from(FENCE_AGENTS)];
    let agents = scan::fence_agents(&directories).unwrap();
    assert!(agents.iter().any(|name| name == "fence_dummy"), "{agents:?}");
    let invocation = agent::metadata_invocation("fence_dummy", &directories);
    let described = scan::read_metadata(invocation, &RunnerOptions::default()).await.unwrap();
    assert_eq!(described.name, "fence_dummy");
    assert!(described.parameter("status_file").is_some());
    assert!(described.actions.iter().any(|action| action.name == "off"));
}

/// Every installed agent must print its metadata and report missing parameters.
#[tokio::test]
#[ignore = "needs the package fence-agents"]
async fn every_installed_fence_agent_describes_itself_and_looks_at_its_parameters() {
    let directories = [PathBuf::from(FENCE_AGENTS)];
    let agents = scan::fence_agents(&directories).unwrap();
    let slots = Arc::new(Semaphore::new(4));
    let asked = agents.iter().map(|name| {
        let (slots, name, directories) = (slots.clone(), name.clone(), directories.clone());
        tokio::spawn(async move {
            let _slot = slots.acquire().await.unwrap();
            let described =
                scan::read_metadata(agent::metadata_invocation(&name, &directories), &RunnerOptions::default()).await;
            let described = described.unwrap_or_else(|why| panic!("{why}"));
            let can = |action: &str| described.actions.iter().any(|known| known.name == action);
            assert!(can("off") || can("reboot"), "{name} cannot fence");
            let defaults = described.parameters.iter().filter_map(|it| Some((it.name.clone(), it.default.clone()?)));
            let defaults = defaults.collect();
            let wrong: Vec<_> =
                described.validate(&defaults).into_iter().filter(|it| defaults.contains_key(&it.parameter)).collect();
            assert_eq!(wrong, [], "{name} has invalid defaults");
            let description = Description::from_metadata(&described);
            if !description.can_validate {
                return (name, 0, Vec::new());
            }
            let alpha = NodeId::new("alpha").unwrap();
            let plugs = [(alpha.clone(), "1".to_owned())].into();
            let device = Device { plugs, ..Device::new(DeviceId::new("toy").unwrap(), &name) };
            let invocation = agent::validate_invocation(&device, &description, &alpha, &directories).unwrap();
            let finished = run(invocation, &RunnerOptions::default()).await;
            let objections = agent::parameter_errors(&device, &finished);
            assert_eq!(finished.exit == Exit::Code(0), objections.is_empty(), "{name}: {finished:?}");
            (name, described.parameters.len(), objections)
        })
    });
    let (mut parameters, mut objecting) = (0, 0);
    for answer in asked.collect::<Vec<_>>() {
        let (_, some, objections) = answer.await.unwrap();
        parameters += some;
        objecting += usize::from(!objections.is_empty());
    }
    println!("{} fence agents with {parameters} parameters; {objecting} report missing ones", agents.len());
    assert!(objecting * 2 > agents.len(), "most need an address");
}
