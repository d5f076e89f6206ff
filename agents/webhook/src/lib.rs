//! `run = "webhook"` of an alert: sends the alert to a URL as JSON.
//!
//! `text` is a sentence, which chats such as Slack, Mattermost and Rocket.Chat display. `alert` contains all fields
//! except the recipient, with the names that alert agents find in their environment, but without the prefix.

use fencing_agents::tls::system_agent;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;
use std::io::Write;
use std::time::{Duration, Instant};
use ureq::Agent;

/// Prefix of the environment variables of an alert.
const PREFIX: &str = "CRM_alert_";

/// Timeout for finding the address of the server, and for connecting to it.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);

/// First and longest pause between attempts. Each is twice as long as the one before.
const PAUSES: (Duration, Duration) = (Duration::from_millis(250), Duration::from_secs(10));

/// Cause of a failed attempt.
#[derive(Debug, PartialEq, Eq)]
enum SendError {
    /// Error of the network or the server, which may pass.
    Temporary(String),
    /// Refusal of this request.
    Permanent(String),
}

/// Sends the alert in the environment of this process to its recipient; returns the exit status.
pub fn run() -> u8 {
    let variables = std::env::vars().filter_map(|(name, value)| Some((name.strip_prefix(PREFIX)?.to_owned(), value)));
    let mut alert: BTreeMap<String, String> = variables.collect();
    let url = alert.remove("recipient").unwrap_or_default();
    let authorization = std::env::var("authorization").ok();
    let time = std::env::var(api::alert::RETRY_VARIABLE).ok().and_then(|it| it.parse().ok()).map(Duration::from_millis);
    let message = message(alert);
    // A server that does not reply must leave time for another attempt.
    let timeout = time.map(|it| CONNECT_TIMEOUT.max(it / 3));
    match retry(time.unwrap_or_default(), || send(&url, authorization.as_deref(), &message, timeout)) {
        Ok(()) => 0,
        // The URL may contain a secret.
        Err(why) => {
            let _ = writeln!(std::io::stderr(), "{}", why.replace(&url, "the URL"));
            1
        }
    }
}

/// Repeats an attempt after temporary errors. The last one begins early enough to report its error within `time`.
fn retry(time: Duration, mut attempt: impl FnMut() -> Result<(), SendError>) -> Result<(), String> {
    let (end, mut pause) = (Instant::now() + time.mul_f32(0.9), PAUSES.0);
    loop {
        let began = Instant::now();
        match attempt() {
            Ok(()) => return Ok(()),
            Err(SendError::Temporary(_)) if Instant::now() + pause + began.elapsed() < end => std::thread::sleep(pause),
            Err(SendError::Temporary(why) | SendError::Permanent(why)) => return Err(why),
        }
        pause = PAUSES.1.min(2 * pause);
    }
}

/// Returns the JSON message for an alert.
fn message(alert: BTreeMap<String, String>) -> Value {
    let of = |name: &str| alert.get(name).map_or("", String::as_str);
    let text = match of("kind") {
        "resource" => format!("{} of {} on {}: {}", of("task"), of("rsc"), of("node"), of("desc")),
        "attribute" => format!("{} of {} is {}", of("attribute_name"), of("node"), of("attribute_value")),
        "fencing" => of("desc").to_owned(),
        "problem" => {
            let state = if of("state") == "open" { of("severity") } else { of("state") };
            format!("{} {}: {}", state.to_uppercase(), of("cluster"), of("desc"))
        }
        _ => format!("{}: {}", of("node"), of("desc")),
    };
    let alert: Map<String, Value> = alert.into_iter().map(|(name, value)| (name, value.into())).collect();
    json!({ "text": escape_markup(&text), "alert": alert })
}

/// Keeps the output of a service from adding pictures, mentions or disguised links to a chat. Slack reads `<...>`.
/// Mattermost and Rocket.Chat read `[...](...)` and `@all`, which a space without width breaks.
fn escape_markup(text: &str) -> String {
    let text = text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace("](", "]\u{200b}(");
    // The name of a unit such as `postfix@-` must stay as it is, for use in a command.
    let is_mention = |before: &str| !before.strip_suffix('@').is_some_and(|it| it.ends_with(char::is_alphanumeric));
    let pieces = text.split_inclusive('@');
    pieces.flat_map(|it| [it, if it.ends_with('@') && is_mention(it) { "\u{200b}" } else { "" }]).collect()
}

fn send(url: &str, authorization: Option<&str>, message: &Value, timeout: Option<Duration>) -> Result<(), SendError> {
    let config = Agent::config_builder()
        .max_redirects(0)
        .user_agent("paceline")
        .timeout_global(timeout)
        .timeout_resolve(Some(CONNECT_TIMEOUT))
        .timeout_connect(Some(CONNECT_TIMEOUT))
        .build();
    let agent = system_agent(config, url.starts_with("https:")).map_err(SendError::Permanent)?;
    let mut request = agent.post(url).content_type("application/json");
    if let Some(authorization) = authorization {
        request = request.header("authorization", authorization);
    }
    let answer = request.send(message.to_string()).map_err(|error| match error {
        ureq::Error::StatusCode(408 | 429 | 500..) => SendError::Temporary(error.to_string()),
        ureq::Error::StatusCode(_) | ureq::Error::BadUri(_) | ureq::Error::Http(_) => {
            SendError::Permanent(error.to_string())
        }
        _ => SendError::Temporary(error.to_string()),
    })?;
    if answer.status().is_redirection() {
        let why = format!("the URL has moved ({}): set the new one in the cluster file", answer.status());
        return Err(SendError::Permanent(why));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::{Duration, message, retry, send};
    use std::collections::BTreeMap;
    use std::io::{BufRead, BufReader, Read, Write};
    use std::net::TcpListener;

    fn alert(pairs: &[(&str, &str)]) -> BTreeMap<String, String> {
        pairs.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect()
    }

    #[test]
    fn the_output_of_a_service_stays_text() {
        let output = "<!channel> @all [a](http://b) & postfix@-";
        let message = message(alert(&[("kind", "fencing"), ("desc", output)]));
        assert_eq!(message["text"], "&lt;!channel&gt; @\u{200b}all [a]\u{200b}(http://b) &amp; postfix@-");
        assert_eq!(message["alert"]["desc"], output);
    }

    #[test]
    fn a_person_can_read_the_text() {
        for (pairs, text) in [
            (&[("kind", "node"), ("node", "beta"), ("desc", "lost")][..], "beta: lost"),
            (
                &[("kind", "resource"), ("task", "monitor"), ("rsc", "web"), ("node", "beta"), ("desc", "not running")],
                "monitor of web on beta: not running",
            ),
            (
                &[("kind", "attribute"), ("node", "beta"), ("attribute_name", "rack"), ("attribute_value", "b")],
                "rack of beta is b",
            ),
        ] {
            let message = message(alert(pairs));
            assert_eq!(message["text"], text);
            assert_eq!(message["alert"]["node"], "beta");
        }
    }

    #[test]
    fn the_message_arrives_and_a_refusal_is_reported() {
        let server = TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("http://{}/hook", server.local_addr().unwrap());
        let heard = std::thread::spawn(move || {
            let mut heard = Vec::new();
            for status in [204, 500, 429, 204, 404, 302] {
                let mut request = BufReader::new(server.accept().unwrap().0);
                let (mut authorization, mut length) = (None, 0);
                for line in request.by_ref().lines().map(Result::unwrap).take_while(|line| !line.is_empty()) {
                    match line.to_lowercase().split_once(": ") {
                        Some(("authorization", _)) => authorization = Some(line["authorization: ".len()..].to_owned()),
                        Some(("content-length", value)) => length = value.parse().unwrap(),
                        _ => {}
                    }
                }
                let mut text = vec![0; length];
                request.read_exact(&mut text).unwrap();
                heard.push((String::from_utf8(text).unwrap(), authorization));
                write!(request.get_mut(), "HTTP/1.1 {status} x\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
                    .unwrap();
            }
            heard
        });
        let message = message(alert(&[("kind", "node"), ("node", "beta"), ("desc", "lost")]));
        let post = |key| retry(Duration::from_secs(60), || send(&url, key, &message, None));
        assert_eq!(post(Some("Bearer x")), Ok(()));
        assert_eq!(post(None), Ok(()), "the third attempt succeeds");
        assert!(post(None).unwrap_err().contains("404"));
        assert!(post(None).unwrap_err().contains("has moved"));
        let heard = heard.join().unwrap();
        assert!(retry(Duration::from_secs(1), || send(&url, None, &message, None)).is_err(), "the attempts end");
        assert_eq!(heard[0], (message.to_string(), Some("Bearer x".to_owned())));
        assert_eq!(heard[1].1, None);
    }
}
