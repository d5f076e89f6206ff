//! Changes values, lists and tables of a document, and keeps the comments and formatting around them.

use toml_edit::{Array, InlineTable, Item, Table, TableLike, Value};

/// Maximum length of a list on one line. In a longer one, each value gets its own line.
const MAX_LINE: usize = 90;

/// Parses a value that `OptionTable::parse_option` has converted to TOML.
pub(crate) fn parse_value(text: &str) -> Value {
    text.parse().unwrap_or_else(|_| Value::from(text))
}

/// Converts free text, such as an agent parameter. Numbers, `true` and `false` are written without quotes.
pub(crate) fn free_value(text: &str) -> Value {
    match text.parse::<i64>() {
        Ok(number) if number.to_string() == text => Value::from(number),
        _ if text == "true" || text == "false" => Value::from(text == "true"),
        _ => Value::from(text),
    }
}

/// Returns a value without the spaces and comments around it.
pub(crate) fn without_comments(value: &Value) -> Value {
    let mut value = value.clone();
    value.decor_mut().clear();
    value
}

/// Returns a value as text, without quotes and comments.
pub(crate) fn plain_text(item: &Item) -> String {
    match (item.as_str(), item.as_value()) {
        (Some(text), _) => text.to_owned(),
        (None, Some(value)) => without_comments(value).to_string(),
        _ => item.to_string().trim().to_owned(),
    }
}

/// Adds an option at the end of a table.
pub(crate) fn append_option(table: &mut dyn TableLike, key: &str, value: impl Into<Value>) {
    let last = table.iter_mut().last().and_then(|(_, item)| item.as_value_mut());
    if let Some(last) = last {
        // In an inline table, the space before the closing brace belongs to the last value.
        let is_blank = |end: &str| !end.is_empty() && end.trim().is_empty();
        if last.decor().suffix().and_then(|end| end.as_str()).is_some_and(is_blank) {
            last.decor_mut().set_suffix("");
        }
    }
    table.insert(key, Item::Value(value.into()));
}

/// Sets the value of `key`. A comment after the old value stays.
pub(crate) fn set_value(table: &mut dyn TableLike, key: &str, mut value: Value) {
    match table.get_mut(key).and_then(Item::as_value_mut) {
        Some(old) => {
            *value.decor_mut() = old.decor().clone();
            *old = value;
        }
        None => {
            table.remove(key);
            append_option(table, key, value);
        }
    }
}

/// Sets names and values in the table `key`, such as `params`, which is created or deleted as needed. An empty text
/// deletes a name.
pub(crate) fn set_pairs<'p>(table: &mut dyn TableLike, key: &str, pairs: impl IntoIterator<Item = (&'p str, &'p str)>) {
    let mut pairs = pairs.into_iter().peekable();
    if pairs.peek().is_none() {
        return;
    }
    if !table.contains_key(key) {
        append_option(table, key, InlineTable::new());
    }
    let Some(inner) = table.get_mut(key).and_then(Item::as_table_like_mut) else { return };
    for (name, text) in pairs {
        if text.is_empty() {
            inner.remove(name);
        } else {
            set_value(inner, name, free_value(text));
        }
    }
    let is_empty = inner.is_empty();
    format_inline(table, key);
    if is_empty {
        table.remove(key);
    }
}

/// Formats an inline table or list. If it has several lines, it stays unchanged, because it can contain comments.
pub(crate) fn format_inline(table: &mut dyn TableLike, key: &str) {
    match table.get_mut(key).and_then(Item::as_value_mut) {
        Some(Value::InlineTable(inner)) if !inner.to_string().contains('\n') => inner.fmt(),
        Some(Value::Array(list)) if !list.to_string().contains('\n') => list.fmt(),
        _ => {}
    }
}

/// Returns the texts of a list. A single text is a list of one.
pub(crate) fn text_list(item: Option<&Item>) -> Vec<String> {
    match item {
        Some(item) => match (item.as_str(), item.as_array()) {
            (Some(text), _) => vec![text.to_owned()],
            (_, Some(list)) => list.iter().filter_map(Value::as_str).map(str::to_owned).collect(),
            _ => Vec::new(),
        },
        None => Vec::new(),
    }
}

/// Inserts a text into the list `key`, at an index or at the end. Creates the list if it does not exist.
pub(crate) fn insert_text(table: &mut dyn TableLike, key: &str, at: Option<usize>, text: &str) {
    if let Some(single) = table.get(key).and_then(Item::as_str).map(str::to_owned) {
        set_value(table, key, Value::Array(Array::from_iter([single])));
    } else if !table.contains_key(key) {
        append_option(table, key, Array::new());
    }
    if let Some(list) = table.get_mut(key).and_then(Item::as_array_mut) {
        insert_value(list, at.unwrap_or(list.len()), Value::from(text));
    }
}

/// Removes a text from the list `key`, and deletes the list if it becomes empty. Returns `true` if the text was found.
pub(crate) fn remove_text(table: &mut dyn TableLike, key: &str, text: &str) -> bool {
    if table.get(key).and_then(Item::as_str) == Some(text) {
        table.remove(key);
        return true;
    }
    let Some(list) = table.get_mut(key).and_then(Item::as_array_mut) else { return false };
    let Some(at) = list.iter().position(|value| value.as_str() == Some(text)) else { return false };
    remove_value(list, at);
    if list.is_empty() {
        table.remove(key);
    }
    true
}

/// Inserts a value into a list, on a line of its own if the others have one.
pub(crate) fn insert_value(list: &mut Array, at: usize, mut value: Value) {
    if !list.to_string().contains('\n') {
        list.insert_formatted(at, value);
        list.fmt();
        if list.len() > 1 && list.to_string().len() > MAX_LINE {
            put_on_lines(list);
        }
        return;
    }
    let neighbour = list.get(at).or_else(|| list.iter().last()).map(text_before).unwrap_or_default();
    let indent = neighbour.rfind('\n').map_or(" ", |at| &neighbour[at..]).to_owned();
    // The rest of a value's line, such as a comment, is stored before the next value or before the end of the list.
    if let Some(next) = list.get_mut(at) {
        let (line, rest) = split_line(&text_before(next));
        next.decor_mut().set_prefix(rest);
        value.decor_mut().set_prefix(line + &indent);
    } else if list.trailing_comma() {
        let (line, rest) = split_line(list.trailing().as_str().unwrap_or_default());
        list.set_trailing(rest);
        value.decor_mut().set_prefix(line + &indent);
    } else if let Some(last) = list.iter_mut().last() {
        let (line, rest) = split_line(last.decor().suffix().and_then(|end| end.as_str()).unwrap_or_default());
        last.decor_mut().set_suffix("");
        value.decor_mut().set_prefix(line + &indent);
        value.decor_mut().set_suffix(rest);
    }
    list.insert_formatted(at, value);
}

/// Returns the spaces and comments before a value in its list.
fn text_before(value: &Value) -> String {
    value.decor().prefix().and_then(|prefix| prefix.as_str()).unwrap_or_default().to_owned()
}

/// Splits a text before its first line break. Without one, the first part is empty.
fn split_line(text: &str) -> (String, String) {
    let (line, rest) = text.split_at(text.find('\n').unwrap_or_default());
    (line.to_owned(), rest.to_owned())
}

/// Removes a value from a list, with the comment on its line.
pub(crate) fn remove_value(list: &mut Array, at: usize) {
    let has_lines = list.to_string().contains('\n');
    let removed = list.remove(at);
    if !has_lines {
        return list.fmt();
    }
    let (line_before, _) = split_line(&text_before(&removed));
    if let Some(next) = list.get_mut(at) {
        let (_, rest) = split_line(&text_before(next));
        next.decor_mut().set_prefix(line_before + &rest);
    } else if list.trailing_comma() {
        let (_, rest) = split_line(list.trailing().as_str().unwrap_or_default());
        list.set_trailing(line_before + &rest);
    } else if let Some(last) = list.iter_mut().last() {
        let (_, rest) = split_line(removed.decor().suffix().and_then(|end| end.as_str()).unwrap_or_default());
        last.decor_mut().set_suffix(line_before + &rest);
    }
}

/// Puts each value on a line of its own.
fn put_on_lines(list: &mut Array) {
    for value in list.iter_mut() {
        value.decor_mut().set_prefix("\n  ");
    }
    list.set_trailing_comma(true);
    list.set_trailing("\n");
}

/// Returns the tables of a list, written as `[[LIST]]` or inline.
pub(crate) fn rows(item: Option<&Item>) -> Vec<&dyn TableLike> {
    match item {
        Some(Item::ArrayOfTables(tables)) => tables.iter().map(|table| table as &dyn TableLike).collect(),
        Some(Item::Value(Value::Array(list))) => {
            list.iter().filter_map(Value::as_inline_table).map(|table| table as &dyn TableLike).collect()
        }
        _ => Vec::new(),
    }
}

/// Returns the tables of a list for changes.
pub(crate) fn rows_mut(item: Option<&mut Item>) -> Vec<&mut dyn TableLike> {
    match item {
        Some(Item::ArrayOfTables(tables)) => tables.iter_mut().map(|table| table as &mut dyn TableLike).collect(),
        Some(Item::Value(Value::Array(list))) => {
            list.iter_mut().filter_map(Value::as_inline_table_mut).map(|table| table as &mut dyn TableLike).collect()
        }
        _ => Vec::new(),
    }
}

/// Adds a table to the list `key` inside another table. A new list is written inline.
pub(crate) fn add_row(table: &mut dyn TableLike, key: &str, row: Table) {
    if !table.contains_key(key) {
        append_option(table, key, Array::new());
    }
    match table.get_mut(key) {
        Some(Item::ArrayOfTables(tables)) => tables.push(row),
        Some(Item::Value(Value::Array(list))) => {
            let mut row = row.into_inline_table();
            row.fmt();
            insert_value(list, list.len(), row.into());
        }
        _ => {}
    }
}

/// Removes a table from the list `key` by its index in [`rows`], and deletes the list if it becomes empty.
pub(crate) fn remove_row(table: &mut dyn TableLike, key: &str, at: usize) -> Option<Table> {
    let (row, is_empty) = match table.get_mut(key)? {
        Item::ArrayOfTables(tables) if at < tables.len() => (Some(tables.remove(at)), tables.is_empty()),
        Item::Value(Value::Array(list)) => {
            let tables = list.iter().enumerate().filter(|(_, value)| value.is_inline_table());
            let place = tables.map(|(place, _)| place).nth(at)?;
            remove_value(list, place);
            (None, list.is_empty())
        }
        _ => return None,
    };
    if is_empty {
        table.remove(key);
    }
    row
}

/// Creates a table with these options.
pub(crate) fn table_of<'k>(options: impl IntoIterator<Item = (&'k str, Value)>) -> Table {
    Table::from_iter(options)
}
