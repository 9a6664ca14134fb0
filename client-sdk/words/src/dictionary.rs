//! Finds the boundaries of Chinese and Japanese words, which only a dictionary shows.

use std::ops::Range;

use icu_provider::prelude::*;
use icu_segmenter::WordSegmenter;
use icu_segmenter::options::WordBreakOptions;
use icu_segmenter::provider::{
    Baked, SegmenterBreakGraphemeClusterV1, SegmenterBreakWordOverrideV1, SegmenterBreakWordV1,
    SegmenterDictionaryAutoV2, SegmenterDictionaryExtendedV2,
};

/// Number of bytes before and after a part of a run that are segmented with it: 16 common
/// characters. So a long run costs no more than a short one.
const CONTEXT_BYTES: usize = 48;

thread_local! {
    // Threads cannot share a segmenter. It only points to the data in the program.
    static SEGMENTER: WordSegmenter =
        WordSegmenter::try_new_dictionary_unstable(&ChineseAndJapanese, WordBreakOptions::default())
            // This cannot fail, because the data is part of the program.
            .expect("the data of the segmenter");
}

/// Whether a part of a run begins and ends at boundaries of words: 年假 does not in 今年假期.
pub(crate) fn is_whole_words(run: &str, part: Range<usize>) -> bool {
    let start = run.floor_char_boundary(part.start.saturating_sub(CONTEXT_BYTES));
    let end = run.ceil_char_boundary(part.end + CONTEXT_BYTES);
    SEGMENTER.with(|segmenter| {
        let mut boundaries = segmenter.as_borrowed().segment_str(&run[start..end]);
        boundaries.any(|at| start + at == part.start) && boundaries.any(|at| start + at == part.end)
    })
}

/// The library's data without its dictionaries for Thai, Lao, Khmer and Burmese, which the linker
/// can then leave out.
struct ChineseAndJapanese;

/// The kinds of data that [`ChineseAndJapanese`] has.
trait Needed: DataMarker {}
impl Needed for SegmenterBreakGraphemeClusterV1 {}
impl Needed for SegmenterBreakWordOverrideV1 {}
impl Needed for SegmenterBreakWordV1 {}
impl Needed for SegmenterDictionaryAutoV2 {}

impl<M: Needed> DataProvider<M> for ChineseAndJapanese
where
    Baked: DataProvider<M>,
{
    fn load(&self, request: DataRequest<'_>) -> Result<DataResponse<M>, DataError> {
        Baked.load(request)
    }
}

impl DataProvider<SegmenterDictionaryExtendedV2> for ChineseAndJapanese {
    fn load(
        &self,
        _: DataRequest<'_>,
    ) -> Result<DataResponse<SegmenterDictionaryExtendedV2>, DataError> {
        Err(DataErrorKind::IdentifierNotFound.into_error())
    }
}
