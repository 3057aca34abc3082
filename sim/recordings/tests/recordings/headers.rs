//! Tables whose header says more, or less, than their rows.

use quorate_recordings::{BadRows, Choices};

use crate::support::{assert_noted, open, opened, refusal, requests};

fn table(header: &str, values: &[&str]) -> String {
    let row = |(minute, value)| format!("2025-06-16T08:0{minute}:00Z,{value}\n");
    format!(
        "{header}\n{}",
        values.iter().enumerate().map(row).collect::<String>()
    )
}

#[test]
fn a_field_beyond_the_header_is_not_dropped() {
    for (values, line) in [
        (["2,74", "3,10", "2,05"], 2),
        (["900", "90,000", "91,000"], 3),
        (["2,", "3,", "2,74"], 4),
    ] {
        let said = refusal(table("time,requests", &values));
        let start = format!("line {line}: expected 2 fields, found 3; put a number with a comma");
        assert!(said.starts_with(&start), "{said}");
    }
    assert_eq!(
        requests(&opened(&table("time,requests", &["2,", "3,"]))),
        [2, 3]
    );
    let unnamed = opened(&table("time,requests,", &["2,74", "3,10"]));
    assert_noted(&unnamed, "the column after `requests` has no name");
}

#[test]
fn a_multiplier_in_the_header_is_applied() {
    for (header, expected) in [
        ("time,requests (thousands)", [2_000, 1_234]),
        ("time,Requests [k]", [2_000, 1_234]),
        ("time,requests\nUTC,thousands", [2_000, 1_234]),
        ("time,requests in millions", [2_000_000, 1_234_567]),
        ("time,requests/s (thousands)", [120_000, 74_074]),
        ("time,requests per thousand users", [2, 1]),
    ] {
        let read = opened(&table(header, &["2", "1.234567"]));
        assert_eq!(requests(&read), expected, "{header}");
    }
    let own = opened(&table("time,requests (thousands)", &["2K", "3K"]));
    assert_eq!(requests(&own), [2_000, 3_000]);
    assert_noted(&own, "multiplied by 1000");
}

#[test]
fn a_table_without_usable_rows_names_the_cause() {
    let said = refusal(table("time,requests", &["", "", ""]));
    assert!(
        said.contains("no column besides the times has numbers"),
        "{said}"
    );
    let said = refusal("time,requests\n2025-03-03 00:00 - 00:30,5\n2025-03-03 00:30 - 01:00,6\n");
    assert!(
        said.starts_with("line 2: ") && said.contains("range of times"),
        "{said}"
    );
    let mut choices = Choices::default();
    choices.bad_rows = BadRows::Skip;
    let text = table("time,requests", &["1", "2,74", "3,10"]);
    let said = open(text.as_bytes(), &choices).unwrap_err().to_string();
    assert!(said.starts_with("line 3: expected 2 fields"), "{said}");
}

#[test]
fn a_joined_file_may_repeat_its_byte_order_mark() {
    let text = "\u{feff}\"time\",requests\n08:00,1\n08:01,2\n\u{feff}\"time\",requests\n08:02,3\n";
    assert_eq!(requests(&opened(text)), [1, 2, 3]);
}

#[test]
fn a_rate_is_recognized_in_other_languages_and_before_a_note() {
    for (name, in_a_minute) in [
        ("requests/s (prod)", 120),
        ("requests/s - prod", 120),
        ("Anfragen pro Sekunde", 120),
        ("Anfragen/Sek.", 120),
        ("Requisições por segundo", 120),
        ("Requêtes par seconde", 120),
        ("Anfragen (prod)", 2),
    ] {
        let text = table(&format!("time,{name}"), &["2", "2", "2"]);
        assert_eq!(requests(&opened(&text)), [in_a_minute; 3], "{name}");
    }
}

#[test]
fn minutes_stay_minutes_however_long_the_date_is() {
    for month in ["Mai", "März", "April", "August", "Oktober", "September"] {
        for day in [5, 15] {
            let row = |minute| format!("{day}. {month} 2026 00:{minute:02};7\n");
            let text = format!("Zeit;Anfragen\n{}", [0, 15, 30, 45].map(row).concat());
            assert_eq!(opened(&text).trace.step().0, 900_000_000, "{text}");
        }
    }
}
