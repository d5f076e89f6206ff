//! Tags: names for lists of resources.

use crate::document::Editor;
use crate::error::{EditError, Result};
use crate::table::{insert_text, remove_text, text_list};
use crate::words::CommandWords;

const CREATE_USAGE: &str = "tag create TAG RESOURCE ...";
const UPDATE_USAGE: &str = "tag update TAG [add RESOURCE ...] [remove RESOURCE ...]";

impl Editor {
    /// Replaces the names of tags with their members. An invalid file has no tags.
    pub(crate) fn expand_tags(&self, names: &[String]) -> Vec<String> {
        let written = config::parse_stored(&self.to_string()).config.map(|it| it.written).unwrap_or_default();
        names.iter().flat_map(|name| written.expand_tag(name)).collect()
    }

    /// Applies `tag create TAG RESOURCE ...` to the file.
    pub(crate) fn create_tag(&mut self, words: &[String]) -> Result {
        let mut words = CommandWords::new(words, CREATE_USAGE);
        let tag = words.take_name("a name for the tag")?;
        self.check_new_name(tag)?;
        if self.names("tags").iter().any(|other| other == tag) {
            return Err(EditError::new(format!("tag {tag} already exists"))
                .hint(format!("to change it: paceline tag update {tag} add RESOURCE")));
        }
        let members = words.take_names();
        words.expect_end()?;
        words.expect_any(&members, "no resource given")?;
        self.add_to_tag(tag, &members)
    }

    /// Applies `tag update TAG [add RESOURCE ...] [remove RESOURCE ...]` to the file.
    pub(crate) fn update_tag(&mut self, words: &[String]) -> Result {
        let mut words = CommandWords::new(words, UPDATE_USAGE);
        let tag = words.take_name("a tag")?;
        if !self.names("tags").iter().any(|other| other == tag) {
            return Err(self.unknown_name("tag", tag, &["tags"]));
        }
        while let Some(what) = words.take_one_of(&["add", "remove"]) {
            let members = words.take_names_until(&["add", "remove"]);
            words.expect_any(&members, "no resource given")?;
            if what == "add" {
                self.add_to_tag(tag, &members)?;
                continue;
            }
            let tags = self.table_at_mut(&["tags"])?;
            if let Some(stranger) = members.iter().find(|name| !remove_text(tags, tag, name)) {
                return Err(EditError::new(format!("{stranger} is not a member of tag {tag}")));
            }
            if !tags.contains_key(tag) {
                self.delete_with_references(tag);
            }
        }
        words.expect_end()
    }

    /// `tag delete TAG ...`: also deletes the constraints that name the tags.
    pub(crate) fn delete_tags(&mut self, tags: &[String]) -> Result {
        for tag in tags {
            if !self.names("tags").contains(tag) {
                return Err(self.unknown_name("tag", tag, &["tags"]));
            }
            self.delete_with_references(tag);
        }
        Ok(())
    }

    fn add_to_tag(&mut self, tag: &str, members: &[&str]) -> Result {
        for member in members {
            self.find_resource(member)?;
        }
        let tags = self.table_at_mut(&["tags"])?;
        for member in members {
            if !text_list(tags.get(tag)).iter().any(|other| other == member) {
                insert_text(tags, tag, None, member);
            }
        }
        Ok(())
    }
}
