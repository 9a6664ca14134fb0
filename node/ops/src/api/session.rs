//! The sign-in to the console, and the login of laptops.

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use utoipa::ToSchema;

use super::audit::AccessWay;
use super::rights::{Right, Role};

/// How to sign in to the console.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct SignInMethods {
    pub needs_passkey: bool,
    /// Whether a link from `folkmoot console` opens the console.
    pub development: bool,
    /// The id of the person who is signed in to the app.
    #[schema(required)]
    pub user: Option<String>,
}

/// The credentials for a sign-in: one of `password`, `passkey`, `provider` and `key`.
#[derive(Clone, Serialize, Deserialize, ToSchema)]
pub struct SignInProof {
    /// The sign-in name for `password`. Default: the person who is signed in to the app.
    #[serde(default)]
    pub name: String,
    pub password: Option<String>,
    /// A WebAuthn credential.
    pub passkey: Option<Value>,
    /// With `passkey`: the link that authorises this passkey for the console.
    pub link: Option<String>,
    pub provider: Option<ProviderArrival>,
    /// The secret from the link that `folkmoot console` makes for a development cluster.
    pub key: Option<String>,
}

/// The data that the browser sends to complete a sign-in, after the provider has redirected it
/// back.
#[derive(Clone, Serialize, Deserialize, ToSchema)]
pub struct ProviderArrival {
    /// The value that the browser stored before it was redirected to the provider.
    pub pending: String,
    /// The value of `provider_answer` in the page's URL.
    pub answer: String,
    /// The invitation link for a group, if the page's URL contains one.
    pub link: Option<String>,
}

/// The caller and its rights.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct Session {
    #[schema(required)]
    pub user: Option<String>,
    #[schema(required)]
    pub name: Option<String>,
    /// The name of the key.
    #[schema(required)]
    pub key: Option<String>,
    pub way: AccessWay,
    pub role: Role,
    pub rights: Vec<Right>,
    /// False while the caller's home region does not answer. During that time, the caller has fewer
    /// rights.
    pub checked: bool,
    /// When the session expires. 0: never.
    pub expires_ms: u64,
    /// The node that answers.
    pub node: u32,
    pub region: String,
}

/// A condition for ending the console session.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct SignOutQuery {
    /// The id of the person who has signed in to the chat app. The console session is ended only if
    /// it belongs to a different person.
    pub unless: Option<String>,
}

/// The empty answer to a sign-out.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct SignedOut {}

/// An additional passkey of the caller.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct FurtherPasskey {
    /// A WebAuthn credential.
    pub passkey: Map<String, Value>,
}

/// A passkey that is authorised for signing in to the console.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct AllowedPasskey {
    pub label: String,
}

/// A link that opens the console of a development cluster.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ConsoleLink {
    pub link: String,
}

/// A laptop's request for an API key, sent by `folkmoot login`.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct NewLogin {
    /// The hash, in hex, of a secret that the laptop has generated. Once confirmed, the secret is
    /// the laptop's API key.
    pub hash: String,
    #[serde(default)]
    pub device: String,
}

/// The code that a person confirms in the console to give a laptop an API key.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct LoginCode {
    pub code: String,
    pub confirmed: bool,
    /// The origin (scheme, host and port) of the console's URL. Null if it is unknown.
    #[schema(required)]
    pub console: Option<String>,
}

/// A laptop that waits for a key, with the role and the expiry that the key would have.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct LoginRequest {
    pub code: String,
    pub device: String,
    pub address: String,
    pub asked_ms: u64,
    pub role: Role,
    pub expires_ms: u64,
}

/// The API key that a laptop has received through `folkmoot login`.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct LaptopKey {
    pub name: String,
    pub role: Role,
    pub expires_ms: u64,
}
