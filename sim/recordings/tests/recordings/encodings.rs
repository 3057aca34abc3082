//! Files in other encodings than plain UTF-8.

use quorate_recordings::{Choice, Choices, decoded};
use xxhash_rust::xxh3::xxh3_64;

use crate::support::{decode, open, requests};

const TEXT: &str = "Zeit;Büro – Anfragen\n08:00;1\u{a0}200\n08:01;900\n";
const WINDOWS_1252: &[u8] = b"Zeit;B\xfcro \x96 Anfragen\n08:00;1\xa0200\n08:01;900\n";

fn utf16(text: &str, unit: fn(u16) -> [u8; 2]) -> Vec<u8> {
    text.encode_utf16().flat_map(unit).collect()
}

/// `TEXT` in UTF-8 and UTF-16, with and without a byte order mark.
fn unicode_files() -> Vec<Vec<u8>> {
    let mut files = Vec::new();
    for text in [TEXT.to_owned(), format!("\u{feff}{TEXT}")] {
        files.push(utf16(&text, u16::to_le_bytes));
        files.push(utf16(&text, u16::to_be_bytes));
        files.push([utf16(&text, u16::to_le_bytes), b"\n".to_vec()].concat());
        files.push(text.into_bytes());
    }
    files
}

#[test]
fn every_unicode_file_has_the_same_text_and_trace() {
    let expected = open(TEXT.as_bytes(), &Choices::default()).unwrap();
    assert_eq!(requests(&expected), [1_200, 900]);
    for file in unicode_files() {
        assert_eq!(decoded(&file, decode).unwrap(), TEXT);
        assert_eq!(open(&file, &Choices::default()).unwrap(), expected);
    }
}

/// Stored scenarios name a file by this hash.
#[test]
fn windows_1252_is_hashed_before_it_is_decoded() {
    let opened = open(WINDOWS_1252, &Choices::default()).unwrap();
    assert_eq!(requests(&opened), [1_200, 900]);
    assert!(opened.form.load.contains("Büro – Anfragen"), "{opened:?}");
    assert_eq!(opened.trace.hash().0, xxh3_64(WINDOWS_1252));
}

#[test]
fn a_whole_file_is_not_read_as_windows_1252() {
    let error = decoded(b"a: 1\n# B\xfcro\n", decode).unwrap_err();
    assert!(error.to_string().starts_with("line 2: invalid UTF-8"));
}

/// The file is longer than the head and than a decoded piece, so characters lie on their borders.
#[test]
fn the_lines_of_a_long_file_may_differ_in_their_encoding() {
    let rows = 12_000;
    let mut file = b"timestamp,region,requests\n".to_vec();
    for row in 0..rows {
        let time = 1_750_060_800 + 60 * row;
        let region: &[u8] = match row {
            9_000.. if row % 3 > 0 => b"\x80\x80\x80\x80\x80\x80",
            _ => "€€€€€€".as_bytes(),
        };
        file.extend([format!("{time},").as_bytes(), region, b",7\n"].concat());
        file.extend(format!("{time},other,9\n").as_bytes());
    }
    let choices = Choices::default().with(Choice::Series {
        label: "region".into(),
        value: "€€€€€€".into(),
    });
    assert_eq!(requests(&open(&file, &choices).unwrap()), vec![7; rows]);
}

#[test]
fn a_very_long_line_keeps_its_characters() {
    let name = "€€€€€€€€€€€€€€€€€€€€ requests";
    let row = |row| format!(r#"{{"time":{},"{name}":7}}"#, 1_750_060_800 + 60 * row);
    let rows: Vec<_> = (0..5_000).map(row).collect();
    let file = format!("[{}]", rows.join(","));
    let opened = open(file.as_bytes(), &Choices::default()).unwrap();
    assert_eq!(requests(&opened), vec![7; 5_000]);
}
