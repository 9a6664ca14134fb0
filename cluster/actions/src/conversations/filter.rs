//! Selects conversations by fields of their data.

use folkmoot_wire::app_data::check_size;
use folkmoot_wire::proto::GroupFilter;
use folkmoot_wire::{Code, Fault, limits};
use serde_json::{Map, Value};

/// The fields that the data of a group must have.
#[derive(Debug, Default)]
pub struct DataFilter(Map<String, Value>);

impl DataFilter {
    /// Parses the `data` of a filter.
    ///
    /// # Errors
    /// `too_large`, or `invalid` if it is not a JSON object.
    pub fn of(filter: Option<&GroupFilter>) -> Result<Self, Fault> {
        let Some(filter) = filter.filter(|filter| !filter.data.is_empty()) else {
            return Ok(Self::default());
        };
        check_size("data", &filter.data, limits::ROW_DATA_MAX)?;
        let detail = r#"data: must be a JSON object, such as {"state":"open"}"#;
        let fields = serde_json::from_str(&filter.data);
        fields
            .map(Self)
            .map_err(|_| Fault::new(Code::Invalid, detail))
    }

    /// Whether `data` has each field with an equal value. A missing field counts as `null`.
    #[must_use]
    pub fn matches(&self, data: &str) -> bool {
        if self.0.is_empty() {
            return true;
        }
        let data: Value = serde_json::from_str(data).unwrap_or_default();
        self.0.iter().all(|(name, value)| data[name] == *value)
    }
}
