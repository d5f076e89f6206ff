//! Tests with a simulated BMC, for cases that the public simulator lacks: suite 17, wrong replies and no reply.

use super::*;

const SECOND: Duration = Duration::from_secs(1);

fn access() -> BmcCredentials {
    BmcCredentials {
        username: "admin".to_owned(),
        password: b"secret".to_vec(),
        bmc_key: Vec::new(),
        suite: None,
        privilege: Privilege::Administrator,
    }
}

/// Request for the authentication capabilities, as ipmitool sends it.
const GREETING: [u8; 23] =
    [6, 0, 0xff, 7, 0, 0, 0, 0, 0, 0, 0, 0, 0, 9, 0x20, 0x18, 0xc8, 0x81, 0, 0x38, 0x8e, 4, 0xb5];

/// Returns the reply to [`GREETING`]. `versions` has bit 0 for IPMI 1.5, and bit 1 for 2.0.
fn capabilities(versions: u8) -> Vec<u8> {
    let body = [0x20, 0, 0x38, 0, 1, 0x80, 4, versions, 0, 0, 0, 0];
    let checksum = body.iter().fold(0_u8, |sum, byte| sum.wrapping_sub(*byte));
    [&GREETING[..13], &[16, 0x81, 0x1c, 0x63], &body, &[checksum]].concat()
}

#[expect(clippy::disallowed_methods, reason = "tests need a start time, and any will do")]
fn begin(access: BmcCredentials, power_request: PowerRequest) -> (Client, Instant) {
    let timeouts = BmcTimeouts { login: 5 * SECOND, answer: 5 * SECOND, power: 20 * SECOND };
    (Client::new(access, power_request, timeouts, [7; 32]), Instant::now())
}

/// Runs a client against a BMC that replies at once or never. Returns the outputs with their times in milliseconds.
fn play(access: BmcCredentials, mut bmc: impl FnMut(&[u8]) -> Option<Vec<u8>>) -> Vec<(u128, Output)> {
    let (mut client, start) = begin(access, PowerRequest::Look);
    let (mut now, mut reply, mut log) = (start, None::<Vec<u8>>, Vec::new());
    loop {
        for output in client.step(now, reply.take().as_deref().map_or(Input::Wake, Input::Datagram)) {
            if let Output::Send(datagram) = &output {
                reply = bmc(datagram);
            }
            log.push(((now - start).as_millis(), output));
        }
        let Some(deadline) = client.deadline() else { return log };
        now = if reply.is_some() { now } else { deadline };
    }
}

fn times(log: &[(u128, Output)], wanted: &Output) -> Vec<u128> {
    log.iter().filter(|(_, output)| output == wanted).map(|(time, _)| *time).collect()
}

fn error(log: &[(u128, Output)]) -> (u128, &str) {
    let Some((time, Output::Done(Err(why)))) = log.last() else { panic!("{log:?}") };
    (*time, why)
}

#[test]
fn a_silent_address_is_asked_again_with_growing_pauses_and_given_up() {
    let log = play(access(), |_| None);
    assert_eq!(times(&log, &Output::Send(GREETING.into())), [0, 250, 750, 1750, 2750, 3750, 4750]);
    assert!(matches!(error(&log), (5000, why) if why.starts_with("no reply within 5 s")));
}

#[test]
fn a_login_that_fails_after_repeated_requests_begins_again_and_repeats_nothing() {
    let log = play(access(), |datagram| (datagram == GREETING).then(|| capabilities(3)));
    assert_eq!(times(&log, &Output::Connect), [0, 5000]);
    let opens = log.iter().filter(|(_, output)| matches!(output, Output::Send(datagram) if *datagram != GREETING));
    assert_eq!(opens.map(|(time, _)| *time).collect::<Vec<_>>(), [0, 1000, 2000, 3000, 4000, 5000]);
    assert_eq!(error(&log), (10_000, "no reply to the login within 5 s"));
}

#[test]
fn a_bmc_without_ipmi_2_is_named_as_such() {
    assert!(error(&play(access(), |_| Some(capabilities(1)))).1.contains("does not support IPMI 2.0"));
}

#[test]
fn a_bmc_may_select_suite_3_unless_another_one_is_configured() {
    let mut opened = datagrams("bmc").remove(0);
    (opened[32], opened[40]) = (1, 1);
    for (suite, is_accepted) in [(None, true), (Some(Suite::Sha256), false)] {
        let (sent, done) = session(BmcCredentials { suite, ..access() }, std::slice::from_ref(&opened));
        let expected = (!is_accepted).then(|| Err(code::UNKNOWN_SUITE.to_owned()));
        assert_eq!((sent.len(), done), (1 + usize::from(is_accepted), expected));
    }
}

#[test]
fn an_open_session_request_has_the_bytes_of_the_specification() {
    let datagram = session(access(), &[]).0.remove(0);
    assert_eq!(datagram[..16], [6, 0, 0xff, 7, 6, 0x10, 0, 0, 0, 0, 0, 0, 0, 0, 32, 0]);
    assert_eq!(datagram[24..], [0, 0, 0, 8, 3, 0, 0, 0, 1, 0, 0, 8, 4, 0, 0, 0, 2, 0, 0, 8, 1, 0, 0, 0]);
}

/// Datagrams of a session, computed with other programs (see the file).
const SUITE_17: &str = include_str!("suite-17.txt");

fn datagrams(of: &str) -> Vec<Vec<u8>> {
    let lines = SUITE_17.lines().filter_map(|line| line.strip_prefix(of));
    let bytes = |line: &str| {
        let digits = line.trim();
        (0..digits.len()).step_by(2).map(|at| u8::from_str_radix(&digits[at..at + 2], 16).unwrap()).collect()
    };
    lines.map(bytes).collect()
}

/// Switches a host off with these replies of the BMC. Returns the datagrams after the greeting, and the result.
fn session(access: BmcCredentials, answers: &[Vec<u8>]) -> (Vec<Vec<u8>>, Option<Result<Power, String>>) {
    let (mut client, mut now) = begin(access, PowerRequest::Be(Power::Off));
    assert_eq!(client.step(now, Input::Wake), [Output::Connect, Output::Send(GREETING.into())]);
    let (mut sent, mut done) = (Vec::new(), None);
    let mut take = |outputs: Vec<Output>| {
        for output in outputs {
            match output {
                Output::Send(datagram) => sent.push(datagram),
                Output::Done(result) => done = Some(result),
                Output::Connect => panic!("the login begins again"),
            }
        }
    };
    take(client.step(now, Input::Datagram(&capabilities(3))));
    for answer in answers {
        take(client.step(now, Input::Datagram(answer)));
        if let Some(poll) = client.deadline().filter(|deadline| *deadline < now + RESEND_PAUSE) {
            now = poll;
            take(client.step(now, Input::Wake));
        }
    }
    (sent, done)
}

#[test]
fn suite_17_has_the_bytes_that_others_compute() {
    let (sent, done) = session(access(), &datagrams("bmc"));
    for (at, (sent, expected)) in sent.iter().zip(datagrams("console")).enumerate() {
        assert_eq!(*sent, expected, "datagram {at}");
    }
    assert_eq!((sent.len(), done), (7, Some(Ok(Power::Off))));
}

#[test]
fn doubled_and_changed_answers_are_ignored() {
    let answers = datagrams("bmc");
    let doubled: Vec<Vec<u8>> = answers.iter().flat_map(|answer| [answer.clone(), answer.clone()]).collect();
    assert_eq!(session(access(), &doubled).1, Some(Ok(Power::Off)));
    // If any byte of the reply is changed, the client ignores it. Only bytes 1 and 2, which RMCP does not use here, are
    // not checked.
    for at in (0..answers[5].len()).filter(|at| ![1, 2].contains(at)) {
        let mut answers = answers.clone();
        answers[5][at] ^= 0x10;
        assert_eq!(session(access(), &answers).1, None, "byte {at}");
    }
}

#[test]
fn another_password_or_key_is_noticed() {
    let answers = datagrams("bmc");
    let failure = |access: BmcCredentials| session(access, &answers).1.unwrap().unwrap_err();
    let wrong = BmcCredentials { password: b"wrong".to_vec(), ..access() };
    assert_eq!(failure(wrong), "login failed: incorrect password for this user");
    assert_eq!(failure(BmcCredentials { bmc_key: vec![1; 20], ..access() }), "wrong K_g key");
    assert!(!format!("{:?}", access()).contains("115, 101, 99"), "no password in a log");
}

#[test]
fn noise_changes_nothing() {
    let (mut client, now) = begin(access(), PowerRequest::Look);
    client.step(now, Input::Wake);
    for length in 0..64 {
        for byte in [0, 6, 0xff] {
            assert_eq!(client.step(now, Input::Datagram(&vec![byte; length])), []);
        }
    }
}
