//! The wire format of adjacent key ranges. The end key of each range omits the prefix that it
//! shares with the previous key.

use bytes::Bytes;
use folkmoot_wire::proto::RowSpan;

use super::Range;

/// The maximum length of a range's end key, in bytes. No row key is longer.
const END_MAX: usize = 64;

/// Builds a [`RowSpan`]: adjacent key ranges, each with 32 bits of its digest.
#[derive(Debug, Default)]
pub(super) struct Span {
    from: Bytes,
    ends: Vec<u8>,
    last: Bytes,
    sums: Vec<u32>,
}

impl Span {
    pub(super) fn new(from: &Bytes) -> Self {
        Self {
            from: from.clone(),
            last: from.clone(),
            ..Self::default()
        }
    }

    /// Appends the range from the previous end up to `end`. `sum` is its shortened digest.
    pub(super) fn push(&mut self, end: &Bytes, sum: u32) {
        let shared = common(&self.last, end).min(usize::from(u8::MAX));
        // Row keys are shorter than 256 bytes.
        self.ends.push(shared as u8);
        self.ends.push((end.len() - shared) as u8);
        self.ends.extend_from_slice(&end[shared..]);
        self.last = end.clone();
        self.sums.push(sum);
    }

    pub(super) fn done(self) -> RowSpan {
        RowSpan {
            from: self.from,
            ends: self.ends.into(),
            sums: self.sums,
        }
    }
}

/// The length of the common prefix.
pub(super) fn common(a: &[u8], b: &[u8]) -> usize {
    a.iter().zip(b).take_while(|(a, b)| a == b).count()
}

/// Decodes the ranges of a span, each with its shortened digest. Stops at the first invalid one.
pub(super) fn ranges(span: &RowSpan) -> impl Iterator<Item = (Range, u32)> {
    let mut from = Some(span.from.clone());
    let mut ends = &span.ends[..];
    span.sums.iter().map_while(move |sum| {
        let begin = from.take()?;
        let [shared, len, rest @ ..] = ends else {
            return None;
        };
        let (shared, len) = (usize::from(*shared), usize::from(*len));
        if shared > begin.len() || len > rest.len() || shared + len > END_MAX {
            return None;
        }
        let to = Bytes::from([&begin[..shared], &rest[..len]].concat());
        ends = &rest[len..];
        let range = Range { from: begin, to };
        // No range can follow one without an upper bound.
        from = (!range.to.is_empty()).then(|| range.to.clone());
        range.is_valid().then_some((range, *sum))
    })
}

/// Decodes the ranges of several spans, as [`ranges`] does. Stops at the first range that starts
/// before the end of the previous one.
pub(super) fn ascending_ranges(spans: &[RowSpan]) -> impl Iterator<Item = (Range, u32)> {
    let mut last: Option<Bytes> = Some(Bytes::new());
    spans
        .iter()
        .flat_map(ranges)
        .map_while(move |(range, sum)| {
            let behind = last.take().is_some_and(|last| range.from >= last);
            last = (!range.to.is_empty()).then(|| range.to.clone());
            behind.then_some((range, sum))
        })
}
