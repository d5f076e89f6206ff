//! Rules as one line of text, in a syntax similar to that of `pcs`:
//! `rack eq b and (date gt 2026-12-01 or not_defined maintenance-window)`.
//!
//! ```text
//! rule  = all { "or" all }          all = one { "and" one }          one = "(" rule ")" | condition
//! condition = "defined" NAME | "not_defined" NAME
//!           | NAME ("lt" | "lte" | "gt" | "gte" | "eq" | "ne") ["text" | "integer" | "number" | "version"] VALUE
//!           | "date" ("gt" | "lt") DATE | "date" "in" [DATE] "to" DATE | "date" "in" DATE "for" PART=N ...
//!           | "date-spec" PART=RANGE ... | "resource" [CLASS]:[PROVIDER]:[TYPE] | "op" NAME ["interval=" TIME]
//! ```
//!
//! As a VALUE, `param:NAME` or `meta:NAME` refers to a parameter or meta attribute of the constrained resource. Text
//! with spaces or parentheses needs single quotes. Imported [`Rule`]s are formatted in the same syntax.

use super::{Combine, Comparison, Condition, DateParts, DateTest, Rule, ValueSource, ValueType};
use std::iter::Peekable;
use std::vec::IntoIter;

/// Maximum number of nested parentheses.
const MAX_DEPTH: usize = 16;

/// Syntax error in a rule.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub struct ExpressionError {
    message: String,
}

fn syntax_error<T>(message: impl Into<String>) -> Result<T, ExpressionError> {
    Err(ExpressionError { message: message.into() })
}

impl Rule {
    /// Parses a rule.
    ///
    /// # Errors
    /// Returns a description of the first syntax error.
    pub fn parse(text: &str) -> Result<Rule, ExpressionError> {
        let mut words = RuleParser { words: split_words(text)?.into_iter().peekable(), depth: 0 };
        let rule = words.parse_rule()?;
        match words.words.next() {
            Some(word) => syntax_error(format!("unexpected `{}` after the end of the rule", word.text)),
            None => Ok(rule),
        }
    }

    /// Returns the rule as text that [`Rule::parse`] accepts. Returns `None` if the syntax cannot express it (a rule
    /// without conditions, an unknown test).
    #[must_use]
    pub fn text(&self) -> Option<String> {
        let joint = match self.combine {
            Combine::And => " and ",
            Combine::Or => " or ",
        };
        let parts: Option<Vec<String>> = self.conditions.iter().map(format_condition).collect();
        parts.filter(|parts| !parts.is_empty()).map(|parts| parts.join(joint))
    }
}

/// A word of a rule. In quotes, it is never a keyword.
#[derive(Clone, Debug)]
struct Word {
    text: String,
    quoted: bool,
}

fn split_words(text: &str) -> Result<Vec<Word>, ExpressionError> {
    let mut words = Vec::new();
    let mut rest = text.chars().peekable();
    while let Some(&next) = rest.peek() {
        if next.is_whitespace() {
            rest.next();
        } else if matches!(next, '(' | ')') {
            rest.next();
            words.push(Word { text: next.to_string(), quoted: false });
        } else {
            words.push(read_word(&mut rest)?);
        }
    }
    Ok(words)
}

/// Reads a word. Parts of it can be in quotes: `a`, `'a b'`, `agent='x y'`.
fn read_word(rest: &mut Peekable<std::str::Chars<'_>>) -> Result<Word, ExpressionError> {
    let (mut text, mut quoted, mut inside) = (String::new(), false, false);
    while let Some(&next) = rest.peek() {
        if !inside && (next.is_whitespace() || matches!(next, '(' | ')')) {
            break;
        }
        rest.next();
        match next {
            '\'' => {
                inside = !inside;
                quoted = true;
            }
            '\\' if inside => text.extend(rest.next()),
            other => text.push(other),
        }
    }
    if inside { syntax_error("the closing quote (') is missing") } else { Ok(Word { text, quoted }) }
}

/// Returns `true` if a text needs no quotes, unless it is a keyword.
fn needs_no_quotes(text: &str) -> bool {
    let plain = |c: char| !c.is_whitespace() && !matches!(c, '(' | ')' | '\'' | '\\');
    !text.is_empty() && text.chars().all(plain)
}

fn quote(text: &str) -> String {
    let condition = matches!(text, "defined" | "not_defined" | "date" | "date-spec" | "resource" | "op");
    let keyword = condition || matches!(text, "and" | "or" | "to" | "for");
    let kind = parse_value_type(text).is_some() || text.starts_with("param:") || text.starts_with("meta:");
    if needs_no_quotes(text) && !keyword && !kind {
        return text.to_owned();
    }
    format!("'{}'", text.replace('\\', "\\\\").replace('\'', "\\'"))
}

const COMPARISONS: [(&str, Comparison); 6] = [
    ("lt", Comparison::Less),
    ("lte", Comparison::LessOrEqual),
    ("gt", Comparison::Greater),
    ("gte", Comparison::GreaterOrEqual),
    ("eq", Comparison::Equal),
    ("ne", Comparison::NotEqual),
];

fn parse_value_type(word: &str) -> Option<ValueType> {
    match word {
        "text" | "string" => Some(ValueType::Text),
        "integer" => Some(ValueType::Integer),
        "number" => Some(ValueType::Number),
        "version" => Some(ValueType::Version),
        _ => None,
    }
}

struct RuleParser {
    words: Peekable<IntoIter<Word>>,
    depth: usize,
}

impl RuleParser {
    fn parse_rule(&mut self) -> Result<Rule, ExpressionError> {
        let first = self.parse_conjunction()?;
        let mut alternatives = vec![first];
        while self.take_keyword("or") {
            alternatives.push(self.parse_conjunction()?);
        }
        if alternatives.len() == 1 {
            return Ok(join_conditions(Combine::And, alternatives.pop().unwrap_or_default()));
        }
        let conditions = alternatives.into_iter().map(|mut all| match all.pop() {
            Some(one) if all.is_empty() => one,
            last => {
                all.extend(last);
                Condition::Rule(join_conditions(Combine::And, all))
            }
        });
        Ok(join_conditions(Combine::Or, conditions.collect()))
    }

    fn parse_conjunction(&mut self) -> Result<Vec<Condition>, ExpressionError> {
        let mut conditions = vec![self.parse_condition()?];
        while self.take_keyword("and") {
            conditions.push(self.parse_condition()?);
        }
        Ok(conditions)
    }

    fn parse_condition(&mut self) -> Result<Condition, ExpressionError> {
        if self.take_keyword("(") {
            self.depth += 1;
            if self.depth > MAX_DEPTH {
                return syntax_error(format!("more than {MAX_DEPTH} nested parentheses"));
            }
            let rule = self.parse_rule()?;
            self.depth -= 1;
            if !self.take_keyword(")") {
                return syntax_error("the closing parenthesis is missing");
            }
            return Ok(Condition::Rule(rule));
        }
        let word = self.next_word("a condition")?;
        match word.text.as_str() {
            _ if word.quoted => self.parse_comparison(word.text),
            "defined" => self.parse_existence(Comparison::Defined),
            "not_defined" => self.parse_existence(Comparison::NotDefined),
            "date" => self.parse_date(),
            "date-spec" => {
                let spec = Some(self.parse_date_parts()?);
                Ok(Condition::Date {
                    id: String::new(),
                    test: DateTest::Spec,
                    start: None,
                    end: None,
                    duration: None,
                    spec,
                })
            }
            "resource" => self.parse_resource(),
            "op" => self.parse_operation(),
            "and" | "or" | ")" => syntax_error(format!("a condition is missing before `{}`", word.text)),
            _ => self.parse_comparison(word.text),
        }
    }

    fn parse_comparison(&mut self, attribute: String) -> Result<Condition, ExpressionError> {
        let test = self.next_word("a comparison such as eq")?;
        let Some((_, comparison)) = COMPARISONS.iter().find(|(word, _)| *word == test.text) else {
            let words = "lt, lte, gt, gte, eq, ne";
            return syntax_error(format!(
                "`{}` is not a comparison; write one of {words} after `{attribute}`",
                test.text
            ));
        };
        let mut value = self.next_word("a value to compare with")?;
        let mut kind = None;
        if !value.quoted && parse_value_type(&value.text).is_some() && self.has_value() {
            kind = parse_value_type(&value.text);
            value = self.next_word("a value to compare with")?;
        }
        let (source, text) = match value.text.split_once(':') {
            Some(("param", name)) if !value.quoted => (ValueSource::Parameter, name.to_owned()),
            Some(("meta", name)) if !value.quoted => (ValueSource::Meta, name.to_owned()),
            _ => (ValueSource::Literal, value.text),
        };
        Ok(Condition::Attribute {
            id: String::new(),
            attribute,
            comparison: *comparison,
            value: Some(text),
            source,
            value_type: kind,
        })
    }

    fn parse_existence(&mut self, comparison: Comparison) -> Result<Condition, ExpressionError> {
        let attribute = self.next_word("the name of an attribute")?.text;
        let (source, value_type) = (ValueSource::Literal, None);
        Ok(Condition::Attribute { id: String::new(), attribute, comparison, value: None, source, value_type })
    }

    fn parse_date(&mut self) -> Result<Condition, ExpressionError> {
        let test = self.next_word("gt, lt or in")?.text;
        let (mut start, mut end, mut duration) = (None, None, None);
        let test = match test.as_str() {
            "gt" => {
                start = Some(self.next_word("a date")?.text);
                DateTest::Greater
            }
            "lt" => {
                end = Some(self.next_word("a date")?.text);
                DateTest::Less
            }
            "in" => {
                if !self.take_keyword("to") {
                    start = Some(self.next_word("a date")?.text);
                    if self.take_keyword("for") {
                        duration = Some(self.parse_date_parts()?);
                    } else if !self.take_keyword("to") {
                        return syntax_error("write `to DATE` or `for PART=N` after `date in DATE`");
                    }
                }
                if duration.is_none() {
                    end = Some(self.next_word("a date")?.text);
                }
                DateTest::InRange
            }
            other => return syntax_error(format!("`date {other}` is not a test; write date gt, date lt or date in")),
        };
        Ok(Condition::Date { id: String::new(), test, start, end, duration, spec: None })
    }

    fn parse_date_parts(&mut self) -> Result<DateParts, ExpressionError> {
        let mut parts = Vec::new();
        while let Some(word) = self.words.peek()
            && let Some((name, range)) = word.text.split_once('=')
        {
            parts.push((name.to_owned(), range.to_owned()));
            self.words.next();
        }
        if parts.is_empty() {
            syntax_error("parts of a date such as hours=9-17 are missing")
        } else {
            Ok(DateParts { parts })
        }
    }

    fn parse_resource(&mut self) -> Result<Condition, ExpressionError> {
        let agent = self.next_word("an agent such as ocf:heartbeat:IPaddr2")?.text;
        let parts: Vec<Option<String>> =
            agent.split(':').map(|part| (!part.is_empty()).then(|| part.to_owned())).collect();
        match <[Option<String>; 3]>::try_from(parts) {
            Ok([class, provider, agent]) => Ok(Condition::Resource { id: String::new(), class, provider, agent }),
            Err(_) => syntax_error(format!(
                "`resource {agent}` must have three parts, CLASS:PROVIDER:TYPE, which may be empty"
            )),
        }
    }

    fn parse_operation(&mut self) -> Result<Condition, ExpressionError> {
        let name = self.next_word("the name of an operation")?.text;
        let interval = self.words.peek().and_then(|word| word.text.strip_prefix("interval=")).map(str::to_owned);
        if interval.is_some() {
            self.words.next();
        }
        Ok(Condition::Operation { id: String::new(), name, interval })
    }

    fn take_keyword(&mut self, keyword: &str) -> bool {
        self.words.next_if(|word| !word.quoted && word.text == keyword).is_some()
    }

    /// Returns `true` if another value follows in the same condition.
    fn has_value(&mut self) -> bool {
        let ends = |word: &Word| !word.quoted && matches!(word.text.as_str(), "and" | "or" | ")");
        self.words.peek().is_some_and(|word| !ends(word))
    }

    fn next_word(&mut self, what: &str) -> Result<Word, ExpressionError> {
        match self.words.next() {
            Some(word) => Ok(word),
            None => syntax_error(format!("the rule ends where {what} is expected")),
        }
    }
}

fn join_conditions(combine: Combine, conditions: Vec<Condition>) -> Rule {
    Rule { id: String::new(), combine, conditions }
}

fn format_condition(condition: &Condition) -> Option<String> {
    match condition {
        Condition::Attribute { attribute, comparison: Comparison::Defined, .. } => {
            Some(format!("defined {}", quote(attribute)))
        }
        Condition::Attribute { attribute, comparison: Comparison::NotDefined, .. } => {
            Some(format!("not_defined {}", quote(attribute)))
        }
        Condition::Attribute { attribute, comparison, value, source, value_type, .. } => {
            let (word, _) = COMPARISONS.iter().find(|(_, known)| known == comparison)?;
            let value = value.as_deref()?;
            let value = match source {
                ValueSource::Literal => quote(value),
                ValueSource::Parameter if needs_no_quotes(value) => format!("param:{value}"),
                ValueSource::Meta if needs_no_quotes(value) => format!("meta:{value}"),
                // In quotes, it would be a literal value.
                ValueSource::Parameter | ValueSource::Meta => return None,
            };
            let kind = match value_type {
                None => "",
                Some(ValueType::Text) => "text ",
                Some(ValueType::Integer) => "integer ",
                Some(ValueType::Number) => "number ",
                Some(ValueType::Version) => "version ",
            };
            Some(format!("{} {word} {kind}{value}", quote(attribute)))
        }
        Condition::Date { test: DateTest::Greater, start, .. } => Some(format!("date gt {}", quote(start.as_deref()?))),
        Condition::Date { test: DateTest::Less, end, .. } => Some(format!("date lt {}", quote(end.as_deref()?))),
        Condition::Date { test: DateTest::InRange, start, end, duration, .. } => {
            let start = start.as_deref().map(|start| format!("{} ", quote(start))).unwrap_or_default();
            match (end, duration) {
                (Some(end), _) => Some(format!("date in {start}to {}", quote(end))),
                (None, Some(duration)) if !start.is_empty() => {
                    Some(format!("date in {start}for {}", format_date_parts(duration)?))
                }
                _ => None,
            }
        }
        Condition::Date { test: DateTest::Spec, spec, .. } => {
            Some(format!("date-spec {}", format_date_parts(spec.as_ref()?)?))
        }
        Condition::Resource { class, provider, agent, .. } => {
            let part = |part: &Option<String>| part.clone().unwrap_or_default();
            Some(format!("resource {}", quote(&format!("{}:{}:{}", part(class), part(provider), part(agent)))))
        }
        Condition::Operation { name, interval, .. } => {
            let interval = interval.as_deref().map(|interval| format!(" {}", quote(&format!("interval={interval}"))));
            Some(format!("op {}{}", quote(name), interval.unwrap_or_default()))
        }
        Condition::Rule(rule) => Some(format!("({})", rule.text()?)),
    }
}

fn format_date_parts(parts: &DateParts) -> Option<String> {
    let parts: Vec<String> = parts.parts.iter().map(|(name, range)| quote(&format!("{name}={range}"))).collect();
    (!parts.is_empty()).then(|| parts.join(" "))
}

#[cfg(test)]
mod tests {
    use super::super::{Combine, Condition, Rule};

    #[test]
    fn reads_what_it_writes() {
        for text in [
            "#uname eq alpha",
            "rack eq b and defined site",
            "a lt 1 or b gte number 2.5 or c ne version 1.2.3",
            "(a eq 1 and b eq 2) or not_defined c",
            "a eq param:x and b ne meta:y",
            "a eq 'two words' and 'or' eq text 'it\\'s'",
            "date gt 2026-01-01T00:00:00Z",
            "date in 2026-01-01 to 2026-02-01",
            "date in to 2026-02-01",
            "date in 2026-01-01 for months=2 days=1",
            "date-spec hours=9-17 weekdays=1-5",
            "resource ocf:heartbeat:IPaddr2 and op monitor interval=10s",
            "resource ::Dummy",
            "((a eq 1))",
            "date-spec 'hours=9 to 17' and op monitor 'interval=10 s'",
            "date in 'to' to 'for'",
            "a eq 'param:two words'",
        ] {
            let rule = Rule::parse(text).unwrap_or_else(|error| panic!("{text}: {error}"));
            assert_eq!(rule.text().as_deref(), Some(text));
        }
    }

    #[test]
    fn and_binds_stronger_than_or() {
        let rule = Rule::parse("a eq 1 and b eq 2 or c eq 3").unwrap();
        assert_eq!(rule.combine, Combine::Or);
        assert!(matches!(&rule.conditions[0], Condition::Rule(inner) if inner.combine == Combine::And));
        assert_eq!(rule.text().unwrap(), "(a eq 1 and b eq 2) or c eq 3");
    }

    #[test]
    fn says_what_is_wrong() {
        for (text, part) in [
            ("", "the rule ends where a condition"),
            ("a", "the rule ends where a comparison"),
            ("a is b", "`is` is not a comparison"),
            ("a eq 1 b eq 2", "unexpected `b`"),
            ("(a eq 1", "closing parenthesis"),
            ("a eq 'x", "closing quote"),
            ("a eq 1 and", "the rule ends"),
            ("or a eq 1", "missing before `or`"),
            ("date before 2026", "`date before`"),
            ("date-spec", "parts of a date"),
            ("resource Dummy", "three parts"),
        ] {
            let error = Rule::parse(text).expect_err(text).to_string();
            assert!(error.contains(part), "{text}: {error}");
        }
        let deep = "(".repeat(1000) + "a eq 1";
        assert!(Rule::parse(&deep).unwrap_err().to_string().contains("more than 16"));
    }
}
