//! Accounts of people who sign in at Folkmoot itself.
//!
//! The directory maps a sign-in name to a user. Two rows in the user's self group hold the rest:
//! the credentials and the sessions. A browser keeps the secret of its session in a cookie, and
//! fetches tokens with it. The HTTP routes are in the node, not in this crate.

mod accounts;
mod deletion;
mod device;
mod first_team;
pub mod former_owners;
mod guesses;
mod imports;
mod invitations;
mod links;
mod names;
pub mod oidc;
pub mod old_token_devices;
mod passkey_sign_in;
mod passkeys;
mod password_policy;
mod passwords;
pub mod pending_logins;
mod provider_accounts;
mod provider_identities;
mod provider_newcomers;
mod provider_picture;
mod provider_recheck;
mod provider_sign_in;
mod providers;
mod refusal;
mod revocations;
mod seals;
mod secret;
mod sessions;
mod state;
mod tally;
mod token_revocation;
mod unsent_key;
mod url;

pub use accounts::{NewAccount, Proof};
pub use device::{CONSOLE_DEVICE, device_name};
pub use invitations::{Entered, Invitation};
pub use links::Link;
pub use names::sign_in_name;
pub use passkeys::PasskeyError;
pub use provider_identities::identity_at;
pub use provider_newcomers::Joined;
pub use provider_recheck::{Recheck, Round, round_ms};
pub use provider_sign_in::{Arrival, Departure, Vouched};
pub use providers::Providers;
pub use refusal::Refusal;
pub use revocations::replicas::{ReplicatedRevocations, hand_over as hand_over_revocations};
pub use revocations::stored::StoredRevocations;
pub use revocations::{Kept, Revocation, RevocationQueue};
pub use sessions::{SignedInUser, Token};
pub use state::{SignIn, SignInOptions};
pub use tally::Tally;
pub use url::{InvalidUrl, PublicUrl};
