//! Reads the functions of a module, with their types.

use wasmparser::{CompositeInnerType, FuncType, FunctionBody, Parser, Payload, TypeRef};

use crate::error::Error;

/// A module, read once. Functions have the numbers they have in it: the imported ones come first.
#[derive(Default)]
pub(crate) struct Survey<'a> {
    pub(crate) types: Vec<FuncType>,
    /// The type of every function.
    pub(crate) type_of: Vec<u32>,
    /// How many functions are imported.
    pub(crate) imported: u32,
    /// The functions that are defined here.
    pub(crate) bodies: Vec<FunctionBody<'a>>,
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
            Payload::CodeSectionEntry(body) => self.bodies.push(body),
            _ => {}
        }
        Ok(())
    }

    /// How many parameters a function has.
    pub(crate) fn parameters(&self, function: u32) -> usize {
        self.types[self.type_of[function as usize] as usize]
            .params()
            .len()
    }

    /// Every function that is defined here, with its number.
    pub(crate) fn defined(&self) -> impl Iterator<Item = (u32, &FunctionBody<'a>)> {
        (self.imported..).zip(&self.bodies)
    }
}
