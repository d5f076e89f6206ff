//! Parses the words of a command: names, `NAME=VALUE`, and keywords that begin a part (`op`, `meta`, `clone`).

use crate::error::{EditError, Result};

/// Name and value of an argument `NAME=VALUE`.
pub(crate) type Pair<'w> = (&'w str, &'w str);

/// Words of a command line that have not been parsed yet.
#[derive(Clone, Debug)]
pub(crate) struct CommandWords<'w> {
    rest: &'w [String],
    /// Syntax of the command, for errors.
    usage: &'static str,
}

impl<'w> CommandWords<'w> {
    pub(crate) fn new(words: &'w [String], usage: &'static str) -> CommandWords<'w> {
        CommandWords { rest: words, usage }
    }

    /// Returns the next word without removing it.
    pub(crate) fn peek(&self) -> Option<&'w str> {
        self.rest.first().map(String::as_str)
    }

    /// Removes and returns the next word.
    pub(crate) fn take(&mut self) -> Option<&'w str> {
        let (first, rest) = self.rest.split_first()?;
        self.rest = rest;
        Some(first)
    }

    /// Removes the next word if it is `word`. Returns `true` if the word was removed.
    pub(crate) fn take_word(&mut self, word: &str) -> bool {
        let is_it = self.peek() == Some(word);
        if is_it {
            self.take();
        }
        is_it
    }

    /// Removes and returns the next word if it is one of `words`, ignoring case.
    pub(crate) fn take_one_of(&mut self, words: &[&'static str]) -> Option<&'static str> {
        let found = words.iter().copied().find(|word| self.peek().is_some_and(|next| next.eq_ignore_ascii_case(word)));
        found.inspect(|_| {
            self.take();
        })
    }

    /// Removes and returns the next word, which must be a name. `what` describes it in errors.
    pub(crate) fn take_name(&mut self, what: &str) -> Result<&'w str> {
        match self.take() {
            Some(word) if !word.contains('=') => Ok(word),
            Some(word) => Err(self.usage_error(format!("expected {what}, found {word:?}"))),
            None => Err(self.usage_error(format!("{what} is missing"))),
        }
    }

    /// Removes the next word. Returns an error if it is not `word`.
    pub(crate) fn expect(&mut self, word: &str) -> Result {
        if self.take_word(word) {
            return Ok(());
        }
        let found = self.peek().map_or_else(|| "found nothing".to_owned(), |next| format!("found {next:?}"));
        Err(self.usage_error(format!("expected {word:?}, {found}")))
    }

    /// Removes and returns all `NAME=VALUE` that follow.
    pub(crate) fn take_pairs(&mut self) -> Vec<Pair<'w>> {
        let mut pairs = Vec::new();
        while let Some(pair) = self.peek().and_then(|word| word.split_once('=')).filter(|(name, _)| !name.is_empty()) {
            self.take();
            pairs.push(pair);
        }
        pairs
    }

    /// Removes and returns all names that follow.
    pub(crate) fn take_names(&mut self) -> Vec<&'w str> {
        self.take_names_until(&[])
    }

    /// Removes and returns all names before one of these words.
    pub(crate) fn take_names_until(&mut self, ends: &[&str]) -> Vec<&'w str> {
        let mut names = Vec::new();
        while let Some(name) = self.peek().filter(|word| !word.contains('=') && !ends.contains(word)) {
            self.take();
            names.push(name);
        }
        names
    }

    /// Removes and returns all remaining words as one text.
    pub(crate) fn take_rest(&mut self) -> String {
        std::mem::take(&mut self.rest).join(" ")
    }

    /// Returns an error if any words remain.
    pub(crate) fn expect_end(&self) -> Result {
        match self.peek() {
            None => Ok(()),
            Some(word) => Err(self.usage_error(format!("unexpected argument: {word:?}"))),
        }
    }

    /// Returns the error `message` if a required list of arguments is empty.
    pub(crate) fn expect_any<T>(&self, arguments: &[T], message: &str) -> Result {
        if arguments.is_empty() { Err(self.usage_error(message)) } else { Ok(()) }
    }

    /// Returns an error with the syntax of the command as its hint.
    pub(crate) fn usage_error(&self, message: impl Into<String>) -> EditError {
        EditError::new(message).hint(format!("usage: {}", self.usage))
    }
}

/// Keywords that begin a part of `resource create` and `resource update`.
const PART_KEYWORDS: [&str; 6] = ["op", "meta", "clone", "promotable", "group", "bundle"];

/// Arguments of `resource create` and `resource update`.
#[derive(Debug, Default)]
pub(crate) struct ResourceArgs<'w> {
    /// Parameters of the agent.
    pub(crate) params: Vec<Pair<'w>>,
    /// Operations with their options: `op monitor interval=10s start timeout=1m`.
    pub(crate) operations: Vec<(&'w str, Vec<Pair<'w>>)>,
    /// Meta attributes: `meta priority=10`.
    pub(crate) meta: Vec<Pair<'w>>,
    /// Clone to create: `clone [NAME] [NAME=VALUE ...]`, `promotable ...`.
    pub(crate) clone: Option<CloneArgs<'w>>,
    /// Group to join: `group NAME [before|after RESOURCE]`.
    pub(crate) group: Option<(&'w str, Option<GroupPosition<'w>>)>,
}

/// Arguments after `clone` or `promotable`.
#[derive(Debug, Default)]
pub(crate) struct CloneArgs<'w> {
    pub(crate) name: Option<&'w str>,
    pub(crate) options: Vec<Pair<'w>>,
    pub(crate) promotable: bool,
}

/// Position of new members in a group, before or after another member.
#[derive(Clone, Copy, Debug)]
pub(crate) enum GroupPosition<'w> {
    Before(&'w str),
    After(&'w str),
}

impl<'w> ResourceArgs<'w> {
    pub(crate) fn parse(words: &mut CommandWords<'w>) -> Result<ResourceArgs<'w>> {
        let mut read = ResourceArgs { params: words.take_pairs(), ..ResourceArgs::default() };
        while let Some(part) = words.take_one_of(&PART_KEYWORDS) {
            match part {
                "op" => read.operations.extend(parse_operations(words)?),
                "meta" => read.meta.extend(words.take_pairs()),
                "clone" | "promotable" => read.clone = Some(parse_clone(words, part == "promotable")),
                "group" => {
                    let group = words.take_name("the name of a group")?;
                    let neighbour = match words.take_one_of(&["before", "after"]) {
                        Some("before") => Some(GroupPosition::Before(words.take_name("a member of the group")?)),
                        Some(_) => Some(GroupPosition::After(words.take_name("a member of the group")?)),
                        None => None,
                    };
                    read.group = Some((group, neighbour));
                }
                _ => {
                    let hint = "for a container: image = \"...\" in the cluster file, see docs/services.md";
                    return Err(EditError::new("bundles are not supported in this version").hint(hint));
                }
            }
        }
        words.expect_end()?;
        Ok(read)
    }
}

/// Parses the operations after `op`: `monitor interval=10s start timeout=1m`.
fn parse_operations<'w>(words: &mut CommandWords<'w>) -> Result<Vec<(&'w str, Vec<Pair<'w>>)>> {
    let mut operations = Vec::new();
    while words.peek().is_some_and(|word| !PART_KEYWORDS.contains(&word) && !word.contains('=')) {
        operations.push((words.take_name("an operation")?, words.take_pairs()));
    }
    words.expect_any(&operations, "no operation given after `op`, for example monitor")?;
    Ok(operations)
}

/// Parses the arguments after `clone` or `promotable`: `[NAME] [NAME=VALUE ...]`.
pub(crate) fn parse_clone<'w>(words: &mut CommandWords<'w>, promotable: bool) -> CloneArgs<'w> {
    let name = words.peek().filter(|word| !PART_KEYWORDS.contains(word) && !word.contains('='));
    if name.is_some() {
        words.take();
    }
    words.take_word("meta");
    CloneArgs { name, options: words.take_pairs(), promotable }
}
