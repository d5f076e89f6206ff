//! Location constraints, which assign scores to nodes for a resource.

use crate::document::Editor;
use crate::error::{EditError, Result};
use crate::set::set_options;
use crate::table::{parse_value, table_of};
use crate::words::CommandWords;
use config::OptionTable;
use toml_edit::Value;

const USAGE: &str = "constraint location RESOURCE prefers|avoids NODE[=SCORE] ..., or RESOURCE rule [score=SCORE] RULE";

/// Subject of a location constraint: the option `resource` or `pattern`, and its value.
type Subject = (&'static str, String);

impl Editor {
    /// Applies `constraint location RESOURCE prefers|avoids NODE[=SCORE] ...` to the file.
    pub(crate) fn add_location(&mut self, words: &[String], replace: bool) -> Result {
        let mut words = CommandWords::new(words, USAGE);
        if words.take_one_of(&["delete", "remove"]).is_some() {
            let mut ids = Vec::new();
            while let Some(id) = words.take() {
                ids.push(id.to_owned());
            }
            return self.delete_constraints(&ids);
        }
        if words.take_word("add") {
            return Err(EditError::new("the ID of a constraint cannot be chosen")
                .hint("use: paceline constraint location RESOURCE prefers NODE=SCORE"));
        }
        let name = words.take_name("a resource")?;
        if self.section_of(name).is_none() && self.table("fencing", name).is_some() {
            self.notes.push(format!("ignored the location of {name}: every node can use every fence device"));
            return Ok(());
        }
        // As in pcs, `regexp%` precedes a pattern that selects resources by name.
        let subject = match name.strip_prefix("regexp%") {
            Some(pattern) => ("pattern", pattern.to_owned()),
            None => ("resource", self.constraint_name(name.trim_start_matches("resource%"))?),
        };
        match words.take() {
            Some(word @ ("prefers" | "avoids")) => {
                self.add_node_scores(&subject, word == "avoids", &mut words, replace)
            }
            Some("rule") => self.add_rule(&subject, &mut words, replace),
            _ => Err(words.usage_error("expected `prefers`, `avoids` or `rule` after the resource")),
        }
    }

    fn add_node_scores(
        &mut self,
        subject: &Subject,
        avoids: bool,
        words: &mut CommandWords<'_>,
        replace: bool,
    ) -> Result {
        if words.peek().is_none() {
            return Err(words.usage_error("no node given"));
        }
        while let Some(word) = words.take() {
            let (node, score) = word.split_once('=').unwrap_or((word, "INFINITY"));
            self.find_node(node)?;
            let score = match (avoids, score.strip_prefix('-')) {
                (false, _) => score.to_owned(),
                (true, None) => format!("-{}", score.trim_start_matches('+')),
                (true, Some(positive)) => positive.to_owned(),
            };
            let score = match score.as_str() {
                "-mandatory" => "never".to_owned(),
                "-never" => "mandatory".to_owned(),
                _ => score,
            };
            let score = OptionTable::Location.parse_option("score", &score)?;
            let options = [
                (subject.0, Value::from(subject.1.as_str())),
                ("node", Value::from(node)),
                ("score", parse_value(&score.value)),
            ];
            self.add_constraint("location", table_of(options), replace)?;
        }
        Ok(())
    }

    /// Adds the constraint of `rule [score=SCORE] [role=ROLE] RULE`. The rule has the syntax of the cluster file.
    fn add_rule(&mut self, subject: &Subject, words: &mut CommandWords<'_>, replace: bool) -> Result {
        let pairs = words.take_pairs();
        let pairs: Vec<_> = pairs.into_iter().filter(|(name, _)| !matches!(*name, "id" | "constraint-id")).collect();
        let rule = words.take_rest();
        if rule.is_empty() {
            return Err(words.usage_error("the rule is missing, for example: #uname eq NODE"));
        }
        let mut row = table_of([(subject.0, Value::from(subject.1.as_str())), ("rule", Value::from(rule))]);
        set_options(&mut row, OptionTable::Location, &pairs)?;
        if !row.contains_key("score") && !row.contains_key("score-attribute") {
            row.insert("score", toml_edit::value("mandatory"));
        }
        self.add_constraint("location", row, replace)
    }
}
