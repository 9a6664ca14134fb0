//! Notifications through the push channels of phone makers, for Android without Google's services.

mod answers;
mod keys;
mod notice;
mod quota;
mod requests;

use std::time::Duration;

use folkmoot_outgoing::reqwest::RequestBuilder;
use folkmoot_outgoing::{Caller, Reach};
use tokio::sync::Mutex;
use tokio::time::Instant;

use super::{DEADLINE, JsonReply, Sent, SettingsError, unanswered};
use crate::sealed::Payload;
use keys::Keys;
use notice::Notice;
use quota::Quota;

/// Minimum interval between two logins. Makers limit them, and a login that hangs must not be
/// repeated for each notification that has waited for it.
const LOGIN_PAUSE: Duration = Duration::from_secs(10);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Brand {
    Huawei,
    Honor,
    Xiaomi,
    Oppo,
    Vivo,
}

const BRANDS: [Brand; 5] = [
    Brand::Huawei,
    Brand::Honor,
    Brand::Xiaomi,
    Brand::Oppo,
    Brand::Vivo,
];
/// The names of the makers, in `push_makers` and in the targets of devices.
pub const MAKERS: [&str; 5] = ["huawei", "honor", "xiaomi", "oppo", "vivo"];

impl Brand {
    fn name(self) -> &'static str {
        MAKERS[self as usize]
    }
}

/// Whether `text` is a valid device token. It must not contain `,` or `;`, because Xiaomi and OPPO
/// would read it as a list of devices.
pub(super) fn is_token(text: &str) -> bool {
    let is_fine = |byte: u8| byte.is_ascii_graphic() && !b",;".contains(&byte);
    !text.is_empty() && text.bytes().all(is_fine)
}

/// The last attempt to log in.
struct Login {
    /// The access token, and when to replace it. `None`: the attempt has failed.
    access: Option<(String, Instant)>,
    next_attempt: Instant,
}

/// The client for the push service of one phone maker.
pub(super) struct Maker {
    brand: Brand,
    keys: Keys,
    caller: Caller,
    /// The lock lets one task at a time log in.
    login: Mutex<Login>,
    quota: Quota,
}

impl Maker {
    /// Creates a client for each maker in `text`, the JSON of the setting `push_makers`.
    pub fn all(text: &str) -> Result<Vec<Self>, SettingsError> {
        let caller = Caller::new(Reach::Anywhere, DEADLINE)?;
        let all = keys::read(text, &caller).map_err(SettingsError::Makers)?;
        let makers = all.into_iter().map(|(brand, keys)| Self {
            brand,
            keys,
            caller: caller.clone(),
            login: Mutex::new(Login {
                access: None,
                next_attempt: Instant::now(),
            }),
            quota: Quota::default(),
        });
        Ok(makers.collect())
    }

    pub fn name(&self) -> &'static str {
        self.brand.name()
    }

    /// Sends one notification to the device with the token `device`. `id` identifies the
    /// notification.
    pub async fn send(&self, device: &str, payload: &Payload, id: &str, now_ms: u64) -> Sent {
        // The token may be unchecked, if the device registered while `push_url` served this maker.
        if !is_token(device) {
            return Sent::Refused("the token of the device is not one of its maker".to_owned());
        }
        let Some(mut notice) = Notice::of(self.brand, payload) else {
            return Sent::Done;
        };
        if let Some(wait) = self.quota.wait(now_ms) {
            return Sent::Later(Some(wait));
        }
        let mut answer = self.submit(device, &notice, id, now_ms).await;
        if (answer.as_ref()).is_ok_and(|answer| answers::refuses_text(self.brand, answer)) {
            notice.replace_refused_texts();
            // Use a new id, because vivo refuses one that it has seen.
            answer = self
                .submit(device, &notice, &format!("{id}-2"), now_ms)
                .await;
        }
        match answer {
            Ok(answer) if answers::is_quota_used_up(self.brand, &answer) => {
                tracing::warn!(
                    service = self.name(),
                    "the quota of the day is used up: notifications wait until midnight in China. Ask the maker for a larger one"
                );
                self.quota.use_up(now_ms);
                Sent::Later(self.quota.wait(now_ms))
            }
            Ok(answer) => answers::outcome(self.brand, &answer),
            Err(sent) => sent,
        }
    }

    /// Sends a notification and returns the maker's response. If the maker refuses the access
    /// token, logs in again and retries once.
    async fn submit(
        &self,
        device: &str,
        notice: &Notice,
        id: &str,
        now_ms: u64,
    ) -> Result<JsonReply, Sent> {
        let mut refused: Option<String> = None;
        for _ in 0..2 {
            let Some(access) = self.access(refused.as_deref(), now_ms).await else {
                return Err(Sent::Later(None));
            };
            let request = self.send_request(&access, device, notice, (id, now_ms));
            let answer = self.call(request).await?;
            if !answers::refuses_login(self.brand, &answer) {
                return Ok(answer);
            }
            refused = Some(access);
        }
        tracing::warn!(
            service = self.name(),
            "a maker refuses its new access token: check `push_makers`. Trying again later"
        );
        Err(Sent::Later(None))
    }

    /// Returns an access token, and logs in if necessary. `refused` is a token that the maker has
    /// just rejected. `None` if none can be obtained now.
    async fn access(&self, refused: Option<&str>, now_ms: u64) -> Option<String> {
        let mut login = self.login.lock().await;
        if let Some((access, until)) = &login.access
            && Instant::now() < *until
            && refused != Some(access.as_str())
        {
            return Some(access.clone());
        }
        let Some(request) = self.login_request(now_ms) else {
            return Some(self.keys.text("app_secret").to_owned());
        };
        if Instant::now() < login.next_attempt {
            return None;
        }
        login.access = self.log_in(request).await;
        login.next_attempt = Instant::now() + LOGIN_PAUSE;
        login.access.as_ref().map(|(access, _)| access.clone())
    }

    async fn log_in(&self, request: RequestBuilder) -> Option<(String, Instant)> {
        let answer = self.call(request).await.ok()?;
        let Some((access, life)) = answers::access(self.brand, &answer) else {
            tracing::warn!(
                service = self.name(),
                status = %answer.status,
                code = answers::code(&answer),
                "a maker refuses the login: check `push_makers` and the clock. Trying again later"
            );
            return None;
        };
        Some((access, Instant::now() + life.max(LOGIN_PAUSE)))
    }

    async fn call(&self, request: RequestBuilder) -> Result<JsonReply, Sent> {
        match self.caller.send(request).await {
            Ok(answer) => Ok(JsonReply::read(answer).await),
            Err(error) => Err(unanswered(self.name(), &error)),
        }
    }
}

#[cfg(test)]
mod tests;
