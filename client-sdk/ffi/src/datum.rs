//! `Datum`, the form in which arguments and results cross the FFI boundary, and its conversions.

use std::any::Any;
use std::collections::BTreeMap;
use std::ops::Deref;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_client::{AppData, Group, GroupId, Link, UserId};
use folkmoot_wire::ObjectId;

use crate::failure::{Failure, Result, parse_id};
use crate::types::{Type, Typed};

/// A value. A record is the list of its fields, and a map a list of pairs.
#[derive(Clone, PartialEq, uniffi::Enum)]
pub enum Datum {
    Absent,
    Flag { value: bool },
    Whole { value: u64 },
    Real { value: f64 },
    Text { value: String },
    Binary { value: Vec<u8> },
    Items { value: Vec<Datum> },
    Kept { value: Arc<Original> },
}

/// The Rust value behind a record, which stays alive while the application holds that record.
#[derive(uniffi::Object)]
pub struct Original(Arc<dyn Any + Send + Sync>);

/// Records are equal if their fields are.
impl PartialEq for Original {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

/// The type of an argument.
pub(crate) trait Input: Typed + Sized {
    fn from_datum(datum: Datum) -> Result<Self>;
}

/// The type of a result, or of a field of one.
pub(crate) trait Output: Typed {
    fn to_datum(&self, reader: Option<UserId>) -> Datum;
}

/// A number of things. Swift has it as `Int`, and a `u64` as `UInt64`.
pub(crate) struct Count(pub(crate) u64);

/// Milliseconds since 1970.
#[derive(Clone, Copy)]
pub(crate) struct Time(pub(crate) u64);

impl Time {
    /// The end of the year 9999. Other users choose some times, and Python knows no later one.
    const LATEST: u64 = 253_402_214_400_000;

    pub(crate) fn unless_zero(millis: u64) -> Option<Self> {
        (millis > 0).then_some(Self(millis))
    }

    /// Converts a time to the protocol's milliseconds, in which 0 means "none".
    pub(crate) fn or_zero(time: Option<Self>) -> u64 {
        time.map_or(0, |time| time.0.max(1))
    }
}

/// The text of a JSON object, as the application has written it.
pub(crate) struct Json(pub(crate) String);

fn wrong_type() -> Failure {
    Failure::invalid("the value has another type")
}

fn parse_json(text: String) -> Result<Json> {
    match serde_json::from_str::<AppData>(&text) {
        Err(error) if !text.is_empty() => {
            Err(Failure::invalid(format!("must be a JSON object: {error}")))
        }
        _ => Ok(Json(text)),
    }
}

fn small_number(number: u64) -> Result<u32> {
    let out_of_range = |_| Failure::invalid(format!("must be 0 to {}", u32::MAX));
    number.try_into().map_err(out_of_range)
}

/// Each line: the type, its name for the generator, its variant, and how it is read and written.
macro_rules! plain_types {
    ($it:ident; $($type:ty: $name:literal, $variant:ident $(, in $read:expr)? $(, out $write:expr)?;)*) => {$(
        impl Typed for $type {
            const TYPE: Type = Type::Plain($name);
        }
        $(impl Input for $type {
            fn from_datum(datum: Datum) -> Result<Self> {
                match datum {
                    Datum::$variant { value: $it } => $read,
                    _ => Err(wrong_type()),
                }
            }
        })?
        $(impl Output for $type {
            fn to_datum(&self, _: Option<UserId>) -> Datum {
                let $it = self;
                Datum::$variant { value: $write }
            }
        })?
    )*};
}

plain_types! { it;
    bool: "flag", Flag, in Ok(it), out *it;
    u32: "int", Whole, in small_number(it), out u64::from(*it);
    u64: "long", Whole, in Ok(it), out *it;
    Count: "count", Whole, out it.0;
    f64: "real", Real, in Ok(it);
    Time: "time", Whole, in Ok(Time(it)), out it.0.min(Time::LATEST);
    Duration: "duration", Whole, in Ok(Duration::from_millis(it)),
        out it.as_millis().try_into().unwrap_or(u64::MAX);
    String: "text", Text, in Ok(it), out it.clone();
    UserId: "text", Text, in parse_id(&it), out it.to_string();
    GroupId: "text", Text, in parse_id(&it), out it.to_string();
    ObjectId: "text", Text, in parse_id(&it), out it.to_string();
    Link: "text", Text, in it.parse().map_err(Failure::from), out it.to_string();
    PathBuf: "path", Text, in Ok(it.into());
    Json: "json", Text, in parse_json(it);
    AppData: "json", Text, out serde_json::Value::Object(it.clone()).to_string();
    Bytes: "bytes", Binary, in Ok(it.into()), out it.to_vec();
    Group: "group", Text, out it.id().to_string();
}

impl Typed for () {
    const TYPE: Type = Type::Plain("nothing");
}

impl Output for () {
    fn to_datum(&self, _: Option<UserId>) -> Datum {
        Datum::Absent
    }
}

impl<T: Typed> Typed for Option<T> {
    const TYPE: Type = Type::Of("optional", &T::TYPE);
}

impl<T: Input> Input for Option<T> {
    fn from_datum(datum: Datum) -> Result<Self> {
        match datum {
            Datum::Absent => Ok(None),
            datum => T::from_datum(datum).map(Some),
        }
    }
}

impl<T: Output> Output for Option<T> {
    fn to_datum(&self, reader: Option<UserId>) -> Datum {
        (self.as_ref()).map_or(Datum::Absent, |value| value.to_datum(reader))
    }
}

impl<T: Typed> Typed for Vec<T> {
    const TYPE: Type = Type::Of("list", &T::TYPE);
}

impl<T: Input> Input for Vec<T> {
    fn from_datum(datum: Datum) -> Result<Self> {
        match datum {
            Datum::Items { value } => value.into_iter().map(T::from_datum).collect(),
            _ => Err(wrong_type()),
        }
    }
}

impl<T: Output> Output for Vec<T> {
    fn to_datum(&self, reader: Option<UserId>) -> Datum {
        let value = self.iter().map(|item| item.to_datum(reader)).collect();
        Datum::Items { value }
    }
}

impl<Key, T: Typed> Typed for BTreeMap<Key, T> {
    const TYPE: Type = Type::Of("map", &T::TYPE);
}

impl<Key: ToString, T: Output> Output for BTreeMap<Key, T> {
    fn to_datum(&self, reader: Option<UserId>) -> Datum {
        let pairs = self.iter().map(|(key, item)| Datum::Items {
            value: vec![key.to_string().to_datum(reader), item.to_datum(reader)],
        });
        let value = pairs.collect();
        Datum::Items { value }
    }
}

/// A record that the application can pass back, or that has calls. Its [`Original`] follows its
/// last field.
pub(crate) struct Kept<T>(Arc<T>);

impl<T> Kept<T> {
    pub(crate) fn new(value: T) -> Self {
        Self(Arc::new(value))
    }

    pub(crate) fn each(values: Vec<T>) -> Vec<Self> {
        values.into_iter().map(Self::new).collect()
    }
}

impl<T> Deref for Kept<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0
    }
}

impl<T: Typed> Typed for Kept<T> {
    const TYPE: Type = Type::Of("kept", &T::TYPE);
}

impl<T: Typed + Any + Send + Sync> Input for Kept<T> {
    fn from_datum(datum: Datum) -> Result<Self> {
        let Datum::Kept { value } = datum else {
            return Err(Failure::invalid(
                "must come from the call that makes it, such as `upload`",
            ));
        };
        let original = value.0.clone().downcast();
        original.map(Self).map_err(|_| wrong_type())
    }
}

impl<T: Output + Any + Send + Sync> Output for Kept<T> {
    fn to_datum(&self, reader: Option<UserId>) -> Datum {
        let mut record = self.0.to_datum(reader);
        if let Datum::Items { value: fields } = &mut record {
            let value = Arc::new(Original(self.0.clone()));
            fields.push(Datum::Kept { value });
        }
        record
    }
}
