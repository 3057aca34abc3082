//! The kinds of message, which are the steps of a transfer, read as the format's documentation describes them.

use quorate_base::codec::Reader;
use quorate_crdt::Delta;

/// The parts of an envelope, in the order of their numbers.
pub(super) const KINDS: [&str; 10] = [
    "heartbeat",
    "report",
    "digest",
    "delta",
    "ping",
    "pong",
    "offer",
    "want",
    "fragment",
    "ended",
];

pub(super) type Part = (usize, Vec<u8>);

pub(super) fn kinds_of(bytes: &[u8]) -> Vec<&'static str> {
    let parts = split(bytes).1;
    parts.iter().map(|(kind, _)| KINDS[*kind]).collect()
}

pub(super) fn deltas_of(envelope: &[u8]) -> impl Iterator<Item = Delta> {
    let frames = fields_of(envelope, "delta");
    frames.map(|fields| Delta::decode(Reader::new(&fields).bytes().unwrap()).unwrap())
}

/// Returns an envelope with other parts.
pub(super) fn edit(envelope: &[u8], change: impl FnOnce(&mut Vec<Part>)) -> Vec<u8> {
    let (header, mut parts) = split(envelope);
    change(&mut parts);
    let mut bytes = header.to_vec();
    for (kind, fields) in parts {
        quorate_base::codec::put_varint(&mut bytes, kind as u64);
        quorate_base::codec::put_bytes(&mut bytes, &fields);
    }
    bytes.extend(&xxhash_rust::xxh3::xxh3_64(&bytes).to_le_bytes()[..4]);
    bytes
}

fn split(envelope: &[u8]) -> (&[u8], Vec<Part>) {
    let (header, body) = envelope[..envelope.len() - 4].split_at(9 + usize::from(envelope[4]));
    let (mut reader, mut parts) = (Reader::new(body), Vec::new());
    while let Ok(kind) = reader.byte() {
        parts.push((kind.into(), reader.bytes().unwrap().into()));
    }
    (header, parts)
}

/// Joins the fragments among the envelopes into one, with other pieces.
pub(super) fn edit_pieces(
    envelopes: &[Vec<u8>],
    change: impl FnOnce(&mut Vec<Vec<u8>>),
) -> Vec<u8> {
    // In a short transfer, the three numbers before a fragment's bytes take one byte each.
    const NUMBERS: usize = 3;
    let fragments: Vec<_> = envelopes
        .iter()
        .flat_map(|envelope| fields_of(envelope, "fragment"))
        .collect();
    let stream: Vec<u8> = fragments
        .iter()
        .flat_map(|fields| Reader::new(&fields[NUMBERS..]).bytes().unwrap())
        .copied()
        .collect();
    let mut reader = Reader::new(&stream);
    let mut pieces = std::iter::from_fn(|| reader.bytes().ok().map(Vec::from)).collect();
    change(&mut pieces);
    let mut changed = Vec::new();
    for piece in pieces {
        quorate_base::codec::put_bytes(&mut changed, &piece);
    }
    let mut fields = fragments[0][..NUMBERS].to_vec();
    quorate_base::codec::put_bytes(&mut fields, &changed);
    edit(envelopes.last().unwrap(), |parts| parts[0].1 = fields)
}

/// Returns the fields of each part of one kind.
pub(super) fn fields_of(envelope: &[u8], kind: &str) -> impl Iterator<Item = Vec<u8>> {
    let parts = split(envelope).1.into_iter();
    parts.filter_map(move |(number, fields)| (KINDS[number] == kind).then_some(fields))
}
