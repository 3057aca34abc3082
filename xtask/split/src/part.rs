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
        let paths = |sign| lines(list).filter_map(move |line| line.strip_prefix(sign));
        // Not what merely has a type of that path as a parameter: code that runs on every visit may call it.
        let is_defined_under = |path| function.trim_start_matches('<').starts_with(path);
        let is_exempt = |kept| paths("").any(|path| path.contains(kept) && function.contains(path));
        if paths("!").any(|path| function.contains(path) && !is_exempt(path)) {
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

/// The lines of a list that match none of these functions, for example because a function was renamed.
pub(crate) fn unmatched<'a>(list: &'a str, functions: &[String]) -> Vec<&'a str> {
    let is_matched = |line: &str| {
        let path = line.trim_start_matches(['!', '?']);
        functions.iter().any(|function| function.contains(path))
    };
    lines(list).filter(|line| !is_matched(line)).collect()
}

fn lines(list: &str) -> impl Iterator<Item = &str> {
    list.lines()
        .filter(|line| !line.is_empty() && !line.starts_with('#'))
}

#[cfg(test)]
mod tests {
    use super::{Part, unmatched};

    #[test]
    fn a_line_that_matches_no_function_is_found() {
        let list = "# stage\n\npanel\n?panel::lessons\n!Drop\n?export\ntip";
        let functions = ["<panel::lessons as Drop>".to_owned()];
        assert_eq!(unmatched(list, &functions), ["?export", "tip"]);
    }

    #[test]
    fn a_longer_path_is_an_exception_to_one_that_keeps_functions_first() {
        let list = "!Clone\nWorld as Clone";
        let parts = ["<World as Clone>", "<Node as Clone>"].map(|name| Part::of(name, list));
        assert_eq!(parts, [Part::Rest, Part::First]);
    }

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
