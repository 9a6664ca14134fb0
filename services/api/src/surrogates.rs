//! Replaces unpaired UTF-16 surrogates in JSON. JSON allows them, and programs leave one when they
//! truncate a text within an emoji. A Rust string cannot contain one, so the parser would refuse
//! the whole request or file.

use std::io::{self, Read};

/// Bytes that are read at once.
const CHUNK: usize = 16 * 1024;
/// Length of an escape such as `\ud83d`.
const ESCAPE: usize = 6;

/// Returns the JSON with each unpaired surrogate replaced by U+FFFD.
pub(crate) fn replace_lone_surrogates(mut json: &[u8]) -> Vec<u8> {
    let mut whole = Vec::with_capacity(json.len());
    // Reading from memory cannot fail.
    let _ = WholePairs::new(&mut json).read_to_end(&mut whole);
    whole
}

/// A reader of JSON that replaces each unpaired surrogate with U+FFFD.
pub struct WholePairs<'a> {
    file: &'a mut dyn Read,
    buffer: Vec<u8>,
    /// The part of the buffer that has been checked, but not yet returned to the caller.
    ready: std::ops::Range<usize>,
}

impl<'a> WholePairs<'a> {
    /// Reads the JSON in `file`.
    pub fn new(file: &'a mut dyn Read) -> Self {
        Self {
            file,
            buffer: Vec::new(),
            ready: 0..0,
        }
    }

    fn fill(&mut self) -> io::Result<()> {
        self.buffer.drain(..self.ready.end);
        self.ready = 0..0;
        let count = Read::take(&mut *self.file, CHUNK as u64).read_to_end(&mut self.buffer)?;
        // A pair can continue in the next chunk.
        let end = self.buffer.len() - if count == CHUNK { 2 * ESCAPE } else { 0 };
        let mut at = 0;
        while let Some(skipped) =
            (self.buffer.get(at..end)).and_then(|rest| rest.iter().position(|byte| *byte == b'\\'))
        {
            at += skipped;
            at += match (self.unit(at), self.unit(at + ESCAPE)) {
                (Some(0xd800..=0xdbff), Some(0xdc00..=0xdfff)) => 2 * ESCAPE,
                (Some(0xd800..=0xdfff), _) => {
                    self.buffer[at..at + ESCAPE].copy_from_slice(br"\ufffd");
                    ESCAPE
                }
                _ => 2,
            };
        }
        self.ready = 0..at.clamp(end, self.buffer.len());
        Ok(())
    }

    /// The code unit of the escape at this position.
    fn unit(&self, at: usize) -> Option<u16> {
        let digits = self.buffer.get(at..at + ESCAPE)?.strip_prefix(br"\u")?;
        u16::from_str_radix(str::from_utf8(digits).ok()?, 16).ok()
    }
}

impl Read for WholePairs<'_> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        if self.ready.is_empty() {
            self.fill()?;
        }
        let count = (&self.buffer[self.ready.clone()]).read(out)?;
        self.ready.start += count;
        Ok(count)
    }
}

#[cfg(test)]
mod tests;
