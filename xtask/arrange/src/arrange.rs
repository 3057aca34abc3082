//! Renumbers the functions and locals of a module so that it compresses better. The operations stay the same.

use std::convert::Infallible;

use wasm_encoder::reencode::{self, Reencode};
use wasm_encoder::{CodeSection, FunctionSection, MemArg, Module};
use wasmparser::{CodeSectionReader, FunctionSectionReader, Parser, Validator};

use crate::error::Error;
use crate::survey::Survey;
use crate::{locals, order};

/// Returns an equivalent module. The input must have no debug information.
pub(crate) fn arrange(module: &[u8]) -> Result<Vec<u8>, Error> {
    let survey = Survey::of(module)?;
    let mut arrangement = Arrangement {
        survey: &survey,
        order: &[],
        indices: (0..survey.type_of.len() as u32).collect(),
    };
    let mut bodies = Vec::new();
    for (function, body) in survey.defined() {
        let body = locals::renumber(body, survey.parameters(function), &mut arrangement)?;
        bodies.push(body.into_raw_body());
    }
    let order = order::by_similarity(&bodies);
    for (new, old) in (survey.imported..).zip(&order) {
        arrangement.indices[survey.imported as usize + old] = new;
    }
    arrangement.order = &order;
    let mut arranged = Module::new();
    arrangement.parse_core_module(&mut arranged, Parser::new(0), module)?;
    let arranged = arranged.finish();
    Validator::new().validate_all(&arranged)?;
    Ok(arranged)
}

struct Arrangement<'a> {
    survey: &'a Survey<'a>,
    /// The indices of the function bodies, in their new order.
    order: &'a [usize],
    /// The new index of each function, including the imported ones.
    indices: Vec<u32>,
}

impl Reencode for Arrangement<'_> {
    type Error = Infallible;

    fn function_index(&mut self, function: u32) -> Result<u32, reencode::Error> {
        Ok(self.indices[function as usize])
    }

    /// Gives every access its natural alignment, so that equal code has equal bytes. This is a hint that cannot change
    /// a result. It costs time only on a processor that traps on unaligned accesses.
    fn mem_arg(&mut self, mut access: wasmparser::MemArg) -> Result<MemArg, reencode::Error> {
        access.align = access.max_align;
        reencode::utils::mem_arg(self, access)
    }

    fn parse_function_section(
        &mut self,
        functions: &mut FunctionSection,
        _: FunctionSectionReader<'_>,
    ) -> Result<(), reencode::Error> {
        for body in self.order {
            functions.function(self.survey.type_of[self.survey.imported as usize + body]);
        }
        Ok(())
    }

    fn parse_code_section(
        &mut self,
        code: &mut CodeSection,
        _: CodeSectionReader<'_>,
    ) -> Result<(), reencode::Error> {
        let survey = self.survey;
        for &body in self.order {
            let parameters = survey.parameters(survey.imported + body as u32);
            code.function(&locals::renumber(&survey.bodies[body], parameters, self)?);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use wasm_encoder::{
        ConstExpr, ExportKind, ExportSection, Function, GlobalSection, GlobalType, TypeSection,
        ValType,
    };

    use super::*;

    /// Has a frame pointer, an `i64` and an `i32` at the given indices, and passes the last to another function.
    fn caller(locals: &[(u32, ValType)], [frame, wide, narrow]: [u32; 3], callee: u32) -> Function {
        let mut function = Function::new(locals.iter().copied());
        let mut code = function.instructions();
        code.global_get(0)
            .i32_const(16)
            .i32_sub()
            .local_tee(frame)
            .global_set(0);
        code.i64_const(7)
            .local_set(wide)
            .local_get(0)
            .local_tee(narrow)
            .call(callee)
            .end();
        function
    }

    fn module(bodies: [&Function; 3], exported: u32) -> Vec<u8> {
        let (mut types, mut functions, mut code) = (
            TypeSection::new(),
            FunctionSection::new(),
            CodeSection::new(),
        );
        types.ty().function([ValType::I32], []);
        for body in bodies {
            functions.function(0);
            code.function(body);
        }
        let stack = GlobalType {
            val_type: ValType::I32,
            mutable: true,
            shared: false,
        };
        let mut module = Module::new();
        module
            .section(&types)
            .section(&functions)
            .section(GlobalSection::new().global(stack, &ConstExpr::i32_const(0)))
            .section(ExportSection::new().export("run", ExportKind::Func, exported))
            .section(&code);
        module.finish()
    }

    #[test]
    fn functions_that_differ_only_in_their_numbering_become_equal_neighbours() {
        use ValType::{I32, I64};
        let mut callee = Function::new([]);
        callee.instructions().end();
        let first = caller(&[(2, I32), (1, I64)], [1, 3, 2], 1);
        let second = caller(&[(1, I64), (2, I32)], [3, 1, 2], 1);
        let expected = caller(&[(11, I32), (1, I64)], [11, 12, 1], 2);
        assert_eq!(
            arrange(&module([&first, &callee, &second], 2)).unwrap(),
            module([&expected, &expected, &callee], 1)
        );
    }
}
