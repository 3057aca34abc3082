//! Files in other encodings than plain UTF-8.

use quorate_recordings::{Choice, Choices, decoded};
use xxhash_rust::xxh3::xxh3_64;

use crate::support::{open, refusal, requests};

const TEXT: &str = "Zeit;Büro – Anfragen\n08:00;1\u{a0}200\n08:01;900\n";

fn utf16(text: &str, unit: fn(u16) -> [u8; 2]) -> Vec<u8> {
    text.encode_utf16().flat_map(unit).collect()
}

fn series(value: &str) -> Choices {
    Choices::default().with(Choice::Series {
        label: "region".into(),
        value: value.into(),
    })
}

#[test]
fn a_file_with_a_byte_order_mark_has_the_same_text_and_trace() {
    let expected = open(TEXT.as_bytes(), &Choices::default()).unwrap();
    assert_eq!(requests(&expected), [1_200, 900]);
    let marked = format!("\u{feff}{TEXT}");
    for file in [
        utf16(&marked, u16::to_le_bytes),
        utf16(&marked, u16::to_be_bytes),
        [utf16(&marked, u16::to_le_bytes), b"\n".to_vec()].concat(),
        marked.into_bytes(),
    ] {
        assert_eq!(decoded(&file).unwrap(), TEXT);
        assert_eq!(open(&file, &Choices::default()).unwrap(), expected);
    }
}

#[test]
fn utf_16_without_a_byte_order_mark_is_refused() {
    for file in [utf16(TEXT, u16::to_le_bytes), utf16(TEXT, u16::to_be_bytes)] {
        for said in [refusal(&file), decoded(&file).unwrap_err().to_string()] {
            assert!(
                said.contains("UTF-16 without a byte order mark; save the file as UTF-8"),
                "{said}"
            );
        }
    }
}

#[test]
fn a_manifest_with_invalid_bytes_is_refused() {
    let error = decoded(b"a: 1\n# B\xfcro\n").unwrap_err();
    assert!(error.to_string().starts_with("line 2: invalid UTF-8"));
}

/// Stored scenarios name a file by this hash.
#[test]
fn invalid_bytes_that_are_not_read_change_no_figure_and_no_hash() {
    let files: [&[u8]; 6] = [
        b"Zeit;B\xfcro \x96 Anfragen\n08:00;2000\n08:01;9000\n",
        b"Zeit;Anfragen (\xd71000)\n08:00;2\n08:01;9\n",
        b"B\xfcro\nZeit;Ort;Anfragen\n08:00;K\xf6ln;2000\n08:01;K\xf6ln;9000\n",
        b"Zeit;Notiz;Anfragen\n08:00;\xcc\xee\xf1 1;2000\n08:01;\xca\xe0\xe7 2;9000\n",
        b"time,requests,price\n08:00,2000,5\xa0\x80\n08:01,9000,6\xa0\x80\n",
        b"{\"time\":\"08:00\",\"gr\xf6\xdfe\":2000}\n{\"time\":\"08:01\",\"gr\xf6\xdfe\":9000}\n",
    ];
    for file in files {
        let opened = open(file, &Choices::default()).unwrap();
        assert_eq!(requests(&opened), [2_000, 9_000], "{}", file.escape_ascii());
        assert_eq!(opened.trace.hash().0, xxh3_64(file));
    }
}

/// The name of a chosen column is part of the hash.
#[test]
fn a_chosen_heading_in_windows_1252_keeps_the_hash_of_release_0_9() {
    let file = b"Zeit;Lager;B\xfcro \x96 \x80\n08:00;1;2000\n08:01;2;9000\n";
    let opened = open(file, &Choices::default().with(Choice::Column("3".into()))).unwrap();
    assert_eq!(requests(&opened), [2_000, 9_000]);
    let hashed = [file, "column `Büro – €`".as_bytes()].concat();
    assert_eq!(opened.trace.hash().0, xxh3_64(&hashed));
    let by_name = Choices::default().with(Choice::Column("Büro – €".into()));
    let said = open(file, &by_name).unwrap_err().to_string();
    assert!(said.contains("not in UTF-8"), "{said}");
}

#[test]
fn invalid_bytes_in_a_time_or_a_load_are_refused_with_the_cause() {
    let files: [&[u8]; 5] = [
        // The column `errors` must not take the place of the load.
        b"time;requests;errors\n08:00;1\xa0200;3\n08:01;1\xa0300;4\n",
        b"time;requests\n08:00;1,2\xa0K\n08:01;1,3\xa0K\n",
        b"time;requests\n08:00;\x96\n08:01;5\n08:02;6\n",
        b"time;requests\n28. Feb 2025;5\n1. M\xe4r 2025;6\n2. M\xe4r 2025;7\n",
        b"time;requests\n1. M\xe4r 2025;6\n2. M\xe4r 2025;7\n",
    ];
    for file in files {
        let said = refusal(file);
        assert!(
            said.starts_with("line ") && said.ends_with("not in UTF-8, so save it as UTF-8"),
            "{said}"
        );
    }
}

#[test]
fn labels_that_differ_only_in_invalid_bytes_are_different_series() {
    let mut file = b"time,region,requests\n".to_vec();
    for minute in 0..3 {
        for region in [&b"M\xfcnster"[..], b"M\xe4nster", b"Bonn"] {
            file.extend([format!("08:0{minute},").as_bytes(), region, b",7\n"].concat());
        }
    }
    let sum = open(&file, &Choices::default().with(Choice::Sum)).unwrap();
    assert_eq!(requests(&sum), [21; 3]);
    assert_eq!(requests(&open(&file, &series("Bonn")).unwrap()), [7; 3]);
    let said = open(&file, &series("Münster")).unwrap_err().to_string();
    assert!(said.contains("not in UTF-8"), "{said}");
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
