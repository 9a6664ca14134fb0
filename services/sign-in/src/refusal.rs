//! The reasons for which a sign-in or a change of an account is refused.

use folkmoot_wire::{Code, Fault};

use crate::oidc::OidcError;
use crate::passkeys::PasskeyError;

/// Why a request is refused. Pages show all cases but [`Refusal::Fault`] in their own words.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Refusal {
    /// The password is wrong or the name is unknown. Both look alike, so that nobody learns which
    /// names exist.
    #[error("the name or the password is wrong")]
    WrongPassword,
    #[error("nobody is signed in, or the session has ended: sign in again")]
    SignedOut,
    /// A change of the password has ended the session. Programs see the name `signed_out`, as for
    /// [`Refusal::SignedOut`].
    #[error("the password has changed, so the session has ended: sign in again")]
    PasswordChanged,
    /// The account was deleted. Programs see the name `signed_out`. It carries the user, so that a
    /// browser can delete what it has stored for them.
    #[error("this account was deleted")]
    AccountDeleted(folkmoot_wire::UserId),
    #[error("this link is wrong, was used or has expired: ask for a new one")]
    LinkEnded,
    #[error(
        "this link is only for people who have an account: sign in, or ask for a link that creates one"
    )]
    LinkForAccounts,
    #[error("somebody has this name already: choose another one")]
    NameTaken,
    #[error("{0}")]
    BadName(String),
    #[error("{0}")]
    BadPassword(String),
    #[error("sign in again before you add a passkey or a provider, or delete your account")]
    SignInAgain,
    #[error("you are the last owner: make somebody else an owner first")]
    LastOwner,
    #[error(
        "only owners have passwords here: sign in at the provider. If you had an account with a \
         password, first ask an owner to attach the provider to it"
    )]
    PasswordsClosed,
    /// The person must sign in another way for this. The text says how.
    #[error("{0}")]
    OtherWay(&'static str),
    #[error(transparent)]
    Passkey(#[from] PasskeyError),
    #[error(transparent)]
    Provider(#[from] OidcError),
    #[error(transparent)]
    Fault(#[from] Fault),
}

impl Refusal {
    /// A stable name for programs.
    #[must_use]
    pub fn name(&self) -> &'static str {
        match self {
            Self::WrongPassword => "wrong_password",
            Self::SignedOut | Self::PasswordChanged | Self::AccountDeleted(_) => "signed_out",
            Self::LinkEnded => "link_ended",
            Self::LinkForAccounts => "link_for_accounts",
            Self::NameTaken => "name_taken",
            Self::BadName(_) => "bad_name",
            Self::BadPassword(_) => "bad_password",
            Self::SignInAgain => "sign_in_again",
            Self::LastOwner => "last_owner",
            Self::PasswordsClosed => "passwords_closed",
            Self::OtherWay(_) => "other_way",
            Self::Passkey(_) => "passkey_refused",
            Self::Provider(OidcError::Unavailable(_)) => "provider_unavailable",
            Self::Provider(_) => "provider_refused",
            Self::Fault(fault) => fault.code.name(),
        }
    }

    /// The nearest code of the protocol.
    #[must_use]
    pub fn code(&self) -> Code {
        match self {
            Self::WrongPassword
            | Self::Passkey(_)
            | Self::Provider(OidcError::Refused(_) | OidcError::Ended(_)) => Code::TokenSignature,
            Self::SignedOut | Self::PasswordChanged | Self::AccountDeleted(_) => Code::TokenMissing,
            Self::LinkEnded | Self::LinkForAccounts | Self::Provider(OidcError::Unknown) => {
                Code::NotFound
            }
            Self::NameTaken => Code::AlreadyExists,
            Self::BadName(_)
            | Self::BadPassword(_)
            | Self::LastOwner
            | Self::Provider(OidcError::Stale) => Code::Invalid,
            Self::SignInAgain
            | Self::PasswordsClosed
            | Self::OtherWay(_)
            | Self::Provider(OidcError::Outside(_) | OidcError::NotAllowed(_)) => Code::Forbidden,
            Self::Provider(OidcError::Unavailable(_)) => Code::Unavailable,
            Self::Fault(fault) => fault.code,
        }
    }

    /// Returns a function for `map_err` that turns a fault with this code into this refusal, and
    /// wraps any other fault.
    pub(crate) fn instead_of(self, code: Code) -> impl FnOnce(Fault) -> Self {
        move |fault| match fault.code == code {
            true => self,
            false => Self::Fault(fault),
        }
    }
}

impl From<Code> for Refusal {
    fn from(code: Code) -> Self {
        Self::Fault(code.into())
    }
}

impl From<Refusal> for Fault {
    fn from(refusal: Refusal) -> Self {
        match refusal {
            Refusal::Fault(fault) => fault,
            other => Self::new(other.code(), other.to_string()),
        }
    }
}
