//! Writes the parts of a module.
//!
//! They share memory, tables and globals. A function of the first part is an import in the others. Any other function
//! of another part is called through a stub: that calls [`REQUIRE`], by which the program fetches the part if it is
//! not there yet, and then what the part has put into the function's slot of a table.

use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;

use wasm_encoder::reencode::{self, Reencode, RoundtripReencoder};
use wasm_encoder::{
    CodeSection, ConstExpr, CustomSection, ElementSection, Elements, ExportKind, ExportSection,
    Function, FunctionSection, ImportSection, Module, RefType, Section, TableSection, TableType,
    TypeSection,
};
use wasmparser::{
    CodeSectionReader, CustomSectionReader, ExportSectionReader, FunctionBody,
    FunctionSectionReader, TableSectionReader,
};

use crate::error::Error;
use crate::part::Part;
use crate::survey::Survey;

/// The program's function that returns as soon as the part of some number has filled its slots.
const REQUIRE: &str = "require_part";

/// The section that says where the rest is.
const ADDRESS: &str = "rest";

/// What the other parts call the first.
const FIRST: &str = "";

/// Writes into a part where the rest is.
pub(crate) fn sign(part: &mut Vec<u8>, address: &str) {
    let section = CustomSection {
        name: ADDRESS.into(),
        data: address.as_bytes().into(),
    };
    section.append_to(part);
}

/// Where a module is cut.
pub(crate) struct Cut<'a> {
    survey: Survey<'a>,
    /// The part of every function. Imported ones are of the first.
    parts: Vec<Part>,
    /// The functions that are called through a stub, each with its slot. Those of one part lie side by side.
    slots: BTreeMap<u32, u32>,
}

impl<'a> Cut<'a> {
    /// Puts each function into the first part that calls it, but not before the `earliest` for its name. Nothing if
    /// the program could not fetch other parts.
    pub(crate) fn through(survey: Survey<'a>, earliest: impl Fn(&str) -> Part) -> Option<Self> {
        survey.exports.get(REQUIRE)?;
        let mut parts = vec![Part::Extras; survey.type_of.len()];
        for part in [Part::Rest, Part::First] {
            for function in survey.reached(|name| earliest(name) > part) {
                parts[function as usize] = part;
            }
        }
        parts[..survey.imported as usize].fill(Part::First);
        let mut cut = Self {
            survey,
            parts,
            slots: BTreeMap::new(),
        };
        let all = [Part::First].into_iter().chain(Part::LATER);
        let stubs = all.flat_map(|part| cut.stubs(part));
        let by_part: BTreeSet<_> = stubs
            .map(|function| (cut.part(function), function))
            .collect();
        cut.slots = by_part
            .into_iter()
            .map(|(_, function)| function)
            .zip(0..)
            .collect();
        Some(cut)
    }

    /// The names and sizes of what is in the first part, the largest first, and its stubs, with the number by which a
    /// browser tells where a call came from. `arranged` maps each index in [`first`](Self::first) to that number.
    pub(crate) fn report(&self, arranged: &[u32]) -> String {
        let name = |function| self.survey.name(function);
        let mut sizes: Vec<(usize, &str)> = self
            .defined(Part::First)
            .map(|(function, body)| (body.as_bytes().len(), name(function)))
            .collect();
        sizes.sort_unstable_by(|a, b| b.cmp(a));
        let sizes = sizes
            .into_iter()
            .map(|(size, name)| format!("{size} {name}\n"));
        let numbers = self.numbers();
        let stubs = self.stubs(Part::First).into_iter();
        let number = |function| arranged[numbers[&function] as usize];
        let stubs =
            stubs.map(|function| format!("stub {}: {}\n", number(function), name(function)));
        sizes.chain(stubs).collect()
    }

    /// The first part.
    pub(crate) fn first(&self, module: &[u8]) -> Result<Vec<u8>, Error> {
        let mut first = First {
            cut: self,
            numbers: self.numbers(),
        };
        let mut encoded = Module::new();
        first.parse_core_module(&mut encoded, wasmparser::Parser::new(0), module)?;
        Ok(encoded.finish())
    }

    fn part(&self, function: u32) -> Part {
        self.parts[function as usize]
    }

    /// The number that every function has in the first part, stubs among them, by the one it has in the whole module.
    fn numbers(&self) -> BTreeMap<u32, u32> {
        let stubs = self.stubs(Part::First);
        let all = 0..self.parts.len() as u32;
        let here =
            all.filter(|function| self.part(*function) == Part::First || stubs.contains(function));
        here.zip(0..).collect()
    }

    /// The functions of a part.
    fn defined(&self, part: Part) -> impl Iterator<Item = (u32, &FunctionBody<'a>)> {
        let all = self.survey.defined();
        all.filter(move |&(function, _)| self.part(function) == part)
    }

    fn called_by(&self, part: Part) -> impl Iterator<Item = u32> {
        self.defined(part)
            .flat_map(|(function, _)| self.survey.calls(function))
    }

    /// What a later part takes from the first.
    fn shared(&self, part: Part) -> BTreeSet<u32> {
        let called = self.called_by(part).chain([self.survey.exports[REQUIRE]]);
        called
            .filter(|&function| self.part(function) == Part::First)
            .collect()
    }

    /// The functions for which a part has stubs.
    fn stubs(&self, part: Part) -> BTreeSet<u32> {
        let entries = self.survey.entries().iter().filter(|_| part == Part::First);
        let called = self.called_by(part).chain(entries.copied());
        called
            .filter(|&function| ![Part::First, part].contains(&self.part(function)))
            .collect()
    }

    /// What stands for a function in a part whose functions have these numbers.
    fn stub(&self, function: u32, numbers: &BTreeMap<u32, u32>) -> Function {
        let type_index = self.survey.type_of[function as usize];
        let mut stub = Function::new([]);
        let mut code = stub.instructions();
        code.i32_const(self.part(function) as i32)
            .call(numbers[&self.survey.exports[REQUIRE]]);
        for at in 0..self.survey.parameters(function) as u32 {
            code.local_get(at);
        }
        code.i32_const(self.slots[&function].cast_signed())
            .call_indirect(self.slot_table().0, type_index)
            .end();
        stub
    }

    /// The table with the slots. It comes after those of the program.
    fn slot_table(&self) -> (u32, TableType) {
        let count = self.slots.len() as u64;
        let table = TableType {
            element_type: RefType::FUNCREF,
            table64: false,
            minimum: count,
            maximum: Some(count),
            shared: false,
        };
        (self.survey.tables.len() as u32, table)
    }

    /// A part but the first.
    pub(crate) fn later(&self, part: Part) -> Result<Vec<u8>, Error> {
        let (shared, stubs) = (self.shared(part), self.stubs(part));
        let own = self.defined(part).map(|(function, _)| function);
        let all = shared.iter().chain(&stubs).copied().chain(own);
        let mut later = Later {
            numbers: all.zip(0..).collect(),
        };
        let mut types = TypeSection::new();
        for function in &self.survey.types {
            types.ty().func_type(&later.func_type(function.clone())?);
        }
        let mut functions = FunctionSection::new();
        let mut code = CodeSection::new();
        for function in stubs {
            functions.function(self.survey.type_of[function as usize]);
            code.function(&self.stub(function, &later.numbers));
        }
        for (function, body) in self.defined(part) {
            functions.function(self.survey.type_of[function as usize]);
            later.parse_function_body(&mut code, body.clone())?;
        }
        let (filling, slots): (Vec<u32>, Vec<u32>) = self
            .slots
            .iter()
            .filter(|&(&function, _)| self.part(function) == part)
            .map(|(function, slot)| (later.numbers[function], slot))
            .unzip();
        let mut elements = ElementSection::new();
        elements.active(
            Some(self.slot_table().0),
            &ConstExpr::i32_const(slots.first().map_or(0, |slot| slot.cast_signed())),
            Elements::Functions(filling.into()),
        );
        let mut module = Module::new();
        module
            .section(&types)
            .section(&self.imports(&shared)?)
            .section(&functions)
            .section(&elements)
            .section(&code);
        Ok(module.finish())
    }

    fn imports(&self, shared: &BTreeSet<u32>) -> Result<ImportSection, Error> {
        let mut imports = ImportSection::new();
        let same = &mut RoundtripReencoder;
        for &function in shared {
            let of = self.survey.type_of[function as usize];
            imports.import(
                FIRST,
                &function.to_string(),
                wasm_encoder::EntityType::Function(of),
            );
        }
        for (at, memory) in self.survey.memories.iter().enumerate() {
            imports.import(FIRST, &format!("m{at}"), same.memory_type(*memory)?);
        }
        for (at, table) in self.survey.tables.iter().enumerate() {
            imports.import(FIRST, &format!("t{at}"), same.table_type(*table)?);
        }
        let (at, slots) = self.slot_table();
        imports.import(FIRST, &format!("t{at}"), slots);
        for (at, global) in self.survey.globals.iter().enumerate() {
            imports.import(FIRST, &format!("g{at}"), same.global_type(*global)?);
        }
        Ok(imports)
    }
}

/// Copies function bodies into a later part.
struct Later {
    /// The number of every function there, by its number in the whole module.
    numbers: BTreeMap<u32, u32>,
}

impl Reencode for Later {
    type Error = Infallible;

    fn function_index(&mut self, function: u32) -> Result<u32, reencode::Error> {
        Ok(self.numbers[&function])
    }
}

/// Copies a module, but for what is later.
struct First<'a> {
    cut: &'a Cut<'a>,
    /// As in [`Later`].
    numbers: BTreeMap<u32, u32>,
}

impl Reencode for First<'_> {
    type Error = Infallible;

    fn function_index(&mut self, function: u32) -> Result<u32, reencode::Error> {
        Ok(self.numbers[&function])
    }

    fn parse_function_section(
        &mut self,
        functions: &mut FunctionSection,
        section: FunctionSectionReader<'_>,
    ) -> Result<(), reencode::Error> {
        for (function, of) in (self.cut.survey.imported..).zip(section) {
            if self.numbers.contains_key(&function) {
                functions.function(of?);
            }
        }
        Ok(())
    }

    fn parse_table_section(
        &mut self,
        tables: &mut TableSection,
        section: TableSectionReader<'_>,
    ) -> Result<(), reencode::Error> {
        reencode::utils::parse_table_section(self, tables, section)?;
        tables.table(self.cut.slot_table().1);
        Ok(())
    }

    fn parse_export_section(
        &mut self,
        exports: &mut ExportSection,
        section: ExportSectionReader<'_>,
    ) -> Result<(), reencode::Error> {
        reencode::utils::parse_export_section(self, exports, section)?;
        let shared = Part::LATER
            .into_iter()
            .flat_map(|part| self.cut.shared(part));
        for function in shared.collect::<BTreeSet<_>>() {
            exports.export(
                &function.to_string(),
                ExportKind::Func,
                self.numbers[&function],
            );
        }
        let survey = &self.cut.survey;
        for (letter, kind, count) in [
            ("m", ExportKind::Memory, survey.memories.len()),
            ("t", ExportKind::Table, survey.tables.len() + 1),
            ("g", ExportKind::Global, survey.globals.len()),
        ] {
            for at in 0..count as u32 {
                exports.export(&format!("{letter}{at}"), kind, at);
            }
        }
        Ok(())
    }

    fn parse_code_section(
        &mut self,
        code: &mut CodeSection,
        section: CodeSectionReader<'_>,
    ) -> Result<(), reencode::Error> {
        for (function, body) in (self.cut.survey.imported..).zip(section) {
            if self.cut.part(function) == Part::First {
                self.parse_function_body(code, body?)?;
            } else if self.numbers.contains_key(&function) {
                code.function(&self.cut.stub(function, &self.numbers));
            }
        }
        Ok(())
    }

    /// Names and the like are for those who build the page.
    fn parse_custom_section(
        &mut self,
        _: &mut Module,
        _: CustomSectionReader<'_>,
    ) -> Result<(), reencode::Error> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use wasm_encoder::{Instruction, NameMap, NameSection, ValType};
    use wasmparser::{Payload, Validator};

    use super::*;

    /// `shown` calls `early` and `panel`; `panel` calls `helper` and `lesson`; `lesson` calls `early` and `helper`.
    fn module() -> Vec<u8> {
        let mut types = TypeSection::new();
        types.ty().function([ValType::I32], []);
        let mut functions = FunctionSection::new();
        let mut code = CodeSection::new();
        let mut names = NameMap::new();
        let body: [(&str, &[u32]); 6] = [
            (REQUIRE, &[]),
            ("shown", &[2, 3]),
            ("early", &[]),
            ("panel", &[4, 5]),
            ("helper", &[]),
            ("lesson", &[2, 4]),
        ];
        for (number, (name, calls)) in (0..).zip(body) {
            functions.function(0);
            names.append(number, name);
            let mut function = Function::new([]);
            // Long enough to be worth a stub.
            for _ in 0..60 {
                function
                    .instruction(&Instruction::Nop)
                    .instruction(&Instruction::Nop);
            }
            for &called in calls {
                function.instruction(&Instruction::LocalGet(0));
                function.instruction(&Instruction::Call(called));
            }
            code.function(function.instruction(&Instruction::End));
        }
        let mut exports = ExportSection::new();
        exports
            .export(REQUIRE, ExportKind::Func, 0)
            .export("shown", ExportKind::Func, 1);
        let mut tables = TableSection::new();
        tables.table(TableType {
            element_type: RefType::FUNCREF,
            table64: false,
            minimum: 0,
            maximum: None,
            shared: false,
        });
        let mut section = NameSection::new();
        section.functions(&names);
        let mut module = Module::new();
        module
            .section(&types)
            .section(&functions)
            .section(&tables)
            .section(&exports)
            .section(&code)
            .section(&section);
        module.finish()
    }

    /// How many functions a module defines.
    fn defined(module: &[u8]) -> usize {
        Validator::new().validate_all(module).expect("it is valid");
        let payloads = wasmparser::Parser::new(0).parse_all(module);
        payloads
            .filter(|payload| matches!(payload, Ok(Payload::CodeSectionEntry(_))))
            .count()
    }

    #[test]
    fn a_function_goes_with_the_first_part_that_calls_it() {
        let module = module();
        let survey = Survey::of(&module).expect("it is a module");
        let cut = Cut::through(survey, |name| Part::of(name, "panel\n?lesson"));
        let cut = cut.expect("it can fetch its parts");
        assert_eq!(
            cut.parts[2..],
            [Part::First, Part::Rest, Part::Rest, Part::Extras]
        );
        // Each has one stub: of `panel`, of `lesson` and of `helper`.
        let parts = [
            cut.first(&module),
            cut.later(Part::Rest),
            cut.later(Part::Extras),
        ];
        assert_eq!(
            parts.map(|part| defined(&part.expect("it is written"))),
            [4, 3, 2]
        );
    }

    #[test]
    fn a_program_that_could_not_fetch_the_rest_stays_whole() {
        let module = module();
        let mut survey = Survey::of(&module).expect("it is a module");
        survey.exports.clear();
        assert!(Cut::through(survey, |_| Part::Rest).is_none());
    }
}
