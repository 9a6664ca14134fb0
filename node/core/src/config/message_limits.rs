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
            request_bytes: (self.above_zero("stream_text_kib")? as usize).saturating_mul(1024),
            request_pause: Duration::from_secs(self.above_zero("stream_pause_seconds")?.into()),
        })
    }

    /// The maximum size of the push templates of all languages, in bytes.
    ///
    /// # Errors
    /// When the limit is 0, or more than one command can hold.
    pub fn push_templates_bytes(&self) -> Result<usize, ConfigError> {
        Ok(self.in_range("push_templates_kib", 1, SETTING_BYTES_MAX / 1024)? * 1024)
    }

    /// The maximum sizes of the batches in a request of the HTTP API.
    ///
    /// # Errors
    /// When a limit is 0, or above its maximum. The messages of a batch must fit into one command.
    pub fn batch_limits(&self) -> Result<BatchLimits, ConfigError> {
        Ok(BatchLimits {
            users: self.in_range("api_batch_users", 1, BATCH_USERS_MAX)?,
            messages: self.in_range("api_batch_messages", 1, MESSAGES)?,
        })
    }

    /// The maximum number of a user's conversations that are sorted or added up.
    ///
    /// # Errors
    /// When it is not a number above 0.
    pub fn listed_conversations(&self) -> Result<usize, ConfigError> {
        Ok(self.above_zero("listed_conversations")? as usize)
    }
}
