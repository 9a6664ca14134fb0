//! Decides whether a person may delete their account. A cookie is not enough: it may have been left in
//! a browser.

use std::net::IpAddr;

use folkmoot_actions::erasure::check_not_last_owner;

use crate::refusal::Refusal;
use crate::sessions::SignedInUser;
use crate::state::SignIn;

impl SignIn {
    /// Checks that a person may delete their account. Requires the password, or a recent sign-in if
    /// the person has no password or may no longer use it.
    ///
    /// # Errors
    /// [`Refusal::LastOwner`], [`Refusal::SignInAgain`], or as [`SignIn::prove_by_password`].
    pub async fn check_may_delete(
        &self,
        signed_in: &SignedInUser,
        password: &str,
        client: Option<IpAddr>,
    ) -> Result<(), Refusal> {
        let user = signed_in.user;
        check_not_last_owner(&*self.cluster_port, user).map_err(|_| Refusal::LastOwner)?;
        if signed_in.has_password && self.check_admits_password(user).is_ok() {
            self.verify_password_of(user, password, client).await?;
            return Ok(());
        }
        self.check_recent_sign_in(signed_in)
    }
}
