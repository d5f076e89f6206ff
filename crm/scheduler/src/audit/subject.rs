//! Maps resource names in histories and schedules to subjects.
//!
//! A primitive or a numbered instance of a globally unique clone is one subject and runs once. All instances of an
//! anonymous clone are also one subject. They are identified by node, since the numbers
//! in their names have no meaning.

use super::names::Names;
use super::options::AuditOptions;
use super::tree::{InstanceKind, Primitive, PrimitiveReader, StartCondition};
use crate::situation::Situation;
use config::AgentRef;
use std::collections::BTreeMap;

/// Primitive, numbered clone instance, or all instances of an anonymous clone.
#[derive(Debug)]
pub(super) struct Subject<'a> {
    /// Name of the subject, without a number for an anonymous clone.
    pub(super) name: &'a str,
    /// Index of the primitive.
    pub(super) primitive: usize,
    /// `true` if the subject must not run more than once.
    pub(super) once: bool,
}

/// All subjects, by name.
pub(super) struct Subjects<'a> {
    reader: PrimitiveReader<'a>,
    /// Configured primitives, then those found only in histories and schedules.
    pub(super) primitives: Vec<Primitive<'a>>,
    by_id: BTreeMap<&'a str, usize>,
    names: Names<'a>,
    /// Index of the subject, by number of the name.
    of_name: Vec<usize>,
    pub(super) all: Vec<Subject<'a>>,
}

impl<'a> Subjects<'a> {
    pub(super) fn of(situation: &'a Situation) -> Subjects<'a> {
        let reader = PrimitiveReader::new(situation);
        let primitives = reader.all_primitives();
        let mut subjects = Subjects {
            by_id: primitives.iter().enumerate().map(|(at, it)| (it.id, at)).collect(),
            reader,
            primitives,
            names: Names::default(),
            of_name: Vec::new(),
            all: Vec::new(),
        };
        for at in 0..subjects.primitives.len() {
            if subjects.primitives[at].sort != InstanceKind::Unique {
                let id = subjects.primitives[at].id;
                subjects.find_or_add(id, None);
            }
        }
        subjects
    }

    /// Returns the number and subject of a name. New names are added, with the recorded `agent` if they are not
    /// configured.
    pub(super) fn find_or_add(&mut self, name: &'a str, agent: Option<&'a AgentRef>) -> (usize, usize) {
        let number = self.names.number(name);
        if let Some(&known) = self.of_name.get(number) {
            return (number, known);
        }
        self.of_name.push(usize::MAX);
        let subject = self.add_subject(name, agent);
        self.of_name[number] = subject;
        (number, subject)
    }

    fn add_subject(&mut self, name: &'a str, agent: Option<&'a AgentRef>) -> usize {
        let (base, number) = split_instance_number(name);
        let exact = self.by_id.get(name).copied();
        let written = exact.or_else(|| {
            let instance = |at: &usize| self.primitives[*at].sort != InstanceKind::Alone;
            self.by_id.get(base).copied().filter(|_| number.is_some()).filter(instance)
        });
        let primitive = written.unwrap_or_else(|| {
            self.primitives.push(self.reader.unconfigured_primitive(name, agent));
            self.primitives.len() - 1
        });
        let it = &self.primitives[primitive];
        let once = matches!(it.sort, InstanceKind::Alone | InstanceKind::Unique);
        if !once && it.id != name {
            let id = it.id;
            return self.find_or_add(id, None).1;
        }
        self.all.push(Subject { name, primitive, once });
        self.all.len() - 1
    }

    /// Returns the subject with this name (a primitive or its instances), if the name is known.
    pub(super) fn find(&self, name: &str) -> Option<usize> {
        self.names.find(name).map(|number| self.of_name[number])
    }

    /// Returns the primitive that a subject stands for.
    pub(super) fn primitive(&self, subject: usize) -> &Primitive<'a> {
        &self.primitives[self.all[subject].primitive]
    }

    /// Returns the conditions for starting the resource of a subject.
    pub(super) fn needs(&self, subject: usize, options: &AuditOptions) -> StartCondition {
        let it = self.primitive(subject);
        it.meta.start_condition(it.agent, options)
    }

    /// Returns the reader of the configuration.
    pub(super) fn reader(&self) -> &PrimitiveReader<'a> {
        &self.reader
    }
}

/// Splits a name into the base name and the instance number, if any.
fn split_instance_number(name: &str) -> (&str, Option<&str>) {
    match name.rsplit_once(':') {
        Some((base, number)) if !number.is_empty() && number.bytes().all(|byte| byte.is_ascii_digit()) => {
            (base, Some(number))
        }
        _ => (name, None),
    }
}
