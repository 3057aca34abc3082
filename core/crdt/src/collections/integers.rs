//! Narrowing of integers, with less WebAssembly code than `expect` needs.

/// Converts a number that is known to fit. `expect` would link the code that prints the conversion's error.
pub fn narrow<Wide, Narrow: TryFrom<Wide>>(number: Wide) -> Narrow {
    Narrow::try_from(number).unwrap_or_else(|_| does_not_fit())
}

#[cold]
fn does_not_fit() -> ! {
    panic!("a number does not fit its type")
}
