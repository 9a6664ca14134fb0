//! `Debug` implementations that keep the content of sensitive messages out of logs.

use std::fmt;

use crate::proto::{
    BotRecord, CallPacket, CallSeat, ChangeSignIn, CredentialsValue, Door, Hook, JoinCall, Place,
    Provider, ProviderGrant, PushTarget, ReturnGrant, TakeSeat,
};

/// Implements `Debug` so that it prints only the type's name, as in `Hook(hidden)`.
macro_rules! hide_content {
    ($($message:ident),+) => {$(
        impl fmt::Debug for $message {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(concat!(stringify!($message), "(hidden)"))
            }
        }
    )+};
}

hide_content!(Place, Door, PushTarget);
hide_content!(Hook, BotRecord);
hide_content!(CredentialsValue, ChangeSignIn, ProviderGrant, ReturnGrant);
hide_content!(CallPacket, CallSeat, JoinCall, TakeSeat);

impl fmt::Debug for Provider {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Provider({})", self.name)
    }
}
