//! Output of commands: results on standard output, remarks on standard error, and colour only on terminals.

use std::borrow::Cow;
use std::io::{self, IsTerminal, Write};

/// Clears the terminal.
const CLEAR: &str = "\x1b[H\x1b[2J";

/// Colours that this program uses, as they follow an escape character.
const COLOURS: [&str; 7] = ["[0m", "[1m", "[2m", "[32m", "[33m", "[36m", "[1;31m"];

/// Colour settings of standard output and standard error.
#[derive(Debug)]
pub struct Output {
    /// Colour setting of standard output.
    pub paint: Paint,
    /// Colour setting of standard error.
    pub error_paint: Paint,
    /// `true` if results are printed to standard error.
    is_diverted: bool,
}

/// `true` if text is coloured. Colour never adds information to the text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Paint(pub bool);

/// Meaning of a piece of output, which determines its colour.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Style {
    /// Text that reports a good state.
    Good,
    /// Text of a warning.
    Warn,
    /// Problem that needs an operator.
    Bad,
    /// Heading.
    Head,
    /// Less important text.
    Dim,
}

impl Style {
    /// Returns the name of the style's class in style sheets.
    pub fn class(self) -> &'static str {
        match self {
            Style::Good => "good",
            Style::Warn => "warn",
            Style::Bad => "bad",
            Style::Head => "head",
            Style::Dim => "dim",
        }
    }
}

impl Paint {
    /// Returns `text`, in the colour of `style` if colour is on.
    pub fn text(self, style: Style, text: &str) -> String {
        let code = match style {
            _ if !self.0 => return text.to_owned(),
            Style::Good => "32",
            Style::Warn => "33",
            Style::Bad => "1;31",
            Style::Head => "1",
            Style::Dim => "2",
        };
        format!("\x1b[{code}m{text}\x1b[0m")
    }
}

impl Output {
    /// Uses colour on terminals, unless `NO_COLOR` is set or `TERM` is `dumb`.
    #[expect(clippy::new_without_default, reason = "the result depends on the environment")]
    pub fn new() -> Output {
        let wanted = std::env::var_os("NO_COLOR").is_none_or(|value| value.is_empty())
            && std::env::var_os("TERM").is_none_or(|term| term != "dumb");
        Output {
            paint: Paint(wanted && io::stdout().is_terminal()),
            error_paint: Paint(wanted && io::stderr().is_terminal()),
            is_diverted: false,
        }
    }

    /// Returns the output for texts. With `json`, it keeps standard output free for the JSON value.
    pub fn for_texts(&self, json: bool) -> Output {
        Output { is_diverted: json, ..*self }
    }

    /// Prints a result. If its reader has closed the pipe (`| head`), the program ends silently.
    pub fn print(&self, text: &str) {
        if self.is_diverted {
            return print_error_text(text);
        }
        let mut out = io::stdout().lock();
        let text = if out.is_terminal() { without_control(text) } else { text.into() };
        if out.write_all(text.as_bytes()).and_then(|()| out.flush()).is_err() {
            std::process::exit(0);
        }
    }

    /// Prints a result and a line break.
    pub fn line(&self, text: &str) {
        self.print(&format!("{text}\n"));
    }

    /// Clears the terminal, or prints an empty line.
    pub fn clear(&self) {
        let mut out = io::stdout().lock();
        // Without a reader, the next result ends the program.
        let _ = out.write_all(if out.is_terminal() { CLEAR } else { "\n" }.as_bytes());
    }

    /// Prints a value as JSON.
    pub fn json(&self, value: &impl serde::Serialize) {
        self.line(&serde_json::to_string_pretty(value).expect("results can be written as JSON"));
    }

    /// Prints a value as JSON if `json` is set, and otherwise the result of `text`.
    pub fn json_or_text(&self, json: bool, value: &impl serde::Serialize, text: impl FnOnce() -> String) {
        if json { self.json(value) } else { self.print(&text()) }
    }

    /// Prints a remark on standard error.
    pub fn note(&self, text: &str) {
        print_error_text(&format!("{} {text}\n", self.error_paint.text(Style::Dim, "note:")));
    }
}

/// Prints a text on standard error.
pub fn print_error_text(text: &str) {
    let _ = io::stderr().write_all(without_control(text).as_bytes());
}

/// Removes control characters, except line breaks, tabs and colours. Otherwise, a text of an agent, another host or the
/// author of a file could control the terminal.
fn without_control(text: &str) -> Cow<'_, str> {
    let is_harmless = |c: char| matches!(c, '\n' | '\t') || !c.is_control();
    if text.chars().all(is_harmless) {
        return text.into();
    }
    let mut clean = String::new();
    for (number, piece) in text.split('\x1b').enumerate() {
        if number > 0 && COLOURS.iter().any(|colour| piece.starts_with(colour)) {
            clean.push('\x1b');
        }
        clean.extend(piece.chars().filter(|c| is_harmless(*c)));
    }
    clean.into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_cannot_control_the_terminal() {
        let ours = format!("{}\n\tü", Paint(true).text(Style::Bad, "lost"));
        assert_eq!(without_control(&ours), ours);
        let hostile = "a\x1b]52;c;cm0=\x07b\x1b[2J\rc\x1b[8md\u{9b}2Je\x1b";
        assert_eq!(without_control(hostile), "a]52;c;cm0=b[2Jc[8md2Je");
    }
}
