//! The limits of streamed messages and of push templates.

use std::time::Duration;

use folkmoot_wire::limits::push_templates::SETTING_BYTES_MAX;
use folkmoot_wire::limits::streamed::StreamLimits;

use super::{Config, ConfigError};

impl Config {
    /// The limits of the messages that are streamed through this node.
    ///
    /// # Errors
    /// When a limit is not a number above 0.
    pub fn stream_limits(&self) -> Result<StreamLimits, ConfigError> {
        Ok(StreamLimits {
            of_user: self.above_zero("user_streams")? as usize,
            of_edge: self.above_zero("node_streams")? as usize,
            request_bytes: self.kibibytes("stream_text_kib")?,
            request_pause: Duration::from_secs(self.above_zero("stream_pause_seconds")?.into()),
        })
    }

    /// The maximum size of the push templates of all languages, in bytes.
    ///
    /// # Errors
    /// When the limit is 0, or more than one command can hold.
    pub fn push_templates_bytes(&self) -> Result<usize, ConfigError> {
        let name = "push_templates_kib";
        match self.kibibytes(name)? {
            bytes @ ..=SETTING_BYTES_MAX => Ok(bytes),
            _ => Err(self.invalid(name, "a whole number from 1 to 512")),
        }
    }

    /// Reads a size in KiB, and returns it in bytes.
    fn kibibytes(&self, name: &'static str) -> Result<usize, ConfigError> {
        Ok((self.above_zero(name)? as usize).saturating_mul(1024))
    }
}
