//! What applications do in groups.

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_storage::log;
use folkmoot_wire::entry::chosen_nick;
use folkmoot_wire::proto::{
    Append, CreateBody, EntryHeader, ForApplication, GroupKind, JoinBody, Kind, MuteBody, Role,
    RoleBody, command,
};
use folkmoot_wire::{ClientMsgId, Code, UserId, version};
use prost::Message;

use crate::testing::{Got, Home, got, group, user};

fn home() -> Home {
    Home::at(version::APPLY_14)
}

/// Something that the application `shop` does by itself.
fn by_shop(home: &mut Home, kind: Kind, subject: Option<UserId>, body: impl Message) -> Append {
    Append {
        sender: Bytes::new(),
        sender_name: "shop".into(),
        subject: subject.map(|user| user.to_bytes()).unwrap_or_default(),
        body: body.encode_to_vec().into(),
        ..home.fresh(user(1), kind)
    }
}

fn run(home: &mut Home, append: Append, earlier: Option<ClientMsgId>) -> Got {
    let asked = ForApplication {
        append: Some(append),
        earlier_id: earlier.map(|id| id.to_bytes()).unwrap_or_default(),
        key_name: "shop".into(),
        ..ForApplication::default()
    };
    got(&home.quiet(Some(group(1)), command::Op::ForApplication(asked)))
}

fn create(home: &mut Home, owner: Option<UserId>) -> Got {
    let body = CreateBody {
        kind: GroupKind::Group as i32,
        name: "orders".into(),
        ..CreateBody::default()
    };
    let create = by_shop(home, Kind::Create, owner, body);
    run(home, create, None)
}

fn last(home: &Home) -> EntryHeader {
    let seq = home.head(group(1)).seq;
    let entry = log::read_entry(&*home.store, &group(1), seq);
    let entry = entry.expect("reads").expect("is there");
    entry.decode_header().expect("a header")
}

fn role(home: &Home, who: u8) -> Role {
    let member = home.member(group(1), user(who));
    member.authority.expect("a role").role()
}

#[test]
fn an_application_creates_a_group_and_decides_about_its_members() {
    let mut home = home();
    assert_eq!(create(&mut home, None), Got::Seq(1));
    assert_eq!(home.group_value(group(1)).member_count, 0);
    for who in [1, 2] {
        let join = by_shop(&mut home, Kind::Join, Some(user(who)), JoinBody::default());
        assert_eq!(run(&mut home, join, None), Got::Seq(u64::from(who) + 1));
    }
    let header = last(&home);
    assert_eq!((&*header.sender, &*header.nick), (&[][..], "shop"));
    let mute = |until_ms| MuteBody {
        until_ms,
        reason: String::new(),
    };
    let muted = by_shop(&mut home, Kind::Mute, Some(user(2)), mute(u64::MAX));
    assert_eq!(run(&mut home, muted, None), Got::Seq(4));
    assert_eq!(home.say(group(1), user(2)), Got::No(Code::Muted));
    assert_eq!(home.say(group(1), user(1)), Got::Seq(5));

    let owner = RoleBody {
        role: Role::Owner as u32,
    };
    let promote = by_shop(&mut home, Kind::Role, Some(user(1)), owner);
    assert_eq!(run(&mut home, promote, None), Got::Seq(6));
    assert_eq!(home.group_value(group(1)).owner, user(1).to_bytes());
    let hand_over = by_shop(&mut home, Kind::Role, Some(user(2)), owner);
    assert_eq!(run(&mut home, hand_over, None), Got::Seq(7));
    assert_eq!((role(&home, 1), role(&home, 2)), (Role::Admin, Role::Owner));
    let remove = by_shop(&mut home, Kind::Leave, Some(user(2)), JoinBody::default());
    assert_eq!(run(&mut home, remove, None), Got::No(Code::Forbidden));
}

#[test]
fn a_group_of_an_application_can_have_an_owner_from_the_start() {
    let mut home = home();
    assert_eq!(create(&mut home, Some(user(1))), Got::Seq(1));
    assert_eq!(role(&home, 1), Role::Owner);
    assert_eq!(home.say(group(1), user(1)), Got::Seq(2));
}

#[test]
fn a_repeated_request_makes_one_entry_also_with_the_id_of_the_next_day() {
    let mut home = home();
    create(&mut home, None);
    let said = by_shop(&mut home, Kind::Message, None, JoinBody::default());
    let first = ClientMsgId::from_slice(&said.client_msg_id).expect("an id");
    assert_eq!(run(&mut home, said.clone(), None), Got::Seq(2));
    assert_eq!(run(&mut home, said.clone(), None), Got::Again(2));
    let later = Hlc::from_parts(first.stamp().millis() + 10, 0);
    let next_day = Append {
        client_msg_id: ClientMsgId::new(later, 7).to_bytes(),
        ..said
    };
    assert_eq!(run(&mut home, next_day.clone(), Some(first)), Got::Again(2));
    let other = Append {
        body: Bytes::from_static(b"else"),
        ..next_day
    };
    assert_eq!(run(&mut home, other, Some(first)), Got::No(Code::Conflict));
}

#[test]
fn an_idempotency_key_acts_for_one_sender_only() {
    let rule = version::APPLY_15;
    for (apply_version, again) in [(rule, Got::No(Code::Conflict)), (rule - 1, Got::Seq(3))] {
        let mut home = home();
        home.raise(apply_version);
        create(&mut home, Some(user(1)));
        let as_ann = home.fresh(user(1), Kind::Message);
        let id = ClientMsgId::from_slice(&as_ann.client_msg_id).expect("an id");
        let earlier = Some(ClientMsgId::new(id.stamp(), 7));
        let as_shop = Append {
            sender: Bytes::new(),
            ..as_ann.clone()
        };
        assert_eq!(run(&mut home, as_ann.clone(), earlier), Got::Seq(2));
        assert_eq!(run(&mut home, as_shop.clone(), earlier), again);
        assert_eq!(run(&mut home, as_ann, earlier), Got::Again(2));
        if apply_version == rule {
            let next_day = Append {
                client_msg_id: ClientMsgId::new(id.stamp().next(), 8).to_bytes(),
                ..as_shop
            };
            assert_eq!(run(&mut home, next_day, Some(id)), again);
        }
    }
}

#[test]
fn entries_name_their_key_or_their_webhook() {
    let rule = version::APPLY_15;
    for (apply_version, key, nick) in [(rule, "shop", "boss (build)"), (rule - 1, "", "boss")] {
        let mut home = home();
        home.raise(apply_version);
        create(&mut home, Some(user(1)));
        let as_ann = home.fresh(user(1), Kind::Message);
        assert_eq!(run(&mut home, as_ann, None), Got::Seq(2));
        assert_eq!(last(&home).key_name, key);
        let post = ForApplication {
            append: Some(Append {
                sender_name: "boss".into(),
                ..by_shop(&mut home, Kind::Message, None, JoinBody::default())
            }),
            webhook_name: "build".into(),
            ..ForApplication::default()
        };
        home.quiet(Some(group(1)), command::Op::ForApplication(post));
        let header = last(&home);
        assert_eq!((&*header.nick, chosen_nick(&header)), (nick, "boss"));
    }
}

#[test]
fn an_application_needs_a_user_where_one_is_meant() {
    let mut home = home();
    create(&mut home, None);
    let join = by_shop(&mut home, Kind::Join, None, JoinBody::default());
    assert_eq!(run(&mut home, join, None), Got::No(Code::Invalid));
    let rename = by_shop(&mut home, Kind::Rename, Some(user(1)), JoinBody::default());
    assert_eq!(run(&mut home, rename, None), Got::No(Code::Forbidden));
    // Without an application, every entry needs a sender.
    let message = by_shop(&mut home, Kind::Message, None, JoinBody::default());
    assert_eq!(home.one(group(1), message), Got::No(Code::Invalid));
    // As a user, an application has the rights of this user.
    let stranger = home.fresh(user(3), Kind::Message);
    assert_eq!(run(&mut home, stranger, None), Got::No(Code::NotFound));
}
