//! The parts of a module, and which functions `web/later.txt` puts into each.

/// A part of a module, in the order in which they are loaded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Part {
    /// What the first picture waits for.
    First,
    /// What every visit needs soon after.
    Rest,
    /// What is loaded when the user asks for it.
    Extras,
}

impl Part {
    /// Those that the program fetches.
    pub(crate) const LATER: [Self; 2] = [Self::Rest, Self::Extras];

    /// How its file is called, behind the name of the program. The first keeps the name that wasm-bindgen gave it.
    pub(crate) const fn ending(self) -> &'static str {
        match self {
            Self::First => "_bg.wasm",
            Self::Rest => "_rest.wasm",
            Self::Extras => "_extras.wasm",
        }
    }

    /// The earliest part that a list allows for a function of this name.
    pub(crate) fn of(function: &str, list: &str) -> Self {
        let lines = list
            .lines()
            .filter(|line| !line.is_empty() && !line.starts_with('#'));
        let paths = |sign| {
            lines
                .clone()
                .filter_map(move |line| line.strip_prefix(sign))
        };
        // Not what merely has a type of that path as a parameter: code that runs on every visit may call it.
        let is_defined_under = |path| function.trim_start_matches('<').starts_with(path);
        if paths("!").any(|path| function.contains(path)) {
            Self::First
        } else if paths("?").any(is_defined_under) {
            Self::Extras
        } else if paths("").any(|path| function.contains(path)) {
            Self::Rest
        } else {
            Self::First
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Part;

    #[test]
    fn a_path_with_a_sign_goes_before_one_without() {
        let list = "# stage\n\npanel\n?panel::lessons\n!Drop";
        let functions = [
            "stage",
            "Vec<panel::lessons::Lesson>",
            "panel::lessons",
            "<panel::lessons as Drop>",
        ];
        assert_eq!(
            functions.map(|function| Part::of(function, list)),
            [Part::First, Part::Rest, Part::Extras, Part::First]
        );
    }
}
