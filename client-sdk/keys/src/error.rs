use std::fmt;

use mls_rs::error::{IntoAnyError, MlsError};

pub(crate) type Result<T, E = Error> = std::result::Result<T, E>;

macro_rules! errors {
    ($($name:ident, $code:literal, $text:literal;)*) => {
        /// Why a call failed. It contains no key and no text of a user.
        #[derive(Debug, Clone, PartialEq, Eq)]
        pub enum Error {
            $(#[doc = $text] $name,)*
            /// MLS refused an operation.
            Mls(String),
        }

        impl Error {
            /// A name for programs, which never changes.
            #[must_use]
            pub fn code(&self) -> &'static str {
                match self {
                    $(Self::$name => $code,)*
                    Self::Mls(_) => "mls",
                }
            }
        }

        impl fmt::Display for Error {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                match self {
                    $(Self::$name => f.write_str($text),)*
                    Self::Mls(reason) => write!(f, "MLS refused the operation: {reason}"),
                }
            }
        }
    };
}

errors! {
    Damaged, "damaged", "the keys stored on this device are damaged, or from a newer version";
    Invalid, "invalid", "the keys that the server sent are malformed or not properly signed";
    NoKeys, "no_keys", "this device has no keys: create them, link the device, or enter the recovery key";
    HasKeys, "has_keys", "this user already has keys";
    RefreshFirst, "refresh_first", "this user's keys have changed, and this device does not have the new ones yet: try again";
    MistypedRecoveryKey, "mistyped_recovery_key", "this is not a recovery key: check its 28 letters and digits";
    WrongRecoveryKey, "wrong_recovery_key", "this recovery key does not open the keys that the server has for this account: try a later one, or an earlier one if a change failed or the server was restored from a backup";
    UsedRecoveryKey, "used_recovery_key", "this recovery key was used before, and would open everything again: draw a new one";
    BadLink, "bad_link", "this link is incomplete or used up: let the new device show another one";
    OtherUser, "other_user", "the new device is signed in to another account";
    TooManyDevices, "too_many_devices", "10 devices have keys already: end one first";
    UnknownDevice, "unknown_device", "no such device has keys";
    NotReady, "not_ready", "the keys of this conversation must be brought up to date first";
    WrongKey, "wrong_key", "this was encrypted with another key, or altered";
    Forged, "forged", "the signature of this message is wrong";
    UnknownSigner, "unknown_signer", "this message is signed with a key that is not known as its sender's";
    OtherNumber, "other_number", "the safety number is another one now: compare it again";
    TooLong, "too_long", "this is too long to be encrypted";
}

impl std::error::Error for Error {}

impl IntoAnyError for Error {}

impl From<MlsError> for Error {
    fn from(error: MlsError) -> Self {
        Self::Mls(format!("{error:?}"))
    }
}
