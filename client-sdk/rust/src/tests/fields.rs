//! Reads the objects of the vectors, among them messages of the schema.

use folkmoot_wire::proto::{Error, HiddenRange, Poll};
use serde::de::DeserializeOwned;
use serde_json::{Map, Value, json};

/// An object of the vectors. Reading a field takes it out, and the case fails
/// if any field remains.
pub(super) struct Fields(Map<String, Value>);

impl Drop for Fields {
    fn drop(&mut self) {
        if !std::thread::panicking() {
            assert!(self.0.is_empty(), "the runner does not know {:?}", self.0);
        }
    }
}

impl Fields {
    pub(super) fn new(object: Map<String, Value>) -> Self {
        Self(object)
    }

    pub(super) fn take(&mut self, name: &str) -> Option<Value> {
        self.0.remove(name)
    }

    pub(super) fn optional<T: DeserializeOwned>(&mut self, name: &str) -> Option<T> {
        let value = self.take(name)?;
        Some(serde_json::from_value(value).expect(name))
    }

    /// A field that is 0, false or empty if it is left out.
    pub(super) fn get<T: DeserializeOwned + Default>(&mut self, name: &str) -> T {
        self.optional(name).unwrap_or_default()
    }

    pub(super) fn text(&mut self, name: &str) -> String {
        self.get(name)
    }

    pub(super) fn object(&mut self, name: &str) -> Option<Self> {
        self.optional(name).map(Self)
    }

    pub(super) fn objects(&mut self, name: &str) -> Vec<Self> {
        let objects: Vec<_> = self.get(name);
        objects.into_iter().map(Self).collect()
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.0.contains_key(name)
    }

    /// All fields that remain.
    pub(super) fn rest(mut self) -> Value {
        Value::Object(std::mem::take(&mut self.0))
    }

    pub(super) fn poll(&mut self) -> Option<Poll> {
        self.object("poll").map(|mut poll| Poll {
            question: poll.get("question"),
            options: poll.get("options"),
            several: poll.get("several"),
            anonymous: poll.get("anonymous"),
            closes_at_ms: poll.get("closesAtMs"),
        })
    }

    pub(super) fn error(&mut self, name: &str) -> Option<Error> {
        self.object(name).map(|mut error| Error {
            code: error.get("code"),
            temporary: error.get("temporary"),
            retry_after_ms: error.get("retryAfterMs"),
            ..Error::default()
        })
    }

    pub(super) fn hidden_ranges(&mut self, name: &str) -> Vec<HiddenRange> {
        let range = |mut range: Self| HiddenRange {
            from: range.get("from"),
            more: range.get("more"),
            before: range.get("before"),
            counted: range.get("counted"),
        };
        self.objects(name).into_iter().map(range).collect()
    }
}

/// Leaves out the fields that are 0, false or empty, as the vectors do.
pub(super) fn without_empty(mut value: Value) -> Value {
    let empty = [Value::Null, json!(0), json!(false), json!(""), json!([])];
    if let Some(object) = value.as_object_mut() {
        object.retain(|_, field| !empty.contains(field));
    }
    value
}
