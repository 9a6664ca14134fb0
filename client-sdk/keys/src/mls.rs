//! The operations of MLS, from bytes to bytes. None is given a time, so no leaf ever expires.

use std::time::Duration;

use mls_rs::client_builder::{BaseConfig, WithCryptoProvider, WithIdentityProvider};
use mls_rs::group::proposal::Proposal;
use mls_rs::group::{CommitEffect, ExportedTree, ReceivedMessage, Roster};
use mls_rs::identity::SigningIdentity;
use mls_rs::mls_rules::{CommitOptions, DefaultMlsRules};
use mls_rs::{Client, ExtensionList, GroupStateStorage, MlsMessage};
use mls_rs_core::group::GroupState;

use crate::codec::{Id, Key, encode, records};
use crate::credential::{Credential, Credentials};
use crate::crypto::{Random, Secret};
use crate::error::{Error, Result};
use crate::suite::{SUITE, Suite, array};

/// From 1970 on. The list of devices has the real age of a key package.
const LIFETIME: Duration = Duration::from_secs(1 << 40);

type Config = WithIdentityProvider<Credentials, WithCryptoProvider<Suite, BaseConfig>>;
pub(crate) type Group = mls_rs::Group<Config>;

records! {
    /// A leaf as the tree has it.
    #[derive(Copy)]
    pub(crate) struct Member {
        pub index: u32,
        pub credential: Credential,
        pub device_key: Key,
    }

    /// A conversation between two rekeys, as one of its leaves knows it.
    pub(crate) struct Epoch {
        pub number: u64,
        pub key: Secret,
        pub members: Vec<Member>,
        #[mls_codec(with = "mls_rs_codec::byte_vec")]
        state: Vec<u8>,
    }
}

/// A group after an own commit.
pub(crate) struct Committed {
    pub group: Group,
    pub commit: Vec<u8>,
    pub welcome: Vec<u8>,
}

/// What the commit of another device has done.
pub(crate) struct Applied {
    pub epoch: Epoch,
    /// The credential with which it was signed.
    pub author: Credential,
    /// The users for whom it has used key packages.
    pub added: Vec<Id>,
}

/// One device with one credential.
#[derive(Clone)]
pub(crate) struct Mls {
    client: Client<Config>,
    signer: Secret,
    credential: SigningIdentity,
}

fn rules(renews_path: bool) -> DefaultMlsRules {
    let options = CommitOptions::new().with_ratchet_tree_extension(false);
    DefaultMlsRules::new().with_commit_options(options.with_path_required(renews_path))
}

impl Mls {
    pub fn new(suite: Suite, signer: Secret, credential: SigningIdentity) -> Self {
        let client = Client::builder()
            .crypto_provider(suite)
            .identity_provider(Credentials)
            .mls_rules(rules(false))
            .key_package_lifetime(LIFETIME)
            .signing_identity(credential.clone(), signer.0.to_vec().into(), SUITE)
            .build();
        Self {
            client,
            signer,
            credential,
        }
    }

    /// Makes the same key package for the same seed, and lets [`Self::join`] use it.
    pub fn package(&self, seed: Secret) -> Result<Vec<u8>> {
        let seeded = self
            .client
            .to_builder(None)
            .crypto_provider(Suite(Random::new(seed)));
        let none = ExtensionList::new;
        Ok(seeded
            .build()
            .generate_key_package_message(none(), none(), None)?
            .to_bytes()?)
    }

    /// The credential of a key package that a group would take. One bad package would fail a
    /// commit with many good ones.
    pub fn examine(&self, package: &[u8]) -> Result<Credential> {
        let message = MlsMessage::from_bytes(package)?;
        let package = message.as_key_package().ok_or(Error::Invalid)?;
        let credential = Credential::of(package.signing_identity())?;
        let mut trial = self.create(Id::default())?;
        trial.commit_builder().add_member(message)?.build()?;
        trial.apply_pending_commit()?;
        // Only a later commit encrypts for the key of the leaf.
        trial.commit(Vec::new())?;
        Ok(credential)
    }

    fn create(&self, id: Id) -> Result<Group> {
        Ok(self
            .client
            .group_builder()?
            .with_group_id(id.to_vec())
            .build()?)
    }

    fn load(&self, id: Id, epoch: &Epoch, renews_path: bool) -> Result<Group> {
        let state = GroupState {
            id: id.to_vec(),
            data: epoch.state.clone().into(),
        };
        let Ok(()) = self
            .client
            .group_state_storage()
            .write(state, Vec::new(), Vec::new());
        let client = self.client.to_builder(None).mls_rules(rules(renews_path));
        Ok(client.build().load_group(&id)?)
    }

    /// Fails for a group with another id: a node could offer the tree of another conversation.
    pub fn epoch(&self, id: Id, number: u64, group: &mut Group) -> Result<Epoch> {
        if group.group_id() != id {
            return Err(Error::Invalid);
        }
        group.write_to_storage()?;
        let Ok(state) = self.client.group_state_storage().state(&id);
        let key = group.export_secret(b"folkmoot v1 group key", &encode(&number), 32)?;
        Ok(Epoch {
            number,
            key: Secret(array(&key)?),
            members: members(&group.roster())?,
            state: state.ok_or(Error::Damaged)?.to_vec(),
        })
    }

    /// Without an epoch, it begins a new tree. The own credential is renewed with the path.
    pub fn commit(
        &self,
        id: Id,
        epoch: Option<&Epoch>,
        removed: &[Member],
        packages: &[Vec<u8>],
        renews_path: bool,
    ) -> Result<Committed> {
        let mut group = match epoch {
            Some(epoch) => self.load(id, epoch, renews_path)?,
            None => self.create(id)?,
        };
        let mut builder = group.commit_builder();
        if renews_path {
            builder = builder
                .set_new_signing_identity(self.signer.0.to_vec().into(), self.credential.clone());
        }
        for member in removed {
            builder = builder.remove_member(member.index)?;
        }
        for package in packages {
            builder = builder.add_member(MlsMessage::from_bytes(package)?)?;
        }
        let output = builder.build()?;
        group.apply_pending_commit()?;
        let welcome = output.welcome_messages.first().map(MlsMessage::to_bytes);
        Ok(Committed {
            group,
            commit: output.commit_message.to_bytes()?,
            welcome: welcome.transpose()?.unwrap_or_default(),
        })
    }

    /// An external commit.
    pub fn enter(&self, info: &[u8], tree: &[u8], replaced: Option<&Member>) -> Result<Committed> {
        let mut builder = self
            .client
            .external_commit_builder()?
            .with_tree_data(ExportedTree::from_bytes(tree)?);
        if let Some(member) = replaced {
            builder = builder.with_removal(member.index);
        }
        let (group, commit) = builder.build(MlsMessage::from_bytes(info)?)?;
        Ok(Committed {
            group,
            commit: commit.to_bytes()?,
            welcome: Vec::new(),
        })
    }

    pub fn join(&self, id: Id, number: u64, welcome: &[u8], tree: &[u8]) -> Result<Epoch> {
        let welcome = MlsMessage::from_bytes(welcome)?;
        let (mut group, _) =
            self.client
                .join_group(Some(ExportedTree::from_bytes(tree)?), &welcome, None)?;
        self.epoch(id, number, &mut group)
    }

    pub fn apply(&self, id: Id, epoch: &Epoch, commit: &[u8]) -> Result<Applied> {
        let mut group = self.load(id, epoch, false)?;
        let received = group.process_incoming_message(MlsMessage::from_bytes(commit)?)?;
        let ReceivedMessage::Commit(applied) = received else {
            return Err(Error::Invalid);
        };
        let CommitEffect::NewEpoch(effect) = &applied.effect else {
            return Err(Error::Invalid);
        };
        let mut added = Vec::new();
        for info in &effect.applied_proposals {
            if let Proposal::Add(add) = &info.proposal {
                added.push(Credential::of(add.signing_identity())?.leaf.user);
            }
        }
        let next = self.epoch(id, epoch.number.saturating_add(1), &mut group)?;
        let signed_in = if applied.is_external { &next } else { epoch };
        let author = signed_in
            .members
            .iter()
            .find(|member| member.index == applied.committer);
        Ok(Applied {
            author: author.ok_or(Error::Invalid)?.credential,
            epoch: next,
            added,
        })
    }
}

/// The leaves of a tree that nobody has verified yet.
pub(crate) fn claimed_members(tree: &[u8]) -> Result<Vec<Member>> {
    members(&ExportedTree::from_bytes(tree)?.roster())
}

fn members(roster: &Roster<'_>) -> Result<Vec<Member>> {
    let members = roster.members_iter().map(|member| {
        Ok(Member {
            index: member.index,
            credential: Credential::of(&member.signing_identity)?,
            device_key: array(&member.signing_identity.signature_key)?,
        })
    });
    members.collect()
}
