//! The application's own data, as JSON and as the text in which it travels.

/// A JSON object that belongs to the application.
pub type AppData = serde_json::Map<String, serde_json::Value>;

/// Parses an application's data. Returns `None` if it is empty, or if a node of an older version
/// has passed on text that is not a JSON object.
pub(crate) fn parse(data: &str) -> Option<AppData> {
    match data.is_empty() {
        true => None,
        false => serde_json::from_str(data).ok(),
    }
}

/// Serializes an application's data as JSON text; `None` becomes the empty string.
pub(crate) fn to_text(data: Option<AppData>) -> String {
    data.map_or_else(String::new, |data| {
        serde_json::Value::Object(data).to_string()
    })
}
