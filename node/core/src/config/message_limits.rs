//! The limits of streamed messages, push templates, batches and lists of conversations.

use std::time::Duration;

use folkmoot_api::BatchLimits;
use folkmoot_wire::limits::migration::MESSAGES;
use folkmoot_wire::limits::push_templates::SETTING_BYTES_MAX;
use folkmoot_wire::limits::streamed::StreamLimits;

use super::{Config, ConfigError};

/// The highest value of `api_batch_users`. The users of a batch are stored at the same time.
const BATCH_USERS_MAX: usize = 1_000;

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

    /// The maximum sizes of the batches in a request of the HTTP API.
    ///
    /// # Errors
    /// When a limit is 0, or above its maximum. The messages of a batch must fit into one command.
    pub fn batch_limits(&self) -> Result<BatchLimits, ConfigError> {
        let users = self.above_zero("api_batch_users")? as usize;
        if users > BATCH_USERS_MAX {
            return Err(self.invalid("api_batch_users", "a whole number from 1 to 1000"));
        }
        let messages = self.above_zero("api_batch_messages")? as usize;
        if messages > MESSAGES {
            return Err(self.invalid("api_batch_messages", "a whole number from 1 to 500"));
        }
        Ok(BatchLimits { users, messages })
    }

    /// The maximum number of a user's conversations that are sorted or added up.
    ///
    /// # Errors
    /// When it is not a number above 0.
    pub fn listed_conversations(&self) -> Result<usize, ConfigError> {
        Ok(self.above_zero("listed_conversations")? as usize)
    }

    /// Reads a size in KiB, and returns it in bytes.
    fn kibibytes(&self, name: &'static str) -> Result<usize, ConfigError> {
        Ok((self.above_zero(name)? as usize).saturating_mul(1024))
    }
}
