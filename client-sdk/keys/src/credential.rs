//! What a leaf says about its device, signed by the identity key that it names. Whether that key
//! is the user's is for the contacts to say.

use mls_rs::identity::basic::BasicCredential;
use mls_rs::identity::{CredentialType, SigningIdentity};
use mls_rs::time::MlsTime;
use mls_rs::{ExtensionList, IdentityProvider};
use mls_rs_core::identity::MemberValidationContext;

use crate::codec::{Id, Key, decode, encode, records};
use crate::crypto::{Secret, Signature, labelled, verify};
use crate::error::{Error, Result};

records! {
    /// The place of a device in the tree of a conversation.
    #[derive(Debug, Copy, PartialOrd, Ord)]
    pub struct Leaf {
        pub user: Id,
        pub device: u64,
    }

    /// The public half of a history key. Of a user's keys in a tree, the greatest gets the copy.
    #[derive(Copy, Default, PartialOrd, Ord)]
    pub(crate) struct History {
        pub number: u32,
        pub key: Key,
    }

    #[derive(Copy)]
    pub(crate) struct Credential {
        pub leaf: Leaf,
        pub identity: Key,
        pub history: History,
    }
}

impl Credential {
    pub fn signed(&self, identity: &Secret, device_key: &Key) -> SigningIdentity {
        let signature = identity.sign(&self.to_sign(device_key));
        let basic = BasicCredential::new(encode(&(self, signature)));
        SigningIdentity::new(basic.into_credential(), device_key.to_vec().into())
    }

    /// Checks no signature: MLS has [`Credentials`] do that for every leaf that enters a tree.
    pub fn of(member: &SigningIdentity) -> Result<Self> {
        Ok(with_signature(member)?.0)
    }

    pub fn owner(&self) -> (Id, Key) {
        (self.leaf.user, self.identity)
    }

    fn to_sign(self, device_key: &[u8]) -> Vec<u8> {
        labelled("credential", &[&encode(&self), device_key].concat())
    }
}

fn with_signature(member: &SigningIdentity) -> Result<(Credential, Signature)> {
    decode(
        &member
            .credential
            .as_basic()
            .ok_or(Error::Invalid)?
            .identifier,
    )
}

#[derive(Clone)]
pub(crate) struct Credentials;

impl IdentityProvider for Credentials {
    type Error = Error;

    fn validate_member(
        &self,
        member: &SigningIdentity,
        _: Option<MlsTime>,
        _: MemberValidationContext<'_>,
    ) -> Result<()> {
        let (credential, signature) = with_signature(member)?;
        verify(
            &credential.identity,
            &credential.to_sign(&member.signature_key),
            &signature,
        )
    }

    fn validate_external_sender(
        &self,
        _: &SigningIdentity,
        _: Option<MlsTime>,
        _: Option<&ExtensionList>,
    ) -> Result<()> {
        Err(Error::Invalid)
    }

    fn identity(&self, member: &SigningIdentity, _: &ExtensionList) -> Result<Vec<u8>> {
        Ok(encode(&Credential::of(member)?.leaf))
    }

    fn valid_successor(
        &self,
        before: &SigningIdentity,
        after: &SigningIdentity,
        _: &ExtensionList,
    ) -> Result<bool> {
        Ok(Credential::of(before)?.leaf.user == Credential::of(after)?.leaf.user)
    }

    fn supported_types(&self) -> Vec<CredentialType> {
        vec![CredentialType::BASIC]
    }
}
