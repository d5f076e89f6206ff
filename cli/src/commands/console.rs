//! `paceline console`

use super::Context;
use client::{DaemonOptions, Failure};
use nix::errno::Errno;
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use screens::console::{Console, ShownCluster};
use std::net::{Ipv4Addr, TcpListener};
use std::os::fd::AsFd;

/// Name of the cluster in the paths of its pages, if the user named none.
const UNNAMED: &str = "cluster";

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Clusters to show, as named in ~/.config/paceline/clusters.toml [default: the cluster of this host]
    #[arg(value_name = "CLUSTER")]
    clusters: Vec<String>,
    /// Port on this host; 0 for any
    #[arg(long, default_value_t = 9665)]
    port: u16,
    /// Offer no commands that change something
    #[arg(long)]
    read_only: bool,
}

pub(crate) fn run(args: &Args, context: &Context<'_>) -> Result<(), Failure> {
    let follow = |name: &String| {
        let place = DaemonOptions { cluster: Some(name.clone()), ..DaemonOptions::default() };
        ShownCluster::follow(name.clone(), place, args.read_only)
    };
    let mut clusters = Vec::from_iter(args.clusters.iter().map(follow));
    if clusters.is_empty() {
        // Fails here if there is no daemon, rather than on an empty page.
        let place = context.place.settle(&context.connect()?);
        let name = context.place.cluster.clone().unwrap_or_else(|| UNNAMED.to_owned());
        clusters.push(ShownCluster::follow(name, place, args.read_only));
    }
    let failed = |error| {
        let failure = Failure::refused(format!("cannot use the port {}", args.port)).because(error);
        failure.hint("to use another one: paceline console --port PORT")
    };
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, args.port)).map_err(failed)?;
    let port = listener.local_addr().map_err(failed)?.port();
    let console = Console::new(clusters)
        .map_err(|error| Failure::refused("cannot create a link for the console").because(error))?;
    context.output.line(&format!("http://127.0.0.1:{port}{}", console.link()));
    context.output.note(&format!(
        "open this link in a browser; it works in no other one. From another computer, first run: ssh -L {port}:127.0.0.1:{port} HOST"
    ));
    std::thread::spawn(end_with_input);
    console.serve(listener).map_err(failed)
}

/// Ends the program when the other end of its standard input is closed. Without a terminal, `sshd` sends no signal.
fn end_with_input() {
    let input = std::io::stdin();
    while poll(&mut [PollFd::new(input.as_fd(), PollFlags::empty())], PollTimeout::NONE) == Err(Errno::EINTR) {}
    std::process::exit(0);
}
