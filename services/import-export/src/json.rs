//! Reads JSON files of any size one record at a time, and writes lines of JSON.

use std::cell::Cell;
use std::fmt;
use std::io::{self, BufRead, BufReader, Read, Write};

use anyhow::{Context, bail};
use folkmoot_api::WholePairs;
use folkmoot_wire::limits::packs::{PACK_RECORDS, RECORD_BYTES};
use serde::de::{self, DeserializeOwned, DeserializeSeed, MapAccess, SeqAccess, Visitor};
use serde::{Deserializer, Serialize};
use serde_json::{Map, Value};

const BYTE_ORDER_MARK: &[u8] = b"\xef\xbb\xbf";
/// Maximum number of top-level fields that [`each_item`] keeps.
const FIELDS: usize = 32;

fn too_large() -> String {
    format!("a record has more than {} MiB", RECORD_BYTES >> 20)
}

/// Skips a UTF-8 byte order mark. Fails if the file begins with that of UTF-16.
fn without_mark(file: &mut dyn Read) -> anyhow::Result<BufReader<WholePairs<'_>>> {
    let mut file = BufReader::new(WholePairs::new(file));
    let start = file.fill_buf()?;
    if start.starts_with(b"\xff\xfe") || start.starts_with(b"\xfe\xff") {
        bail!("the file is in UTF-16: save it as UTF-8");
    }
    if start.starts_with(BYTE_ORDER_MARK) {
        file.consume(BYTE_ORDER_MARK.len());
    }
    Ok(file)
}

/// Reads a file with one small value.
pub(crate) fn document<T: DeserializeOwned>(file: &mut dyn Read) -> anyhow::Result<T> {
    let file = without_mark(file)?.take(RECORD_BYTES as u64);
    Ok(serde_json::from_reader(file)?)
}

/// Reads a file with one record in each line.
pub(crate) fn each_line<T: DeserializeOwned>(
    file: &mut dyn Read,
    mut each: impl FnMut(T) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    each_numbered_line(file, |_, record| each(record))
}

/// Like [`each_line`], but also passes the number of each line, from 1 on.
pub(crate) fn each_numbered_line<T: DeserializeOwned>(
    file: &mut dyn Read,
    mut each: impl FnMut(u64, T) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    let (mut file, mut line) = (without_mark(file)?, Vec::new());
    for number in 1_u64.. {
        line.clear();
        let length = (&mut file)
            .take(RECORD_BYTES as u64 + 1)
            .read_until(b'\n', &mut line)?;
        if length == 0 {
            break;
        }
        if length > RECORD_BYTES {
            bail!("line {number}: {}", too_large());
        }
        if !line.trim_ascii().is_empty() {
            let record = serde_json::from_slice(&line);
            let record = record.with_context(|| format!("line {number} is cut off or invalid"))?;
            each(number, record)?;
        }
    }
    Ok(())
}

/// Returns all records of a file with one record in each line.
pub(crate) fn lines<T: DeserializeOwned>(file: &mut dyn Read) -> anyhow::Result<Vec<T>> {
    let mut records = Vec::new();
    each_line(file, |record| {
        if records.len() >= PACK_RECORDS {
            bail!("the file has more than {PACK_RECORDS} records");
        }
        records.push(record);
        Ok(())
    })?;
    Ok(records)
}

pub(crate) fn write_line(file: &mut dyn Write, record: &impl Serialize) -> anyhow::Result<()> {
    let mut line = serde_json::to_vec(record)?;
    line.push(b'\n');
    Ok(file.write_all(&line)?)
}

/// Calls `each` for each item of a JSON array, which is the whole file or the field `messages` of
/// an object. Returns the other fields of that object.
pub(crate) fn each_item(
    file: &mut dyn Read,
    mut each: impl FnMut(Value) -> anyhow::Result<()>,
) -> anyhow::Result<Value> {
    let room = Cell::new(RECORD_BYTES);
    let file = Bounded {
        file: without_mark(file)?,
        room: &room,
    };
    let mut failure = None;
    let items = Items {
        room: &room,
        each: &mut each,
        failure: &mut failure,
    };
    let mut parser = serde_json::Deserializer::from_reader(file);
    let fields = items.deserialize(&mut parser);
    let fields = fields.and_then(|fields| parser.end().map(|()| fields));
    match failure {
        Some(failure) => Err(failure),
        None => fields.context("the file is cut off or invalid"),
    }
}

/// A reader that fails when the current record exceeds `room`, the bytes that it may still use.
struct Bounded<'a, R> {
    file: R,
    room: &'a Cell<usize>,
}

impl<R: Read> Read for Bounded<'_, R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.file.read(buffer)?;
        let room = self.room.get().checked_sub(count);
        self.room
            .set(room.ok_or_else(|| io::Error::other(too_large()))?);
        Ok(count)
    }
}

struct Items<'a> {
    room: &'a Cell<usize>,
    each: &'a mut dyn FnMut(Value) -> anyhow::Result<()>,
    /// Stores the error that `each` returned, because the parser's error type cannot carry it.
    failure: &'a mut Option<anyhow::Error>,
}

impl<'de> DeserializeSeed<'de> for Items<'_> {
    type Value = Value;

    fn deserialize<D: Deserializer<'de>>(self, parser: D) -> Result<Value, D::Error> {
        parser.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Items<'_> {
    type Value = Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a list of records")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Value, A::Error> {
        while let Some(item) = list.next_element()? {
            self.room.set(RECORD_BYTES);
            if let Err(failure) = (self.each)(item) {
                *self.failure = Some(failure);
                return Err(de::Error::custom("the reader has stopped"));
            }
        }
        Ok(Value::Null)
    }

    fn visit_map<A: MapAccess<'de>>(self, mut object: A) -> Result<Value, A::Error> {
        let mut fields = Map::new();
        while let Some(name) = object.next_key::<String>()? {
            let value = match name.as_str() {
                "messages" => object.next_value_seed(Items {
                    room: self.room,
                    each: &mut *self.each,
                    failure: &mut *self.failure,
                })?,
                _ => object.next_value()?,
            };
            if fields.len() < FIELDS {
                fields.insert(name, value);
            }
        }
        Ok(Value::Object(fields))
    }
}

/// The text in a field; empty if there is none.
pub(crate) fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// The items of an array; empty if the value is not an array.
pub(crate) fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// The first of these values that is a string and not blank, trimmed.
pub(crate) fn first_text<'a>(values: &[&'a Value]) -> &'a str {
    let mut texts = values.iter().map(|value| text(value).trim());
    texts.find(|text| !text.is_empty()).unwrap_or_default()
}
