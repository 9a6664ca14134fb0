//! A new name in the groups of its user.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::limits::names::LATE_JOIN_MS;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{Command, JoinBody, Kind, PersonValue, RenameBody, SetPerson};
use folkmoot_wire::{UserId, version};

use crate::pending;
use crate::testing::{Got, Home, SHARD, check_laws, got, group, user};

/// A shard whose outbox the test delivers.
struct Chat {
    home: Home,
    /// The number of the last delivery.
    delivered: u64,
}

fn ann() -> UserId {
    user(2)
}

impl Chat {
    /// Ann is called Erika, and has joined group 1 under that name. Group 2 does not have her yet.
    fn at(apply_version: u32) -> Self {
        let home = Home::at(apply_version);
        let mut chat = Self { home, delivered: 0 };
        for n in [1, 2] {
            chat.home.open_group(group(n), user(1), &[]);
        }
        chat.join(1, "Erika");
        chat.deliver();
        chat.rename("Erika");
        chat.deliver();
        chat
    }

    /// Delivers until the outbox has nothing new. Returns the commands.
    fn deliver(&mut self) -> Vec<Command> {
        let mut all = Vec::new();
        loop {
            let waiting = pending(&*self.home.store, SHARD, self.delivered, 1_000).expect("reads");
            let Some(last) = waiting.last() else {
                check_laws(&*self.home.store);
                return all;
            };
            self.delivered = last.number;
            let commands: Vec<Command> = waiting.into_iter().map(|one| one.command).collect();
            self.home.run(commands.clone());
            all.extend(commands);
        }
    }

    fn join(&mut self, n: u8, nick: &str) {
        let body = JoinBody {
            nick: nick.into(),
            role: 0,
        };
        let joined = self.home.act(group(n), Kind::Join, ann(), ann(), &body);
        assert_eq!(joined, Got::Seq(2));
    }

    fn rename(&mut self, name: &str) {
        self.set_name(name, self.home.ms, false);
    }

    fn set_name(&mut self, name: &str, ms: u64, by_token: bool) {
        let person = Some(PersonValue {
            hlc: Hlc::from_parts(ms, 0).as_u64(),
            name: name.into(),
            chosen: !by_token,
            ..PersonValue::default()
        });
        let set = Op::SetPerson(SetPerson { person, by_token });
        let outcome = self.home.quiet(Some(ann().self_group()), set);
        assert_eq!(got(&outcome), Got::Done);
    }

    fn nick(&self, n: u8) -> String {
        let member = self.home.member(group(n), ann());
        member.self_.unwrap_or_default().nick
    }
}

#[test]
fn a_new_name_reaches_the_memberships_of_an_earlier_release_without_an_entry() {
    let mut chat = Chat::at(version::APPLY_17);
    chat.join(2, "");
    chat.deliver();
    chat.home.raise(version::APPLY_18);
    let before = chat.home.head(group(1));
    chat.rename("bikefan");
    assert_eq!(chat.deliver().len(), 2);
    assert_eq!([chat.nick(1), chat.nick(2)], ["bikefan", "bikefan"]);
    let after = chat.home.head(group(1));
    assert_eq!((after.seq, after.hlc), (before.seq, before.hlc));
}

#[test]
fn before_version_18_groups_keep_the_old_name() {
    let mut chat = Chat::at(version::APPLY_17);
    chat.rename("bikefan");
    assert_eq!(chat.deliver().len(), 0);
    assert_eq!(chat.nick(1), "Erika");
}

#[test]
fn a_first_name_goes_only_to_groups_without_a_nick() {
    let home = Home::at(version::APPLY_18);
    let mut chat = Chat { home, delivered: 0 };
    for (n, nick) in [(1, "Mum"), (2, "")] {
        chat.home.open_group(group(n), user(1), &[]);
        chat.join(n, nick);
    }
    chat.deliver();
    chat.rename("Erika");
    assert_eq!(chat.deliver().len(), 1);
    assert_eq!([chat.nick(1), chat.nick(2)], ["Mum", "Erika"]);
}

#[test]
fn a_join_without_a_nick_that_races_with_the_first_name_gets_it() {
    let mut chat = Chat::at(version::APPLY_18);
    chat.join(2, "");
    chat.deliver();
    assert_eq!(chat.nick(2), "Erika");
}

#[test]
fn a_name_follows_an_empty_one() {
    let mut chat = Chat::at(version::APPLY_18);
    for name in ["", "bikefan"] {
        chat.rename(name);
        chat.deliver();
        assert_eq!(chat.nick(1), name);
    }
}

#[test]
fn a_chosen_nick_stays() {
    let mut chat = Chat::at(version::APPLY_18);
    chat.join(2, "Mum");
    let body = RenameBody {
        from: String::new(),
        to: "Riki".into(),
    };
    chat.home.act(group(1), Kind::Rename, ann(), ann(), &body);
    chat.deliver();
    chat.rename("bikefan");
    chat.deliver();
    assert_eq!([chat.nick(1), chat.nick(2)], ["Riki", "Mum"]);
}

#[test]
fn the_same_name_a_late_command_and_a_token_send_nothing() {
    let mut chat = Chat::at(version::APPLY_18);
    chat.rename("Erika");
    chat.set_name("Late", chat.home.ms - 1_000, false);
    chat.set_name("Token", chat.home.ms, true);
    assert_eq!(chat.deliver().len(), 0);
}

#[test]
fn a_join_that_races_with_changes_of_name_gets_the_last_one() {
    for joins_first in [true, false] {
        let mut chat = Chat::at(version::APPLY_18);
        if joins_first {
            chat.join(2, "Erika");
        }
        chat.rename("bikefan");
        chat.rename("cyclist");
        if !joins_first {
            chat.join(2, "Erika");
        }
        chat.deliver();
        assert_eq!([chat.nick(1), chat.nick(2)], ["cyclist", "cyclist"]);
    }
}

#[test]
fn a_former_name_can_later_be_chosen_as_a_nick() {
    let mut chat = Chat::at(version::APPLY_18);
    chat.rename("bikefan");
    chat.home.ms += LATE_JOIN_MS;
    chat.join(2, "Erika");
    chat.deliver();
    assert_eq!([chat.nick(1), chat.nick(2)], ["bikefan", "Erika"]);
}

#[test]
fn a_repeated_delivery_does_not_undo_a_later_change() {
    let mut chat = Chat::at(version::APPLY_18);
    chat.rename("bikefan");
    let first = chat.deliver();
    chat.rename("Erika");
    chat.deliver();
    chat.home.run(first);
    assert_eq!(chat.nick(1), "Erika");
}
