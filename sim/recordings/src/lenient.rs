//! JSON as programs and people write it beside the rules.
//!
//! Python writes `NaN` and `Infinity` for numbers that are none, people add comments and leave a comma behind the
//! last value, and a text that was copied out of a page has the fence of Markdown around it. None of this stands in
//! JSON outside of a text in quotes, so it can be put right in place, and every line stays where it is.

/// Puts white space where comments, fences and commas without a value are, and an empty text, which is no measured
/// value, in the place of a number that is none.
pub(crate) fn put_right(json: &mut [u8]) {
    let mut at = 0;
    // The last comma, if nothing has come after it.
    let mut comma = None;
    while at < json.len() {
        match json[at] {
            b',' => comma = Some(at),
            b']' | b'}' => {
                if let Some(comma) = comma.take() {
                    json[comma] = b' ';
                }
            }
            b'#' | b'/' | b'`' | b'~' => {}
            other if other.is_ascii_whitespace() => {}
            _ => comma = None,
        }
        let rest = &mut json[at..];
        at += match rest[0] {
            b'"' => length_of_text(rest),
            b'#' | b'/' | b'`' | b'~' => {
                let end = memchr::memchr(b'\n', rest).unwrap_or(rest.len());
                rest[..end].fill(b' ');
                end
            }
            b'N' | b'I' | b'-' => {
                let words: [&[u8]; 3] = [b"NaN", b"Infinity", b"-Infinity"];
                let word = words.into_iter().find(|word| rest.starts_with(word));
                if let Some(word) = word {
                    rest[..word.len()].fill(b' ');
                    rest[..2].fill(b'"');
                }
                word.map_or(1, <[u8]>::len)
            }
            _ => 1,
        };
    }
    if let Some(comma) = comma {
        json[comma] = b' ';
    }
}

/// The bytes of a text from its first quote to its last.
fn length_of_text(json: &[u8]) -> usize {
    let mut at = 1;
    while let Some(next) = json
        .get(at..)
        .and_then(|rest| memchr::memchr2(b'"', b'\\', rest))
    {
        at += next + 1;
        if json[at - 1] == b'"' {
            return at;
        }
        // What follows is escaped.
        at += 1;
    }
    json.len()
}

#[cfg(test)]
mod tests {
    use super::put_right;

    #[test]
    fn what_is_no_json_becomes_white_space_or_an_empty_text() {
        let cases = [
            ("```json\n[1]\n```", "       \n[1]\n   "),
            ("{\"a\": NaN}", "{\"a\": \"\" }"),
            ("[-Infinity,-1]", "[\"\"       ,-1]"),
            ("[1] // one\n[2]", "[1]       \n[2]"),
            (r##"["# \" NaN", 1]"##, r##"["# \" NaN", 1]"##),
            ("[\"open \\", "[\"open \\"),
            ("[{\"a\": 1, }, // last\n]", "[{\"a\": 1  }         \n]"),
            ("{\"a\": 1},\n", "{\"a\": 1} \n"),
            ("[1,,2]", "[1,,2]"),
        ];
        for (text, right) in cases {
            let mut json = text.as_bytes().to_vec();
            put_right(&mut json);
            assert_eq!(String::from_utf8(json).as_deref(), Ok(right), "{text}");
        }
    }
}
