//! Keeps the end of a long output.

use resource_agents::OUTPUT_LIMIT;

/// Buffer for the last [`OUTPUT_LIMIT`] bytes of an output. It never contains more than twice as many.
#[derive(Debug, Default)]
pub(crate) struct OutputTail {
    bytes: Vec<u8>,
    /// Set if the beginning of the output was dropped.
    is_cut: bool,
}

impl OutputTail {
    pub(crate) fn push(&mut self, bytes: &[u8]) {
        self.is_cut |= bytes.len() > OUTPUT_LIMIT;
        let bytes = &bytes[bytes.len().saturating_sub(OUTPUT_LIMIT)..];
        if self.bytes.len() + bytes.len() > 2 * OUTPUT_LIMIT {
            let keep = OUTPUT_LIMIT - bytes.len();
            self.bytes.drain(..self.bytes.len() - keep);
            self.is_cut = true;
        }
        self.bytes.extend_from_slice(bytes);
    }

    /// Returns the end as text of at most [`OUTPUT_LIMIT`] bytes; invalid UTF-8 is replaced. An incomplete first line
    /// is removed, because half a password in it could not be masked.
    pub(crate) fn into_text(self) -> String {
        let cut = self.bytes.len().saturating_sub(OUTPUT_LIMIT);
        let text = String::from_utf8_lossy(&self.bytes[cut..]);
        let mut start = text.ceil_char_boundary(text.len().saturating_sub(OUTPUT_LIMIT));
        if self.is_cut || cut > 0 || start > 0 {
            start = text[start..].find('\n').map_or(text.len(), |end| start + end + 1);
        }
        text[start..].to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn short_output_is_kept_whole() {
        let mut tail = OutputTail::default();
        tail.push(b"one\n");
        tail.push("zwölf\n".as_bytes());
        assert_eq!(tail.into_text(), "one\nzwölf\n");
    }

    #[test]
    fn only_the_end_of_long_output_is_kept_in_bounded_memory() {
        let mut tail = OutputTail::default();
        for number in 0..100_000_u32 {
            tail.push(format!("line {number}\n").as_bytes());
        }
        assert!(tail.bytes.capacity() <= 4 * OUTPUT_LIMIT);
        let text = tail.into_text();
        assert!(text.len() <= OUTPUT_LIMIT && text.len() > OUTPUT_LIMIT - 16);
        assert!(text.starts_with("line ") && text.ends_with("line 99999\n"));
    }

    #[test]
    fn the_end_of_a_huge_line_is_not_kept() {
        let mut tail = OutputTail::default();
        tail.push(&vec![0xff; 3 * OUTPUT_LIMIT]);
        let text = tail.into_text();
        assert_eq!(text, "");
    }
}
