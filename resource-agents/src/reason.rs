//! Finds the reason for a failure in the output of an agent: the one line that an operator should see.

/// Maximum length of a reason in bytes.
pub const REASON_LIMIT: usize = 256;

/// Prefix of messages that an OCF agent writes for operators (`OCF_EXIT_REASON_PREFIX`).
pub const EXIT_REASON_PREFIX: &str = "ocf-exit-reason:";

/// Returns the agent's error message: its last `ocf-exit-reason:` line, otherwise the last line of standard error.
/// Usage information is skipped unless there is nothing else.
#[must_use]
pub fn reason_of(stderr: &str) -> Option<String> {
    let marked = stderr.lines().rev().find_map(|line| {
        let (_, words) = line.split_once(EXIT_REASON_PREFIX)?;
        let words = single_line(words);
        (!words.is_empty()).then_some(words)
    });
    let last = |lines: Vec<&str>| {
        lines.into_iter().rev().map(|line| single_line(without_stamp(line))).find(|line| !line.is_empty())
    };
    marked.or_else(|| last(without_usage(stderr))).or_else(|| last(stderr.lines().collect()))
}

/// Words before the output of a service, agent or job in a message. They are the last part of their sentence, so that
/// readers without the right to logs can get the rest.
pub const OUTPUT_LEADS: [&str; 2] = [LAST_OUTPUT, FIRST_ERROR];

/// Words before the first error in the log of a failed service.
pub const FIRST_ERROR: &str = "first error: ";

const LAST_OUTPUT: &str = "last output: ";

/// Returns [`reason_of`] for a message. Only an exit reason is meant for all readers of the status.
#[must_use]
pub fn describe_output(stderr: &str) -> Option<String> {
    let words = reason_of(stderr)?;
    let is_exit_reason = |line: &str| line.split_once(EXIT_REASON_PREFIX).is_some_and(|it| single_line(it.1) == words);
    Some(if stderr.lines().any(is_exit_reason) { words } else { format!("{LAST_OUTPUT}{words}") })
}

/// Returns the lines without usage information, which many programs print before or after an error message.
fn without_usage(text: &str) -> Vec<&str> {
    let mut synopsis = false;
    let messages = text.lines().filter(|line| {
        let words = without_stamp(line).trim().to_ascii_lowercase();
        // A synopsis continues in indented lines.
        synopsis = words.starts_with("usage:") || synopsis && line.starts_with([' ', '\t']) && !words.is_empty();
        let advice = words.starts_with("tip:")
            || words.contains("for usage")
            || words.contains("--help")
                && ["try ", "run '", "see '", "for more information"].iter().any(|it| words.starts_with(it));
        !synopsis && !advice
    });
    messages.collect()
}

/// Removes the timestamp and `ERROR:` with which fence agents start a line (`2024-05-01 12:00:00,123 ERROR: `).
fn without_stamp(line: &str) -> &str {
    const STAMP_FORM: &[u8] = b"0000-00-00 00:00:00,000 ";
    let same = |(form, byte): (&u8, &u8)| if *form == b'0' { byte.is_ascii_digit() } else { form == byte };
    let stamped = line.len() >= STAMP_FORM.len() && STAMP_FORM.iter().zip(line.as_bytes()).all(same);
    let words = if stamped { &line[STAMP_FORM.len()..] } else { line };
    words.strip_prefix("ERROR: ").filter(|_| stamped).unwrap_or(words)
}

/// Converts a text to one line of at most [`REASON_LIMIT`] bytes, without control characters and surrounding blanks.
#[must_use]
pub fn single_line(text: &str) -> String {
    let mut line: String = text.chars().map(|c| if c.is_whitespace() { ' ' } else { c }).filter(is_printable).collect();
    line.truncate(line.floor_char_boundary(REASON_LIMIT));
    line.trim().to_owned()
}

/// Returns `false` for control characters and for marks that change the direction of text.
pub(crate) fn is_printable(c: &char) -> bool {
    !c.is_control() && !matches!(c, '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_marked_line_wins_over_later_chatter() {
        let stderr = "ocf-exit-reason:first\nDummy[3]: ocf-exit-reason: no such disk\nERROR: giving up\n";
        assert_eq!(reason_of(stderr).unwrap(), "no such disk");
    }

    #[test]
    fn without_a_mark_the_last_line_with_words_is_taken() {
        assert_eq!(reason_of("a\nbind: address in use\n  \n\n").unwrap(), "bind: address in use");
        assert_eq!(reason_of("ocf-exit-reason:  \nwords\n").unwrap(), "words");
        assert_eq!(reason_of(" \n\n"), None);
    }

    #[test]
    fn how_a_program_is_called_is_no_reason() {
        let fence = "2024-05-01 12:00:00,123 ERROR: Failed: Unrecognised action 'reboot'\n\n\
                     2024-05-01 12:00:00,123 ERROR: Please use '-h' for usage\n\n";
        assert_eq!(reason_of(fence).unwrap(), "Failed: Unrecognised action 'reboot'");
        let clap = "error: unexpected argument '-z' found\n\n  tip: to pass '-z' as a value, use '-- -z'\n\n\
                    Usage: crm_attribute --name <NAME>\n       crm_attribute --query\n\nFor more information, try '--help'.\n";
        assert_eq!(reason_of(clap).unwrap(), "error: unexpected argument '-z' found");
        let argparse = "usage: agent [-h] --ip IP\n             --port PORT\nagent: error: --ip is missing\n";
        assert_eq!(reason_of(argparse).unwrap(), "agent: error: --ip is missing");
        let docker = "docker: iptables failed\n\nRun 'docker run --help' for more information\n";
        assert_eq!(reason_of(docker).unwrap(), "docker: iptables failed");
        let gnu = "ls: unrecognized option '--x'\nTry 'ls --help' for more information.\n";
        assert_eq!(reason_of(gnu).unwrap(), "ls: unrecognized option '--x'");
        assert_eq!(reason_of("Usage: agent start|stop\n").unwrap(), "Usage: agent start|stop", "better than nothing");
    }

    #[test]
    fn a_reason_is_one_clean_line_cut_between_characters() {
        let reason = reason_of(&format!("x{}\u{1b}[31m\u{7}", "ä".repeat(300))).unwrap();
        assert_eq!(reason.len(), 255);
        assert!(reason.chars().skip(1).all(|c| c == 'ä'));
        assert_eq!(single_line("a\tb\u{0}\u{202e}c"), "a bc");
    }
}
