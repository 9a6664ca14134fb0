//! Errors in the configuration.

/// Why the configuration is invalid.
#[derive(Debug, thiserror::Error)]
pub enum ConfigError {
    /// There is no such key.
    #[error("{origin}: unknown key `{key}`{}", .nearest.map(|n| format!("; did you mean `{n}`?")).unwrap_or_default())]
    Unknown {
        origin: String,
        key: String,
        nearest: Option<&'static str>,
    },
    /// The value is invalid.
    #[error("{origin}: `{key}` is {value:?}, but must be {expected}")]
    Value {
        origin: String,
        key: &'static str,
        value: String,
        expected: String,
    },
    /// The key works only together with another one.
    #[error("{origin}: `{key}` has no effect without `{other}`: set both or none")]
    Alone {
        origin: String,
        key: &'static str,
        other: &'static str,
    },
    /// The key is specific to one node, so the cluster cannot share it.
    #[error("`{key}` cannot be shared: set it on each node")]
    NotShared { key: &'static str },
    /// The value of an environment variable is not text.
    #[error("{origin}: the value is not valid UTF-8")]
    Encoding { origin: String },
    /// A file cannot be read.
    #[error("{path}: {reason}")]
    File { path: String, reason: String },
}
