//! The key with which a browser encrypts what it keeps after a session has ended: the keys of
//! encrypted conversations, and unsent messages. The account stores the key, so the next sign-in
//! gets it back, even after a restore.

use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::proto::change_sign_in::Change;
use folkmoot_wire::version;
use tokio::time::timeout;

use crate::sessions::SignedInUser;
use crate::state::{SignIn, Source};

/// How long a request for a token waits for the account's home to create the key.
const HOME_WAIT: Duration = Duration::from_secs(2);

impl SignIn {
    /// Returns the account's key for unsent messages, and creates it at the first call. Returns
    /// `None` if it cannot be created yet, because an upgrade is unfinished or the account's home
    /// does not respond.
    pub async fn unsent_key(&self, signed_in: &SignedInUser) -> Option<Bytes> {
        if !signed_in.unsent_key.is_empty() {
            return Some(signed_in.unsent_key.clone());
        }
        if self.cluster_port.placement().state().apply_version < version::APPLY_18 {
            return None;
        }
        let create = Box::pin(async {
            let key = Bytes::copy_from_slice(&self.random::<32>());
            let set = self.change(signed_in.user, Change::SetUnsentKey(key));
            set.await.ok()?;
            // Reads the key back, because another request may have stored one first.
            let account = self.account(signed_in.user, Source::Home).await.ok()?;
            Some(account.credentials.unsent_key)
        });
        let key = timeout(HOME_WAIT, create).await.ok()?;
        key.filter(|key| !key.is_empty())
    }
}
