//! Removes the comments from a page's inline styles, which the first picture waits for.

/// The page without comments in its `<style>` elements. No CSS string may contain the start of a comment.
pub(crate) fn without_comments(page: &str) -> String {
    let mut output = String::new();
    for part in page.split_inclusive("</style>") {
        let (markup, mut style) = part.split_at(part.find("<style").unwrap_or(part.len()));
        output.push_str(markup);
        while let Some((before, rest)) = style.split_once("/*")
            && let Some((_, after)) = rest.split_once("*/")
        {
            output.push_str(before);
            style = after;
        }
        output.push_str(style);
    }
    output
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_comments_in_styles_are_removed() {
        let page = "/* a */<style>/* b */p {}/* c\n */</style><style>i {}</style>/* d */";
        let expected = "/* a */<style>p {}</style><style>i {}</style>/* d */";
        assert_eq!(super::without_comments(page), expected);
    }
}
