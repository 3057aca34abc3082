//! What has to be known of a module before it can be cut: what calls what, and what is called from outside.

use std::collections::{BTreeMap, BTreeSet};

use wasmparser::{
    CompositeInnerType, ElementItems, ExternalKind, FuncType, FunctionBody, GlobalType,
    KnownCustom, MemoryType, Name, Operator, Parser, Payload, TableType, TypeRef,
};

use crate::error::Error;

/// A function of so many bytes is hardly longer than what would lead to it.
const SHORT: usize = 120;

/// A module, read once. Functions have the numbers they have in it: the imported ones come first.
#[derive(Default)]
pub(crate) struct Survey<'a> {
    pub(crate) types: Vec<FuncType>,
    /// The type of every function.
    pub(crate) type_of: Vec<u32>,
    /// How many functions are imported.
    pub(crate) imported: u32,
    /// Whether it also imports a memory, a table or a global, which the lists below leave out.
    pub(crate) has_other_imports: bool,
    /// The functions that are defined here.
    pub(crate) bodies: Vec<FunctionBody<'a>>,
    pub(crate) tables: Vec<TableType>,
    pub(crate) memories: Vec<MemoryType>,
    pub(crate) globals: Vec<GlobalType>,
    pub(crate) exports: BTreeMap<&'a str, u32>,
    names: BTreeMap<u32, String>,
    /// What each defined function calls.
    calls: Vec<BTreeSet<u32>>,
    /// What can be called from outside of the code: through a table, or by JavaScript.
    entries: BTreeSet<u32>,
}

impl<'a> Survey<'a> {
    pub(crate) fn of(module: &'a [u8]) -> Result<Self, Error> {
        let mut survey = Self::default();
        for payload in Parser::new(0).parse_all(module) {
            survey.take(payload?)?;
        }
        Ok(survey)
    }

    fn take(&mut self, payload: Payload<'a>) -> Result<(), Error> {
        match payload {
            Payload::TypeSection(section) => {
                for group in section {
                    for part in group?.into_types() {
                        let CompositeInnerType::Func(function) = part.composite_type.inner else {
                            return Err(Error::Unknown("a type that is no function's"));
                        };
                        self.types.push(function);
                    }
                }
            }
            Payload::ImportSection(section) => {
                for import in section.into_imports() {
                    let TypeRef::Func(of) = import?.ty else {
                        self.has_other_imports = true;
                        continue;
                    };
                    self.type_of.push(of);
                    self.imported += 1;
                }
            }
            Payload::FunctionSection(section) => {
                for of in section {
                    self.type_of.push(of?);
                }
            }
            Payload::TableSection(section) => {
                for table in section {
                    self.tables.push(table?.ty);
                }
            }
            Payload::MemorySection(section) => {
                for memory in section {
                    self.memories.push(memory?);
                }
            }
            Payload::GlobalSection(section) => {
                for global in section {
                    self.globals.push(global?.ty);
                }
            }
            Payload::ExportSection(section) => {
                for export in section {
                    let export = export?;
                    if export.kind == ExternalKind::Func {
                        self.entries.insert(export.index);
                        self.exports.insert(export.name, export.index);
                    }
                }
            }
            Payload::StartSection { func, .. } => {
                self.entries.insert(func);
            }
            Payload::ElementSection(section) => {
                for element in section {
                    let ElementItems::Functions(functions) = element?.items else {
                        return Err(Error::Unknown("a table that is filled with expressions"));
                    };
                    for function in functions {
                        self.entries.insert(function?);
                    }
                }
            }
            Payload::CodeSectionEntry(body) => {
                let mut calls = BTreeSet::new();
                for operator in body.get_operators_reader()? {
                    if let Operator::Call { function_index }
                    | Operator::RefFunc { function_index } = operator?
                    {
                        calls.insert(function_index);
                    }
                }
                self.calls.push(calls);
                self.bodies.push(body);
            }
            Payload::CustomSection(section) => {
                if let KnownCustom::Name(names) = section.as_known() {
                    for name in names {
                        if let Name::Function(functions) = name? {
                            for naming in functions {
                                let naming = naming?;
                                self.names.insert(naming.index, plain(naming.name));
                            }
                        }
                    }
                }
            }
            _ => {}
        }
        Ok(())
    }

    /// The name of a function in the program, if the module still has it.
    pub(crate) fn name(&self, function: u32) -> &str {
        self.names.get(&function).map_or("", String::as_str)
    }

    /// How many parameters a function has.
    pub(crate) fn parameters(&self, function: u32) -> usize {
        self.types[self.type_of[function as usize] as usize]
            .params()
            .len()
    }

    /// What `function` calls; nothing if it is imported.
    pub(crate) fn calls(&self, function: u32) -> impl Iterator<Item = u32> {
        let defined = function.checked_sub(self.imported);
        let calls = defined.and_then(|at| self.calls.get(at as usize));
        calls.into_iter().flatten().copied()
    }

    fn body(&self, function: u32) -> Option<&FunctionBody<'a>> {
        self.bodies
            .get(function.checked_sub(self.imported)? as usize)
    }

    /// Every function that is defined here, with its number.
    pub(crate) fn defined(&self) -> impl Iterator<Item = (u32, &FunctionBody<'a>)> {
        (self.imported..).zip(&self.bodies)
    }

    /// What is reached from outside without passing a function that `is_later`. A short one never is: equal
    /// functions were made one, and have the name of any of them.
    pub(crate) fn reached(&self, is_later: impl Fn(&str) -> bool) -> BTreeSet<u32> {
        let mut reached = BTreeSet::new();
        let mut ahead: Vec<u32> = self.entries.iter().copied().collect();
        while let Some(function) = ahead.pop() {
            let is_short = self
                .body(function)
                .is_none_or(|body| body.as_bytes().len() <= SHORT);
            if (is_short || !is_later(self.name(function))) && reached.insert(function) {
                ahead.extend(self.calls(function));
            }
        }
        reached
    }

    /// What can be called through a table, or by JavaScript.
    pub(crate) fn entries(&self) -> &BTreeSet<u32> {
        &self.entries
    }
}

/// A name without the numbers that tell two crates of one name apart: `core[c5930c85a12de822]::fmt` is `core::fmt`.
fn plain(name: &str) -> String {
    let mut parts = name.split('[');
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |plain, part| match part.split_once(']') {
        Some((number, after))
            if number.len() > 8 && number.bytes().all(|digit| digit.is_ascii_hexdigit()) =>
        {
            plain + after
        }
        _ => plain + "[" + part,
    })
}

#[cfg(test)]
mod tests {
    use super::plain;

    #[test]
    fn a_name_says_nothing_of_the_compiler() {
        let name = "<[u8] as core[c5930c85a12de822]::fmt::Debug>::fmt::<alloc[3ca501edff3f0c7c]::vec::Vec<[u8; 4]>>";
        assert_eq!(
            plain(name),
            "<[u8] as core::fmt::Debug>::fmt::<alloc::vec::Vec<[u8; 4]>>"
        );
    }
}
