//! Gives the locals of all functions the same layout.
//!
//! Much of compiled Rust moves values to and from the stack frame. Locals are numbered after the parameters, so the
//! frame pointer's index varies between functions, and equal code has different bytes. Here the frame pointer gets a
//! fixed index, and the locals of other types than `i32` follow it.

use std::cmp::Reverse;
use std::iter;

use wasm_encoder::Function;
use wasm_encoder::reencode::{Error, Reencode};
use wasmparser::{FunctionBody, Operator, ValType};

/// Few functions have this many parameters. Other locals fill the indices below it.
const FRAME_POINTER: usize = 11;

/// Copies a function with its locals in the common layout.
pub(super) fn renumber<R: Reencode>(
    body: &FunctionBody<'_>,
    parameters: usize,
    reencoder: &mut R,
) -> Result<Function, Error<R::Error>> {
    // The types of the parameters do not matter here.
    let mut types = vec![ValType::I32; parameters];
    for group in body.get_locals_reader()? {
        let (count, kind) = group?;
        types.extend(iter::repeat_n(kind, count as usize));
    }
    let mut code = body
        .get_operators_reader()?
        .into_iter()
        .collect::<Result<Vec<_>, _>>()?;
    let mut uses = vec![0; types.len()];
    for local in code.iter_mut().filter_map(local_index) {
        uses[*local as usize] += 1;
    }
    let frame = frame_pointer(&code).filter(|&frame| frame >= parameters);
    let mut others: Vec<usize> = (parameters..types.len())
        .filter(|&local| Some(local) != frame)
        .collect();
    others.sort_by_key(|&local| (types[local], Reverse(uses[local])));
    let (narrow, wide) =
        others.split_at(others.partition_point(|&local| types[local] == ValType::I32));

    // `None` is an unused local.
    let mut layout: Vec<Option<usize>> = narrow.iter().copied().map(Some).collect();
    if frame.is_some() || !wide.is_empty() {
        let below = FRAME_POINTER.saturating_sub(parameters);
        layout.resize(layout.len().max(below), None);
        layout.splice(
            below..below,
            iter::once(frame).chain(wide.iter().copied().map(Some)),
        );
    }

    let (mut indices, mut declared) = ((0..types.len() as u32).collect::<Vec<_>>(), Vec::new());
    for (new, old) in (parameters as u32..).zip(layout) {
        declared.push(reencoder.val_type(old.map_or(ValType::I32, |old| types[old]))?);
        if let Some(old) = old {
            indices[old] = new;
        }
    }
    let mut function = Function::new_with_locals_types(declared);
    for mut operator in code {
        if let Some(local) = local_index(&mut operator) {
            *local = indices[*local as usize];
        }
        function.instruction(&reencoder.instruction(operator)?);
    }
    Ok(function)
}

fn frame_pointer(code: &[Operator<'_>]) -> Option<usize> {
    code.windows(4).find_map(|prologue| match prologue {
        [
            Operator::GlobalGet { .. },
            Operator::I32Const { .. },
            _,
            Operator::LocalTee { local_index },
        ] => Some(*local_index as usize),
        _ => None,
    })
}

fn local_index<'a>(operator: &'a mut Operator<'_>) -> Option<&'a mut u32> {
    match operator {
        Operator::LocalGet { local_index }
        | Operator::LocalSet { local_index }
        | Operator::LocalTee { local_index } => Some(local_index),
        _ => None,
    }
}
