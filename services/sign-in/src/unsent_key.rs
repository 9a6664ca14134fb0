//! The key with which a browser encrypts what its user has not sent, when a new password ends the
//! session. The account stores it, so the next sign-in brings it back, also after a restore.

use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::proto::change_sign_in::Change;
use folkmoot_wire::version;
use tokio::time::timeout;

use crate::sessions::Signed;
use crate::state::{SignIn, Source};

/// How long a token waits for the home of an account that has no key yet.
const HOME_WAIT: Duration = Duration::from_secs(2);

impl SignIn {
    /// The key of this account, which the first call creates. `None`: that has to wait for the end
    /// of an upgrade, or for the home of the account.
    pub async fn unsent_key(&self, signed: &Signed) -> Option<Bytes> {
        if !signed.unsent_key.is_empty() {
            return Some(signed.unsent_key.clone());
        }
        if self.cluster_port.placement().state().apply_version < version::APPLY_18 {
            return None;
        }
        let create = Box::pin(async {
            let key = Bytes::copy_from_slice(&self.random::<32>());
            let set = self.change(signed.user, Change::SetUnsentKey(key));
            set.await.ok()?;
            // Another request may have been first.
            let account = self.account(signed.user, Source::Home).await.ok()?;
            Some(account.credentials.unsent_key)
        });
        let key = timeout(HOME_WAIT, create).await.ok()?;
        key.filter(|key| !key.is_empty())
    }
}
