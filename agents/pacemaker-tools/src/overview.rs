//! `crm_mon`: nodes and resources as XML, in which agents look for promoted instances and clean nodes, and the status
//! as a web page, which the agent `ClusterMon` keeps up to date.

use super::{FormatStatus, Reply, Status, connect, escape_xml, nodes, parse_line, summary};
use api::control::NodeReport;
use api::summary::{NodeCondition, NodeSummary, ResourceCondition, ResourceSummary, Summary};
use clap::{ArgAction, Parser};
use config::NodeId;
use std::fs;
use std::io::{self, Write as _};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::thread::sleep;
use std::time::Duration;

#[derive(Parser, Debug)]
#[command(name = "crm_mon", disable_version_flag = true, disable_help_flag = true)]
struct Line {
    /// Print the status once
    #[arg(short = '1', long)]
    one_shot: bool,
    #[arg(short = 'X', long)]
    as_xml: bool,
    /// Write the status to FILE as a web page, at each interval
    #[arg(short = 'h', long, value_name = "FILE", conflicts_with = "as_xml")]
    as_html: Option<PathBuf>,
    #[arg(long, value_enum, value_name = "FORM", conflicts_with_all = ["as_xml", "as_html"])]
    output_as: Option<MonitorFormat>,
    #[arg(long, value_name = "FILE")]
    output_to: Option<PathBuf>,
    /// Write web pages in the background
    #[arg(short = 'd', long, requires = "pid_file")]
    daemonize: bool,
    /// File for the process ID
    #[arg(short = 'p', long, value_name = "FILE")]
    pid_file: Option<PathBuf>,
    /// Seconds between two web pages
    #[arg(short = 'i', long, default_value_t = 5, value_name = "SECONDS")]
    interval: u64,
    /// Accepted for compatibility: the output is always complete
    #[arg(short = 'r', long, short_aliases = ['n', 'c', 'f', 'A', 't', 'L', 'R', 'o', 'b', 'j'],
          aliases = ["group-by-node", "tickets", "failcounts", "show-node-attributes", "timing-details", "neg-locations",
                     "show-detail", "operations", "brief", "pending"],
          action = ArgAction::Count)]
    inactive: u8,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
enum MonitorFormat {
    Xml,
    Html,
}

pub(super) fn run(arguments: Vec<String>, format_status: FormatStatus) -> Result<Reply, Reply> {
    let line: Line = parse_line("crm_mon", arguments)?;
    let page = line.as_html.as_ref().or(line.output_to.as_ref());
    match (line.output_as, page) {
        (Some(MonitorFormat::Html), Some(page)) => write_pages(&line, page, format_status),
        (None, Some(page)) if line.as_html.is_some() => write_pages(&line, page, format_status),
        _ if (line.as_xml || line.output_as == Some(MonitorFormat::Xml)) && !line.daemonize => {
            let mut client = connect()?;
            let (_, nodes) = nodes(&mut client)?;
            Ok(Reply::ok(format_document(&summary(&mut connect()?)?, &nodes)))
        }
        _ => Err(Reply::unsupported("`crm_mon` without XML or a file for a web page")),
    }
}

/// Writes the web page once, then at each interval: here until this process is killed, or in another process.
fn write_pages(line: &Line, page: &Path, format_status: FormatStatus) -> Result<Reply, Reply> {
    let status_text = || summary(&mut connect()?).map(|it| format_status(&it));
    let mut text = status_text()?;
    loop {
        replace_file(page, &format_page(&text, line.interval)).map_err(|error| failed(page, &error))?;
        if let (true, Some(pid_file)) = (line.daemonize, &line.pid_file) {
            start_writer(line.interval, page, pid_file).map_err(|error| failed(pid_file, &error))?;
        }
        if line.one_shot || line.daemonize {
            return Ok(Reply::ok(""));
        }
        sleep(Duration::from_secs(line.interval.max(1)));
        text = status_text().unwrap_or_else(|reply| reply.err);
    }
}

/// Starts a process that writes the web page, and records its ID. The agent looks for `crm_mon` and the name of the
/// file with the ID in its command line.
fn start_writer(interval: u64, page: &Path, pid_file: &Path) -> io::Result<()> {
    let mut writer = Command::new(std::env::current_exe()?);
    writer.arg0("crm_mon").arg("--pid-file").arg(pid_file).arg("--as-html").arg(page);
    writer.args(["--interval", &interval.to_string()]).process_group(0);
    let writer = writer.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).spawn()?;
    replace_file(pid_file, &format!("{}\n", writer.id()))
}

/// Replaces a file in one step, so that a web server never reads half of it. The agent's default directory is `/tmp`,
/// where other users can create links to files of root.
fn replace_file(path: &Path, text: &str) -> io::Result<()> {
    let mut new = path.as_os_str().to_owned();
    new.push(".new");
    // Usually there is no such file.
    let _ = fs::remove_file(&new);
    fs::File::create_new(&new)?.write_all(text.as_bytes())?;
    fs::rename(&new, path)
}

fn failed(path: &Path, error: &io::Error) -> Reply {
    Reply::error(Status::Error, format!("cannot write {}: {error}", path.display()))
}

fn format_page(status: &str, interval: u64) -> String {
    format!(
        "<!DOCTYPE html>\n<html>\n<head>\n<meta charset=\"utf-8\">\n<meta http-equiv=\"refresh\" \
         content=\"{interval}\">\n<title>Cluster status</title>\n</head>\n<body>\n<pre>\n{}</pre>\n</body>\n</html>\n",
        escape_xml(status)
    )
}

/// Writes the nodes and resources in Pacemaker's XML format.
fn format_document(summary: &Summary, nodes: &[NodeReport]) -> String {
    let number = |name: &NodeId| nodes.iter().find(|node| node.name == *name).map(|node| node.number);
    // Agents count the nodes that can run their service. Vote-only nodes have no number and are left out.
    let nodes = summary.nodes.iter().filter_map(|node| Some(format_node(summary, node, number(&node.name)?)));
    let nodes: String = nodes.collect();
    let resources: String = summary.resources.iter().map(format_resource).collect();
    format!(
        "<?xml version=\"1.0\"?>\n<pacemaker-result api-version=\"2.25\" request=\"crm_mon --output-as=xml\">\n  <nodes>\n\
         {nodes}  </nodes>\n  <resources>\n{resources}  </resources>\n  <status code=\"0\" message=\"OK\"/>\n\
         </pacemaker-result>\n"
    )
}

fn format_node(summary: &Summary, node: &NodeSummary, id: u32) -> String {
    let is = |state: NodeCondition| node.state == state;
    format!(
        "    <node name=\"{}\" id=\"{id}\" online=\"{}\" standby=\"{}\" maintenance=\"{}\" unclean=\"{}\" shutdown=\"{}\" \
         is_dc=\"{}\" type=\"member\"/>\n",
        node.name,
        node.state.is_member(),
        is(NodeCondition::Standby),
        is(NodeCondition::Maintenance),
        is(NodeCondition::Unclean),
        is(NodeCondition::Leaving),
        summary.dc.as_ref() == Some(&node.name),
    )
}

/// Writes one line for each node on which the resource is active, or one line without a node if it is stopped.
fn format_resource(resource: &ResourceSummary) -> String {
    let line = |role: &str, place: Option<&NodeId>| {
        let inside = place.map(|node| format!("<node name=\"{node}\"/>")).unwrap_or_default();
        format!(
            "    <resource id=\"{}\" resource_agent=\"{}\" role=\"{role}\" active=\"{}\" orphaned=\"false\" \
             blocked=\"{}\" managed=\"{}\" failed=\"{}\" nodes_running_on=\"{}\">{inside}</resource>\n",
            resource.service.as_ref().unwrap_or(&resource.name),
            escape_xml(&resource.agent),
            place.is_some(),
            resource.state == ResourceCondition::Blocked,
            resource.managed,
            resource.state == ResourceCondition::Failed,
            u8::from(place.is_some()),
        )
    };
    let role = |node| match resource.promoted.contains(node) {
        true => "Promoted",
        false if resource.promoted.is_empty() => "Started",
        false => "Unpromoted",
    };
    if resource.nodes.is_empty() {
        return line("Stopped", None);
    }
    resource.nodes.iter().map(|node| line(role(node), Some(node))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_of_other_users_are_replaced_and_not_followed() {
        let directory = std::env::temp_dir().join(format!("paceline-web-page-{}", std::process::id()));
        fs::create_dir_all(&directory).unwrap();
        let [victim, page, new] = ["victim", "page.html", "page.html.new"].map(|name| directory.join(name));
        fs::write(&victim, "precious").unwrap();
        for link in [&page, &new] {
            std::os::unix::fs::symlink(&victim, link).unwrap();
        }
        replace_file(&page, "status").unwrap();
        assert_eq!(
            (fs::read_to_string(&victim).unwrap(), fs::read_to_string(&page).unwrap()),
            ("precious".to_owned(), "status".to_owned())
        );
        fs::remove_dir_all(&directory).unwrap();
    }

    #[test]
    fn agents_find_the_promoted_instance_and_the_clean_nodes() {
        let db = crate::promoted_database();
        let lines = format_resource(&db);
        // The patterns that pgsql and redis search for.
        let promoted: Vec<&str> = lines.lines().filter(|line| line.contains("role=\"Promoted\"")).collect();
        let [line] = promoted.as_slice() else { panic!("{lines}") };
        let order = [
            "<resource id=\"db\" ",
            " role=\"Promoted\"",
            " active=\"true\"",
            " orphaned=\"false\"",
            " failed=\"false\"",
        ];
        let places: Vec<usize> = order.iter().map(|part| line.find(part).expect(part)).collect();
        assert!(places.is_sorted() && line.contains("<node name=\"beta\"/>"), "{line}");
        assert!(lines.contains("role=\"Unpromoted\""));
        let nowhere = format_resource(&ResourceSummary { nodes: Vec::new(), promoted: Vec::new(), ..db });
        assert!(nowhere.contains("role=\"Stopped\" active=\"false\""), "{nowhere}");
    }

    #[test]
    fn agents_ask_for_xml_in_three_ways_or_for_a_web_page() {
        let parse = |line: &str| parse_line::<Line>("crm_mon", line.split(' ').map(str::to_owned).collect()).unwrap();
        assert!(parse("-1X").as_xml && parse("-r --as-xml").as_xml);
        assert_eq!(parse("-1 --output-as=xml").output_as, Some(MonitorFormat::Xml));
        let page = Some(PathBuf::from("/w/c.html"));
        assert_eq!(parse("-p /run/c.pid -d -i 15 -n -r -h /w/c.html").as_html, page);
        assert_eq!(parse("-p /run/c.pid -d -i 15 --output-as=html --output-to=/w/c.html").output_to, page);
        assert_eq!(run(vec!["-1".to_owned()], |_| String::new()).unwrap_err().status, Status::Unimplemented);
    }
}
