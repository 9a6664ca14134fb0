//! Compresses large answers as long as the edge has the CPU time for it.

use bytes::Bytes;
use folkmoot_actions::memo::Memo;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::{deflate, limits};
use parking_lot::Mutex;
use tokio::time::Instant;

use super::token_bucket::TokenBucket;

/// Compresses the answers of all sessions.
pub(crate) struct CompressionBudget {
    /// The bytes that the edge may still compress.
    bytes: Mutex<TokenBucket>,
    /// Caches compressed answers, because the viewers of a group get the same pages.
    compressed: Memo,
}

impl Default for CompressionBudget {
    fn default() -> Self {
        let bytes = limits::DEFLATE_BYTES_PER_SECOND;
        Self {
            bytes: Mutex::new(TokenBucket::new((bytes, bytes), Instant::now())),
            compressed: Memo::new(limits::room::DEFLATED_CACHE_BYTES),
        }
    }
}

impl CompressionBudget {
    /// Compresses the answer to request `id`, unless it is small or the budget is used up.
    pub(crate) fn deflate(&self, id: u64, frame: Bytes) -> Bytes {
        if frame.len() <= limits::DEFLATE_ABOVE {
            return frame;
        }
        let bytes = u32::try_from(frame.len()).unwrap_or(u32::MAX);
        deflate::deflate(id, frame, |body| {
            self.compressed.get(body, &|| {
                self.bytes.lock().take(bytes, Instant::now()).ok()?;
                Some(deflate::blocks(body))
            })
        })
    }
}

/// Whether the edge may compress this answer. Answers with keys or invitations stay plain: the
/// compressed size would tell an attacker whether their own text resembles a secret beside it.
pub(crate) fn is_compressible(body: &Body) -> bool {
    matches!(
        body,
        Body::Activated(_)
            | Body::Groups(_)
            | Body::Messages(_)
            | Body::Members(_)
            | Body::People(_)
            | Body::Responses(_)
            | Body::Unread(_)
    )
}

#[cfg(test)]
mod tests;
