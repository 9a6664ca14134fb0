//! Converts the application's own data between a JSON object and the string that the protocol
//! carries.

/// A JSON object that belongs to the application.
pub(crate) type AppData = serde_json::Map<String, serde_json::Value>;

/// Parses the string form of the data. Returns `None` if it is empty or not a JSON object, which a
/// node of an older version may have let through.
pub(crate) fn parse(data: &str) -> Option<AppData> {
    match data.is_empty() {
        true => None,
        false => serde_json::from_str(data).ok(),
    }
}

/// Serializes the data to its string form. `None` becomes the empty string.
pub(crate) fn to_text(data: Option<AppData>) -> String {
    data.map_or_else(String::new, |data| {
        serde_json::Value::Object(data).to_string()
    })
}
