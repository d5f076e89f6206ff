//! Wraps, cuts and pads text according to its width on a terminal.

use crate::render::WIDTH;
use textwrap::{Options, WordSplitter};
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

/// Additional indentation of continuation lines, in columns.
const HANGING_INDENT: usize = 4;

/// Wraps `text` to [`WIDTH`] columns. The first line begins with `first`, and the others are indented by its width.
/// Control characters, which the output of agents may contain, become spaces.
pub fn wrap(first: &str, text: &str) -> String {
    wrap_to(first, text, WIDTH)
}

/// Like [`wrap`], for lines of at most `width` columns.
pub(crate) fn wrap_to(first: &str, text: &str, width: usize) -> String {
    let indent = first.width();
    let options = Options::new(width.saturating_sub(indent).max(20)).word_splitter(WordSplitter::NoHyphenation);
    let words = clean(text).split_whitespace().collect::<Vec<_>>().join(" ");
    let line_break = format!("\n{}", " ".repeat(indent));
    format!("{first}{}\n", textwrap::wrap(&words, options).join(&line_break))
}

/// Wraps a line, and indents continuation lines more than the first.
pub fn wrap_hanging(line: &str) -> String {
    let line = clean(line);
    if line.width() <= WIDTH {
        return line + "\n";
    }
    let indent = line.len() - line.trim_start().len();
    let text = wrap_to("", &line, WIDTH - indent - HANGING_INDENT);
    let below =
        |(number, line): (usize, &str)| " ".repeat(indent + if number == 0 { 0 } else { HANGING_INDENT }) + line + "\n";
    text.lines().enumerate().map(below).collect()
}

/// Replaces control characters with spaces, so that the output of an agent cannot move the cursor or change the colour.
pub fn clean(text: &str) -> String {
    text.chars().map(|c| if c.is_control() { ' ' } else { c }).collect()
}

/// Pads `text` with spaces to `width` columns, or cuts it with an ellipsis.
pub fn cell(text: &str, width: usize) -> String {
    let text = clean(text);
    let wide = text.width();
    if wide <= width {
        return text + &" ".repeat(width - wide);
    }
    let mut cut = String::new();
    for character in text.chars() {
        // One column is for the ellipsis.
        if cut.width() + character.width().unwrap_or(0) + 1 > width {
            break;
        }
        cut.push(character);
    }
    cut.push('…');
    let wide = cut.width();
    cut + &" ".repeat(width.saturating_sub(wide))
}

/// Shortens a name to `width` characters, or pads it. Similar names often differ only at their ends.
pub(crate) fn name_cell(name: &str, width: usize) -> String {
    let letters = Vec::from_iter(name.chars());
    match letters.len().checked_sub(width) {
        Some(excess @ 1..) => {
            String::from_iter(letters[..width / 3].iter().chain(&['…']).chain(&letters[width / 3 + excess + 1..]))
        }
        _ => cell(name, width),
    }
}

/// Returns the width of the widest text, but at least `least` and at most `most` columns.
pub fn max_width<'a>(texts: impl IntoIterator<Item = &'a str>, least: usize, most: usize) -> usize {
    texts.into_iter().map(UnicodeWidthStr::width).max().unwrap_or(0).clamp(least, most)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wraps_words_and_cuts_monsters() {
        let text = wrap("  ! ", &format!("one {} two", "x".repeat(200)));
        assert!(text.lines().all(|line| line.width() <= WIDTH), "{text}");
        assert!(text.starts_with("  ! one\n    xxx"));
        assert!(text.trim_end().ends_with("two"));
        assert_eq!(wrap("- ", ""), "- \n");
    }

    #[test]
    fn the_end_of_a_long_line_stands_further_in() {
        assert_eq!(wrap_hanging("  short  (as it is)"), "  short  (as it is)\n");
        let text = wrap_hanging(&format!("  start web {}", "word ".repeat(30)));
        assert!(text.lines().all(|line| line.width() <= WIDTH), "{text}");
        assert!(text.starts_with("  start web") && text.lines().skip(1).all(|line| line.starts_with("      word")));
    }

    #[test]
    fn an_agent_cannot_paint_the_terminal() {
        assert_eq!(clean("bad\x1b[31m\nnews\u{9b}"), "bad [31m news ");
    }

    #[test]
    fn cells_have_their_width() {
        assert_eq!(cell("ab", 4), "ab  ");
        assert_eq!(cell("abcdef", 4), "abc…");
        assert_eq!(cell("日本語", 4).width(), 4);
    }
}
