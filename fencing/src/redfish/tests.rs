//! Tests with a simulated board that behaves like real ones: it rejects requests, reports wrong states, and is slow.

use super::*;
use crate::power::PowerRequest;
use serde_json::{Value, json};
use std::time::Instant;

const SECOND: Duration = Duration::from_secs(1);
const SYSTEM: &str = "/redfish/v1/Systems/1";
const RESET: &str = "/redfish/v1/Systems/1/Actions/ComputerSystem.Reset";

fn place(system: Option<&str>) -> SystemAddress {
    SystemAddress {
        host: "10.9.0.1".to_owned(),
        root: DEFAULT_ROOT.to_owned(),
        system: system.map(str::to_owned),
        node: Some("alpha".to_owned()),
    }
}

fn answer(status: u16, body: Value) -> Input {
    Input::Answer(BoardReply { status, body: body.to_string().into_bytes(), ..BoardReply::default() })
}

/// Returns an error in the format of Redfish.
fn error(status: u16, id: &str, message: &str) -> Input {
    answer(
        status,
        json!({ "error": { "code": "Base.1.8.GeneralError", "@Message.ExtendedInfo": [
        { "MessageId": format!("Base.1.8.{id}"), "Message": message } ] } }),
    )
}

fn system(power: &str) -> Input {
    let kinds = json!(["On", "ForceOff", "GracefulShutdown"]);
    let reset = json!({ "target": RESET, "ResetType@Redfish.AllowableValues": kinds });
    answer(200, json!({ "PowerState": power, "Actions": { "#ComputerSystem.Reset": reset }, "@odata.etag": "\"7\"" }))
}

/// Returns the reply of a board without faults that has one system. `on` is the power state.
fn obedient(request: &BoardRequest, on: &mut bool) -> Input {
    match (request.method, request.path.as_str()) {
        (Method::Get, DEFAULT_ROOT) => answer(200, json!({ "Systems": { "@odata.id": "/redfish/v1/Systems" } })),
        (Method::Get, "/redfish/v1/Systems") => answer(200, json!({ "Members": [{ "@odata.id": SYSTEM }] })),
        (Method::Get, SYSTEM) => system(if *on { "On" } else { "Off" }),
        (Method::Post, RESET) => {
            *on = request.body.as_deref() == Some(r#"{"ResetType":"On"}"#);
            answer(204, Value::Null)
        }
        _ => error(404, "ResourceMissingAtURI", "The resource was not found."),
    }
}

/// Runs a client against a simulated board. Returns the requests with their times in milliseconds, and the result.
#[expect(clippy::disallowed_methods, reason = "tests need a start time, and any will do")]
fn play(
    place: SystemAddress,
    power_request: PowerRequest,
    mut board: impl FnMut(&BoardRequest, Duration) -> Input,
) -> (Vec<(u128, BoardRequest)>, Result<Power, String>) {
    let access = BoardCredentials { username: "admin".to_owned(), password: "hunter2".to_owned() };
    let time_limit = BoardTimeouts { connect: 5 * SECOND, answer: 15 * SECOND, power: 20 * SECOND };
    let mut client = Client::new(access, place, power_request, time_limit);
    let start = Instant::now();
    let (mut now, mut input, mut sent) = (start, Input::Wake, Vec::new());
    for _ in 0..1000 {
        let mut request = None;
        for output in client.step(now, input) {
            match output {
                Output::Send(next) => request = Some(next),
                Output::Done(result) => {
                    let shown = format!("{client:?} {sent:?} {result:?}");
                    assert!(!shown.contains("hunter2") && !shown.contains("t0ken"), "{shown}");
                    assert_eq!(client.deadline(), None);
                    return (sent, result);
                }
            }
        }
        let deadline = client.deadline().expect("the client has not finished");
        input = match request {
            Some(request) => {
                let answer = board(&request, now - start);
                sent.push(((now - start).as_millis(), request));
                match &answer {
                    Input::Failure(RequestFailure::Unreachable) => now += 5 * SECOND,
                    Input::Failure(RequestFailure::Silent) | Input::Wake => now = deadline,
                    _ => {}
                }
                answer
            }
            None => {
                now = now.max(deadline);
                Input::Wake
            }
        };
    }
    panic!("the client never finishes: {sent:?}");
}

const OFF: PowerRequest = PowerRequest::Be(Power::Off);

fn failure(
    place: SystemAddress,
    power_request: PowerRequest,
    board: impl FnMut(&BoardRequest, Duration) -> Input,
) -> String {
    play(place, power_request, board).1.unwrap_err()
}

#[test]
fn a_machine_is_off_when_the_board_says_so_after_the_order() {
    let mut on = true;
    let (sent, result) = play(place(None), OFF, |request, _| obedient(request, &mut on));
    let sent: Vec<String> = sent.iter().map(|(time, request)| format!("{time} {request:?}")).collect();
    let expected = [
        format!("0 GET {DEFAULT_ROOT}"),
        "0 GET /redfish/v1/Systems".to_owned(),
        format!("0 GET {SYSTEM}"),
        format!("0 POST {RESET}"),
        format!("50 GET {SYSTEM}"),
    ];
    assert_eq!((sent.as_slice(), result), (expected.as_slice(), Ok(Power::Off)));
    // Already off: the request is sent anyway, since the state may be outdated.
    let (sent, result) = play(place(Some(SYSTEM)), OFF, |request, _| obedient(request, &mut on));
    assert_eq!((sent.len(), result), (3, Ok(Power::Off)));
    let (_, result) = play(place(Some("1")), PowerRequest::Be(Power::On), |request, _| obedient(request, &mut on));
    assert_eq!((on, result), (true, Ok(Power::On)));
}

#[test]
fn a_board_that_says_yes_and_does_nothing_is_not_believed() {
    for (state, words) in [
        ("On", "the board accepted the request, but the host is still on after 20 s"),
        ("PoweringOff", "the board accepted the request, but the host is still on after 20 s"),
        ("Unheard of", "the board does not report the power state after 20 s"),
    ] {
        let mut ordered = false;
        let (sent, result) = play(place(Some(SYSTEM)), OFF, |request, _| match request.method {
            Method::Post => {
                ordered = true;
                answer(200, json!({}))
            }
            _ => system(if ordered { state } else { "On" }),
        });
        let why = result.unwrap_err();
        assert!(why.starts_with(words), "{why}");
        assert!((40..60).contains(&sent.len()), "{} requests", sent.len());
    }
}

#[test]
fn a_refusal_counts_only_when_the_power_is_not_as_it_should_be() {
    let refusals = [
        (400, "InvalidOperationForSystemState", "Power is off"),
        (409, "PSU501", "Server is already powered OFF."),
        (500, "InternalError", "An internal error occurred."),
    ];
    for (status, id, message) in refusals {
        let (_, result) = play(place(Some(SYSTEM)), OFF, |request, _| match request.method {
            Method::Post => error(status, id, message),
            _ => system("Off"),
        });
        assert_eq!(result, Ok(Power::Off), "{id}");
    }
    // After a temporary error, the client repeats the reset request.
    let mut on = true;
    let (_, result) = play(place(Some(SYSTEM)), OFF, |request, time| match request.method {
        Method::Post if time < 3 * SECOND => error(409, "ResourceInUse", "The machine is starting."),
        _ => obedient(request, &mut on),
    });
    assert_eq!(result, Ok(Power::Off));
    // After a permanent error, the client gives up.
    let why = failure(place(Some(SYSTEM)), OFF, |request, _| match request.method {
        Method::Post => error(400, "ActionParameterValueFormatError", "The value ForceOff is not supported."),
        _ => answer(
            200,
            json!({ "PowerState": "On", "Actions": { "#ComputerSystem.Reset": {
            "ResetType@Redfish.AllowableValues": ["On", "GracefulShutdown"] } } }),
        ),
    });
    let expected = "ForceOff for /redfish/v1/Systems/1 failed with 400 (The value ForceOff is not supported.); the \
                    board supports only On, GracefulShutdown: use agent = \"ipmi\"";
    assert_eq!(why, expected);
}

#[test]
fn a_board_that_is_busy_for_a_moment_is_asked_again() {
    let busy = |time: Duration| match time.as_secs() {
        0 => Some(error(503, "ServiceTemporarilyUnavailable", "Retry in 30 seconds.")),
        1 => Some(error(400, "SWC0700", "iDRAC is not ready.")),
        2 => Some(answer(200, Value::Null)),
        3 => Some(Input::Failure(RequestFailure::Broken("connection reset".to_owned()))),
        4 => Some(system("Unknown")),
        _ => None,
    };
    let mut on = true;
    let board = |request: &BoardRequest, time| busy(time).unwrap_or_else(|| obedient(request, &mut on));
    assert_eq!(play(place(Some(SYSTEM)), OFF, board).1, Ok(Power::Off));
    let why = failure(place(Some(SYSTEM)), OFF, |_, _| error(503, "InternalError", "Overload."));
    assert!(why.starts_with("GET /redfish/v1/Systems/1 failed with 503 (Overload.), repeated for 15 s: "), "{why}");
}

#[test]
fn a_board_without_an_answer_is_given_up_and_waited_for_once_it_has_an_order() {
    for (silence, seconds) in [(RequestFailure::Unreachable, 5), (RequestFailure::Silent, 15)] {
        let why = failure(place(None), OFF, |_, _| Input::Failure(silence.clone()));
        assert!(why.starts_with("no reply") && why.contains(&format!("within {seconds} s")), "{why}");
    }
    assert!(failure(place(None), OFF, |_, _| Input::Wake).contains("GET /redfish/v1/ within 15 s"));
    let broken = || Input::Failure(RequestFailure::Broken("Connection refused".to_owned()));
    let why = failure(place(None), OFF, |_, _| broken());
    assert_eq!(why, "cannot connect (Connection refused), repeated for 5 s: check the address and the port");
    // The network of the board fails when the host loses its power, so the reply is lost.
    let (mut on, mut down) = (true, None);
    let (_, result) = play(place(Some(SYSTEM)), OFF, |request, time| {
        if down.is_some_and(|since: Duration| time < since + 12 * SECOND) {
            return Input::Failure(RequestFailure::Unreachable);
        }
        let answer = obedient(request, &mut on);
        if request.method == Method::Post {
            down = Some(time);
            return broken();
        }
        answer
    });
    assert_eq!(result, Ok(Power::Off));
}

#[test]
fn boards_without_basic_login_get_a_session_and_lose_it_again() {
    let session = "/redfish/v1/SessionService/Sessions/9";
    let mut on = true;
    let (sent, result) = play(place(Some(SYSTEM)), OFF, |request, _| match (&request.login, request.method) {
        (_, Method::Post) if request.path.ends_with("/Sessions") => {
            let (token, location) = (Some("t0ken".to_owned()), Some(format!("https://10.9.0.1:443{session}")));
            Input::Answer(BoardReply { status: 201, token, location, ..BoardReply::default() })
        }
        (Authentication::Password, _) => answer(401, Value::Null),
        (Authentication::Session { token, .. }, _) => {
            assert_eq!(token, "t0ken");
            obedient(request, &mut on)
        }
    });
    assert_eq!(result, Ok(Power::Off));
    assert_eq!(format!("{:?}", sent.last().unwrap().1), format!("DELETE {session}"));
}

#[test]
fn a_wrong_password_and_a_low_privilege_have_their_own_errors() {
    // The board quotes the request in its reply.
    let why = failure(place(None), OFF, |request, _| error(401, "X", request.body.as_deref().unwrap_or("no")));
    assert!(why.starts_with("login failed for the user admin: check the password"), "{why}");
    let mut on = true;
    for (status, id) in [(403, "InsufficientPrivilege"), (401, "InsufficientPrivilege")] {
        let why = failure(place(None), OFF, |request, _| match request.method {
            Method::Post => error(status, id, "No."),
            _ => obedient(request, &mut on),
        });
        assert_eq!(why, "the user admin may not switch the power: it needs the role Operator on the board");
    }
    let why = failure(place(None), PowerRequest::Look, |_, _| error(403, "OemLicenseNotPassed", "Not licensed."));
    assert_eq!(why, "GET /redfish/v1/ failed with 403 (Not licensed.)");
    let why = failure(place(None), OFF, |_, _| error(400, "UnauthorizedLoginAttempt", ""));
    assert!(why.starts_with("login failed"), "{why}");
    let page = json!({ "Members": [{ "@odata.id": SYSTEM }], "Members@odata.nextLink": "/redfish/v1/Systems?$skip=1" });
    let why = failure(place(None), OFF, |request, _| match request.path.as_str() {
        "/redfish/v1/Systems" => answer(200, page.clone()),
        _ => obedient(request, &mut true),
    });
    assert!(why.contains("several pages"), "{why}");
    let named = SystemAddress { host: "idrac.example".to_owned(), ..place(None) };
    let why = failure(named, PowerRequest::Look, |_, _| answer(400, Value::Null));
    assert_eq!(why, "GET /redfish/v1/ failed with 400: try the address of the board instead of its name");
    let why = failure(place(None), PowerRequest::Look, |_, _| error(403, "PasswordChangeRequired", "Change it."));
    assert!(why.starts_with("the password of the user admin has expired"), "{why}");
}

#[test]
fn the_system_that_is_meant_is_found_or_none_is() {
    let chassis = |request: &BoardRequest| match request.path.as_str() {
        DEFAULT_ROOT => answer(200, json!({ "Systems": { "@odata.id": "/redfish/v1/Systems/" } })),
        "/redfish/v1/Systems/" => {
            let members = ["Node1", "alpha"].map(|id| json!({ "@odata.id": format!("/redfish/v1/Systems/{id}") }));
            answer(200, json!({ "Members": members }))
        }
        "/redfish/v1/Systems/Node1" | "/redfish/v1/Systems/alpha" => system("On"),
        _ => answer(404, Value::Null),
    };
    let asked = |place: SystemAddress| {
        let (sent, result) = play(place, PowerRequest::Look, |request, _| chassis(request));
        result.map(|_| sent.last().unwrap().1.path.clone())
    };
    assert_eq!(asked(place(Some("node1"))).unwrap(), "/redfish/v1/Systems/Node1");
    assert_eq!(asked(place(None)).unwrap(), "/redfish/v1/Systems/alpha", "it has the name of the node");
    let none = asked(SystemAddress { node: Some("beta".to_owned()), ..place(None) }).unwrap_err();
    assert!(none.starts_with("the board has several systems (Node1, alpha): set"), "{none}");
    for unknown in ["7", "/redfish/v1/Systems/7"] {
        let why = asked(place(Some(unknown))).unwrap_err();
        assert!(why.starts_with(&format!("no system {unknown} found, only Node1, alpha: set")), "{why}");
    }
    let none = failure(place(None), PowerRequest::Look, |_, _| answer(404, Value::Null));
    assert!(none.starts_with("no Redfish service at /redfish/v1/"), "{none}");
}

#[test]
fn redirections_are_followed_and_never_to_another_host() {
    let moved = |to: &str| {
        let to = to.to_owned();
        let mut on = true;
        play(place(None), OFF, move |request, _| match request.path.as_str() {
            DEFAULT_ROOT => {
                Input::Answer(BoardReply { status: 308, location: Some(to.clone()), ..BoardReply::default() })
            }
            "/redfish/v1" => obedient(&BoardRequest { path: DEFAULT_ROOT.to_owned(), ..request.clone() }, &mut on),
            _ => obedient(request, &mut on),
        })
    };
    for to in ["/redfish/v1", "https://10.9.0.1/redfish/v1", "http://10.9.0.1:80/redfish/v1"] {
        assert_eq!(moved(to).1, Ok(Power::Off), "{to}");
    }
    for to in [
        "https://10.9.0.1.example/redfish/v1",
        "https://10.9.0.1@example/redfish/v1",
        "https://example",
        "//x",
        "x",
        "",
    ] {
        let (sent, result) = moved(to);
        assert!(sent.len() == 1 || to == "//x", "{to:?}: {sent:?}");
        result.unwrap_err();
    }
    assert!(moved(DEFAULT_ROOT).1.unwrap_err().starts_with("too many redirects"));
}

#[test]
fn an_order_names_a_version_only_where_the_board_asks_for_one() {
    let mut on = true;
    let (sent, result) = play(place(Some(SYSTEM)), OFF, |request, _| match (request.method, &request.etag) {
        (Method::Post, None) => error(428, "PreconditionRequired", "No ETag."),
        (Method::Post, Some(etag)) if etag != "*" => error(412, "PreconditionFailed", "Another ETag."),
        _ => obedient(request, &mut on),
    });
    assert_eq!(result, Ok(Power::Off));
    let etags: Vec<_> =
        sent.iter().filter(|(_, sent)| sent.method == Method::Post).map(|(_, it)| it.etag.as_deref()).collect();
    assert_eq!(etags, [None, Some("\"7\""), Some("*")]);
}

#[test]
fn nonsense_is_no_answer() {
    let values = [
        json!([]),
        json!(7),
        json!({ "Systems": 7 }),
        json!({ "Members": { "x": 1 }, "Systems": { "@odata.id": SYSTEM } }),
    ];
    for value in values {
        for status in [100, 200, 299, 304, 400, 404, 599] {
            failure(place(None), OFF, |_, _| answer(status, value.clone()));
        }
    }
}
