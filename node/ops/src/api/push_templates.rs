//! Requests and answers about the templates for the texts of push notifications.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;
use utoipa::ToSchema;

/// The languages for which push templates are set.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct PushLanguages {
    /// Language tags, such as `de-AT`.
    pub languages: Vec<String>,
}

/// The push templates that are used for devices with one language.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct PushTemplates {
    pub language: String,
    /// The templates that are set for this language, by the name of their text.
    pub templates: BTreeMap<String, Value>,
    /// The templates for the notification texts that `templates` does not contain. They are built
    /// in, or come from a fallback language.
    pub inherited: BTreeMap<String, Value>,
}

/// Replaces all push templates of a language.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewPushTemplates {
    /// Maps the name of each notification text to its template. A template is a string, or an
    /// object with a string for each plural form.
    pub templates: BTreeMap<String, Value>,
}
