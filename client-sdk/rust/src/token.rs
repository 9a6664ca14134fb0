//! Provides the tokens for sessions.

use std::future::Future;
use std::sync::OnceLock;
use std::time::Duration;

use async_trait::async_trait;
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use tokio::time::timeout;

/// Timeout for the application's token function. A server that hangs must not block the client
/// forever.
const TOKEN_WAIT: Duration = Duration::from_mins(1);

/// Why the function of [`ClientBuilder::token_source`](crate::ClientBuilder::token_source) has no token.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TokenError {
    /// A temporary failure, such as a failed request or an HTTP status of 5xx. The client asks
    /// again later.
    #[error("{0}")]
    Unavailable(String),
    /// A final refusal, such as an HTTP status of 403. The client ends with `token_missing` and
    /// this reason, and keeps its outbox.
    #[error("{0}")]
    Refused(String),
}

impl From<String> for TokenError {
    fn from(reason: String) -> Self {
        Self::Unavailable(reason)
    }
}

/// Provides a token (a JWT) for each new session. The client calls it for every
/// connection attempt, so tokens can be short-lived.
#[async_trait]
pub trait TokenProvider: Send + Sync {
    /// Returns a token that is valid now.
    ///
    /// # Errors
    /// The reason why there is no token. The client tries again later.
    async fn token(&self) -> Result<String, String>;

    /// Whether a later call can return another token. If not, the client ends
    /// when the edges no longer accept the token.
    fn renews(&self) -> bool {
        true
    }
}

/// Always provides the same token.
#[derive(Clone)]
pub(crate) struct StaticToken(pub(crate) String);

#[async_trait]
impl TokenProvider for StaticToken {
    async fn token(&self) -> Result<String, String> {
        Ok(self.0.clone())
    }

    fn renews(&self) -> bool {
        false
    }
}

/// Provides tokens from a function.
pub(crate) struct TokenFn<F> {
    provide: F,
    /// The final refusal, after which the function is not called again.
    refusal: OnceLock<String>,
}

impl<F> TokenFn<F> {
    pub(crate) fn new(provide: F) -> Self {
        Self {
            provide,
            refusal: OnceLock::new(),
        }
    }
}

#[async_trait]
impl<F, R, E> TokenProvider for TokenFn<F>
where
    F: Fn() -> R + Send + Sync,
    R: Future<Output = Result<String, E>> + Send,
    E: Into<TokenError> + Send + 'static,
{
    async fn token(&self) -> Result<String, String> {
        if let Some(reason) = self.refusal.get() {
            return Err(reason.clone());
        }
        let Ok(result) = timeout(TOKEN_WAIT, (self.provide)()).await else {
            return Err(format!("it gave no token within {TOKEN_WAIT:?}"));
        };
        result.map_err(|error| match Into::<TokenError>::into(error) {
            TokenError::Unavailable(reason) => reason,
            TokenError::Refused(reason) => self.refusal.get_or_init(|| reason).clone(),
        })
    }

    fn renews(&self) -> bool {
        self.refusal.get().is_none()
    }
}

/// Returns the claims of a JWT. Does not verify the token: only edges do that.
pub(crate) fn claims_of(token: &str) -> Option<serde_json::Value> {
    let claims = URL_SAFE_NO_PAD.decode(token.split('.').nth(1)?).ok()?;
    serde_json::from_slice(&claims).ok()
}

/// Returns the claim `exp` of a JWT, in milliseconds since 1970.
pub(crate) fn expires_at_ms(token: &str) -> Option<u64> {
    Some((claims_of(token)?.get("exp")?.as_f64()? * 1_000.0) as u64)
}
