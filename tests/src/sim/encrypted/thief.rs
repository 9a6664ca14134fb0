//! With the store of a device and the disks of all nodes, nobody opens a message from before its
//! user was let in, from after they went, or from after the device was ended.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, bail, ensure};
use folkmoot_keys::{Commit, Conversation, Device, Error, Header, Id, Key, Sealed};
use folkmoot_wire::GroupId;
use folkmoot_wire::proto::EncryptedBody;
use prost::Message;

use super::logs::{KeyLog, Text, describe};
use super::stage::{Notes, Stage, Stolen};
use super::store::{DEVICE, key_of, state_of};
use super::user::User;
use crate::sim::sometimes::State;

/// How a thief gets a group key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Way {
    Stored,
    Copy,
    Mls,
}

struct Thief<'a> {
    stage: &'a Stage,
    notes: &'a Notes,
    /// The ways that have opened a message which the device may read.
    working: BTreeSet<Way>,
}

pub fn check(stage: &Stage, logs: &BTreeMap<GroupId, KeyLog>, users: &[User]) {
    let (notes, findings) = (stage.notes.lock(), stage.oracle.findings.under("shut out"));
    let in_use: Vec<Stolen> = users.iter().map(|user| user.first().copy()).collect();
    let mut thief = Thief {
        stage,
        notes: &notes,
        working: BTreeSet::new(),
    };
    for stolen in notes.stolen.values().chain(&notes.kept).chain(&in_use) {
        let tried = logs
            .iter()
            .try_for_each(|(group, log)| thief.try_all(stolen, *group, log));
        if let Err(error) = tried {
            findings.add(format!("{}: {error:#}", stolen.name));
        }
    }
    for way in [Way::Stored, Way::Copy, Way::Mls] {
        findings.check(thief.working.contains(&way), || {
            format!("the check proves nothing: the way {way:?} opens no message at all")
        });
    }
}

impl Thief<'_> {
    fn try_all(&mut self, stolen: &Stolen, group: GroupId, log: &KeyLog) -> anyhow::Result<()> {
        let device = Device::load(stolen.keys.get(DEVICE).context("no own keys")?, [0; 32])?;
        let keys = keys_of(stolen, &device, group, log);
        for text in &log.texts {
            let ban = self.why_shut_out(stolen, group, text);
            for (_, way, key) in keys
                .iter()
                .filter(|(number, ..)| *number == text.header.key)
            {
                let is_known = ban.is_none() && self.working.contains(way);
                if is_known || !opens(&device, key, group, text)? {
                    continue;
                }
                if let Some(why) = ban {
                    let entry = describe(self.notes, &text.header);
                    bail!("{why}, but the way {way:?} opens {entry} of {group}");
                }
                self.working.insert(*way);
            }
        }
        Ok(())
    }

    fn why_shut_out(&self, stolen: &Stolen, group: GroupId, text: &Text) -> Option<&'static str> {
        if !text.readers.contains(&stolen.user) {
            return Some("its user was no reader");
        }
        let message = *self.notes.opened.get(&(group, text.header.seq))?;
        (message >= stolen.ended_before?).then(|| {
            self.stage.oracle.sometimes.saw(State::DeviceShutOut);
            "it was ended"
        })
    }
}

/// All group keys that the thief can get, with their numbers.
fn keys_of(stolen: &Stolen, device: &Device, group: GroupId, log: &KeyLog) -> Vec<(u64, Way, Key)> {
    let id = *group.as_bytes();
    let state = stolen.keys.get(&state_of(group));
    let state = state.and_then(|state| Conversation::load(state).ok());
    let mut conversation = state.unwrap_or_else(|| Conversation::new(id));
    let mut keys = Vec::new();
    let current = |of: &Conversation| of.key().map(|key| (key.number, Way::Mls, key.key));
    keys.extend(current(&conversation));
    for rekey in &log.rekeys {
        let number = rekey.number;
        let stored = stolen.keys.get(&key_of(group, number));
        let stored = stored.and_then(|bytes| bytes.first_chunk::<32>());
        keys.extend(stored.map(|key| (number, Way::Stored, *key)));
        let copies = log.copies.get(&number).into_iter().flatten();
        for copy in copies.filter(|copy| copy.user == stolen.user.to_bytes()) {
            let key = device.open_copy(id, number, &copy.copy).ok();
            keys.extend(key.map(|key| (number, Way::Copy, key)));
        }
        let commit = Commit {
            number,
            commit: rekey.commit.to_vec(),
            welcome: rekey.welcome.to_vec(),
            restart: rekey.restart,
        };
        let _ = conversation.follow(device, &commit);
        keys.extend(current(&conversation).filter(|(of, ..)| *of == number));
    }
    keys
}

/// Whether the key decrypts the message. A thief need not know its signer.
fn opens(device: &Device, key: &Key, group: GroupId, text: &Text) -> anyhow::Result<bool> {
    let (header, body) = (
        &text.header,
        EncryptedBody::decode(text.entry.body.clone())?,
    );
    let mentions = header.mentions.iter().map(|user| Id::try_from(&user[..]));
    let bound = Header {
        group: *group.as_bytes(),
        sender: header.sender[..].try_into()?,
        device: header.device,
        client_msg_id: header.client_msg_id[..].try_into()?,
        kind: header.kind.try_into()?,
        target: header.target,
        mentions: mentions.collect::<Result<_, _>>()?,
        ..Header::default()
    };
    let sealed = Sealed {
        number: header.key,
        check: 0,
        salt: body.salt.to_vec(),
        sealed: body.r#box.to_vec(),
    };
    let error = device.open(key, &bound, &sealed).err();
    let is_expected = matches!(error, None | Some(Error::UnknownSigner | Error::WrongKey));
    ensure!(is_expected, "entry {} of {group}: {error:?}", header.seq);
    Ok(!matches!(error, Some(Error::WrongKey)))
}
