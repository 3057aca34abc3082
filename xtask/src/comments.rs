//! Removes the comments from a page's inline styles and scripts, which the first frame waits for.

/// The page without the comments of its `<style>` elements, and the comment lines and indentation of its scripts.
///
/// No CSS string may contain the start of a comment, and no string in a script may span lines.
pub(crate) fn remove(page: &str) -> String {
    map_elements(
        &map_elements(page, "style", clean_style),
        "script",
        clean_script,
    )
}

/// Applies `clean` to each element with this tag.
fn map_elements(page: &str, tag: &str, clean: fn(&str) -> String) -> String {
    let (start, end) = (format!("<{tag}"), format!("</{tag}>"));
    let mut output = String::new();
    for part in page.split_inclusive(&end) {
        let (markup, element) = part.split_at(part.find(&start).unwrap_or(part.len()));
        output.push_str(markup);
        output.push_str(&clean(element));
    }
    output
}

fn clean_style(mut style: &str) -> String {
    let mut output = String::new();
    while let Some((before, rest)) = style.split_once("/*")
        && let Some((_, after)) = rest.split_once("*/")
    {
        output.push_str(before);
        style = after;
    }
    output + style
}

fn clean_script(script: &str) -> String {
    let lines = script.split_inclusive('\n').map(str::trim_start);
    lines.filter(|line| !line.starts_with("//")).collect()
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_comments_in_styles_are_removed() {
        let page = "/* a */<style>/* b */p {}/* c\n */</style><style>i {}</style>/* d */";
        let expected = "/* a */<style>p {}</style><style>i {}</style>/* d */";
        assert_eq!(super::remove(page), expected);
    }

    #[test]
    fn only_whole_comment_lines_in_scripts_are_removed() {
        let page = " // a\n<script>\n  // b\n  go(\"https://c\")\n  stop()\n</script>\n // d";
        let expected = " // a\n<script>\ngo(\"https://c\")\nstop()\n</script>\n // d";
        assert_eq!(super::remove(page), expected);
    }
}
