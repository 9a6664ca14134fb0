//! Colleagues, guests and other kinds of users.

use std::assert_matches;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_actions::{kinds, team};
use folkmoot_ports::{ClockPort, DirectoryPort, PlacementPort, ReadPort, WritePort};
use folkmoot_replication::placement::Placement;
use folkmoot_wire::limits::team::{DIRECTORY, DIRECTORY_PAGE_MAX};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    AskToJoin, BanBody, ChangeInvite, CollectRows, CreateGroup, Directory, FindUser, GetDirectory,
    JoinBody, JoinBy, Kind, ListGroups, Meet, MetaState, OpenDirect, PersonValue, RenameBody,
    SetCard, SetPerson, Team, TeamGroup, UpdateContact, UserKind, UserKinds, command,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, GroupId, limits, version};
use prost::Message;
use tokio::time::sleep;

use super::client::{Client, error, hello};
use super::receipts::{raise_apply_version, set_apply_version};
use super::world::World;

/// Longer than a small directory is kept.
const MOMENT: Duration = Duration::from_secs(2);

pub(super) fn change_state(world: &World, change: impl FnOnce(&mut MetaState)) {
    let mut state = MetaState::clone(world.placement().state());
    change(&mut state);
    *world.placement.lock() = Arc::new(Placement::new(Arc::new(state)));
}

pub(super) fn turn_on(world: &World, groups: &[GroupId]) {
    let held = |group: &GroupId| TeamGroup {
        group: group.to_bytes(),
        provider_group: String::new(),
    };
    let team = Team {
        name: "Acme".into(),
        groups: groups.iter().map(held).collect(),
        off: vec!["nearby".into()],
    };
    change_state(world, |state| state.team = Some(team));
}

pub(super) async fn name(world: &World, subject: &str) -> GroupId {
    let own = world
        .resolve_user("app", subject)
        .await
        .unwrap()
        .self_group();
    let set = SetPerson {
        by_token: false,
        person: Some(PersonValue {
            name: subject.into(),
            hlc: world.stamp().unwrap().as_u64(),
            ..PersonValue::default()
        }),
    };
    let set = command::Op::SetPerson(set);
    world.propose(own, set).await.unwrap();
    own
}

pub(super) async fn give_kind(world: &World, subject: &str, kind: &str, until_ms: u64) {
    let own = name(world, subject).await;
    let change = kinds::change(
        world,
        own.self_user().unwrap(),
        Some(kind.into()),
        Some(until_ms),
    )
    .unwrap();
    world.propose(own, change).await.unwrap();
}

/// A cluster in which Ann has an open group.
async fn cluster() -> (Arc<World>, Client, GroupId) {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    raise_apply_version(&world, &ann).await;
    name(&world, "ann").await;
    let group = ann.create("general", |_| {}).await;
    (world, ann, group)
}

async fn ask(client: &mut Client, groups: bool, search: &str, page: Bytes) -> Body {
    let request = Request::GetDirectory(GetDirectory {
        groups,
        search: search.into(),
        page,
        limit: u32::MAX,
    });
    client.call(request).await
}

fn directory(answer: Body) -> Directory {
    match answer {
        Body::Directory(directory) => directory,
        other => panic!("no directory: {other:?}"),
    }
}

async fn names(client: &mut Client, groups: bool, search: &str) -> Vec<String> {
    let found = directory(ask(client, groups, search, Bytes::new()).await);
    found.entries.into_iter().map(|entry| entry.name).collect()
}

async fn own_groups(client: &mut Client) -> usize {
    sleep(MOMENT).await;
    let request = Request::ListGroups(ListGroups::default());
    match client.call(request).await {
        Body::Groups(list) => list.groups.len(),
        other => panic!("no list: {other:?}"),
    }
}

fn open_direct(client: &mut Client, peer: &Client) -> Request {
    Request::OpenDirect(OpenDirect {
        peer: peer.user.unwrap().to_bytes(),
        client_msg_id: client.new_id(),
        ..OpenDirect::default()
    })
}

fn add(client: &mut Client, group: GroupId, other: &Client) -> Request {
    let body = JoinBody::default().encode_to_vec();
    let mut join = client.entry(group, Kind::Join, body.into());
    join.subject = other.user.unwrap().to_bytes();
    Request::Send(join)
}

#[tokio::test(start_paused = true)]
async fn a_newcomer_finds_colleagues_and_groups_and_who_leaves_stays_out() {
    let (world, mut ann, general) = cluster().await;
    let refused = ask(&mut ann, false, "", Bytes::new()).await;
    assert_eq!(error(refused).0, Code::Forbidden, "there is no team");
    let closed = ann.create("staff", |new| new.open = false).await;
    ann.create("secret", |new| new.open = false).await;
    let random = ann.create("random", |_| {}).await;
    turn_on(&world, &[general, closed, random]);
    name(&world, "Zoë").await;
    give_kind(&world, "gus", kinds::GUEST, 0).await;

    let (mut zoe, welcome) = Client::hello(&world, hello("Zoë")).await;
    assert_eq!(welcome.team.unwrap().name, "Acme");
    assert_eq!(own_groups(&mut zoe).await, 3);
    assert_eq!(names(&mut zoe, false, "").await, ["ann", "Zoë"]);
    assert_eq!(names(&mut zoe, false, "OE").await, ["Zoë"]);
    assert_eq!(names(&mut zoe, true, "").await, ["general", "random"]);
    let refused = ask(&mut zoe, false, "", Bytes::from_static(b"x")).await;
    assert_eq!(error(refused).0, Code::Invalid);
    let meet = Request::Meet(Meet {
        digits: "4711".into(),
        place: Some(Default::default()),
    });
    assert_eq!(error(zoe.call(meet).await).0, Code::Forbidden);

    let leave = zoe.entry(random, Kind::Leave, Bytes::new());
    zoe.send(leave).await;
    ann.ban(closed, zoe.user.unwrap().to_bytes()).await;
    assert_eq!(
        own_groups(&mut Client::connect(&world, "Zoë").await).await,
        1
    );
}

#[tokio::test(start_paused = true)]
async fn a_guest_finds_nobody_and_enters_only_where_somebody_adds_them() {
    let (world, mut ann, general) = cluster().await;
    turn_on(&world, &[general]);
    give_kind(&world, "gus", kinds::GUEST, 0).await;
    let (mut gus, welcome) = Client::hello(&world, hello("gus")).await;
    assert_eq!(welcome.rights.unwrap().may, [""; 0]);
    assert_eq!(own_groups(&mut gus).await, 0);
    let project = ann.create("project", |new| new.open = false).await;
    let added = add(&mut ann, project, &gus);
    assert_matches!(ann.call(added).await, Body::Sent(_));
    gus.say(project, "hello").await;

    let rename = RenameBody {
        from: String::new(),
        to: "ann".into(),
    };
    let join = JoinBody {
        nick: "gus".into(),
        role: 0,
    };
    let forbidden = [
        Request::GetDirectory(GetDirectory::default()),
        Request::CreateGroup(CreateGroup {
            client_msg_id: gus.new_id(),
            ..CreateGroup::default()
        }),
        Request::Send(gus.entry(general, Kind::Join, join.encode_to_vec().into())),
        Request::JoinBy(JoinBy {
            group: general.to_bytes(),
            ..JoinBy::default()
        }),
        add(&mut gus, project, &ann),
        Request::ChangeInvite(ChangeInvite {
            group: project.to_bytes(),
            ..ChangeInvite::default()
        }),
        Request::Send(gus.entry(project, Kind::Rename, rename.encode_to_vec().into())),
        Request::SetCard(SetCard {
            name: "ann".into(),
            ..SetCard::default()
        }),
    ];
    let missing = [
        open_direct(&mut gus, &ann),
        Request::UpdateContact(UpdateContact {
            user: ann.user.unwrap().to_bytes(),
            friend: Some(true),
            ..UpdateContact::default()
        }),
    ];
    for (requests, code) in [
        (&forbidden[..], Code::Forbidden),
        (&missing, Code::NotFound),
    ] {
        for request in requests {
            sleep(MOMENT).await;
            let answer = gus.call(request.clone()).await;
            assert_eq!(error(answer).0, code, "{request:?}");
        }
    }
    let subject = "ann".into();
    let found = gus.call(Request::FindUser(FindUser { subject })).await;
    assert_eq!(found, Body::People(Default::default()));

    // A chat that a colleague has begun works in both directions.
    let open = open_direct(&mut ann, &gus);
    assert_matches!(ann.call(open).await, Body::GroupCreated(_));
    let open = open_direct(&mut gus, &ann);
    assert_matches!(gus.call(open).await, Body::GroupCreated(_));
}

#[tokio::test(start_paused = true)]
async fn customers_reach_agents_and_not_each_other_from_the_next_request_on() {
    let (world, _ann, _) = cluster().await;
    let mut cyd = Client::connect(&world, "cyd").await;
    let mut dan = Client::connect(&world, "dan").await;
    let kind = |name: &str, reach: &str| UserKind {
        name: name.into(),
        reach: vec![reach.into()],
        may: Vec::new(),
    };
    let all = UserKinds {
        default: "customer".into(),
        kinds: vec![kind("customer", "agent"), kind("agent", "*")],
    };
    change_state(&world, |state| state.kinds = Some(all));
    let open = open_direct(&mut cyd, &dan);
    assert_eq!(error(cyd.call(open).await).0, Code::NotFound);
    give_kind(&world, "dan", "agent", 0).await;
    let open = open_direct(&mut cyd, &dan);
    assert_matches!(cyd.call(open).await, Body::GroupCreated(_));
    assert!(kinds::change(&*world, dan.user.unwrap(), Some("king".into()), None).is_err());

    // The users of a removed kind do not fall back to the default one.
    change_state(&world, |state| state.kinds = Some(UserKinds::default()));
    let eve = Client::connect(&world, "eve").await;
    let open = open_direct(&mut dan, &eve);
    assert_eq!(error(dan.call(open).await).0, Code::NotFound);
}

#[tokio::test(start_paused = true)]
async fn a_link_ends_with_the_right_of_its_creator_and_a_missing_row_gives_no_rights() {
    let (world, mut ann, _) = cluster().await;
    turn_on(&world, &[]);
    let group = ann.create("staff", |new| new.open = false).await.to_bytes();
    let secret = Bytes::from_static(&[7; limits::SECRET_LEN]);
    let link = Request::ChangeInvite(ChangeInvite {
        group: group.clone(),
        secret: secret.clone(),
        ..ChangeInvite::default()
    });
    assert_matches!(ann.call(link).await, Body::Invites(_));
    give_kind(&world, "ann", kinds::GUEST, 0).await;
    let join = Request::JoinBy(JoinBy {
        group,
        secret,
        nick: "bob".into(),
        ..JoinBy::default()
    });
    let mut bob = Client::connect(&world, "bob").await;
    assert_eq!(error(bob.call(join).await).0, Code::NotFound);

    world.only_at_home.lock().insert(RowKey::Person);
    let refused = ask(&mut ann, false, "", Bytes::new()).await;
    assert_eq!(error(refused).0, Code::Forbidden);
}

#[tokio::test(start_paused = true)]
async fn the_session_of_a_guest_ends_with_their_time() {
    let (world, _ann, _) = cluster().await;
    turn_on(&world, &[]);
    give_kind(&world, "gus", kinds::GUEST, world.wall_ms() + 5_000).await;
    let mut gus = Client::connect(&world, "gus").await;
    sleep(MOMENT).await;
    let later_ms = world.wall_ms() + 60_000;
    give_kind(&world, "gus", kinds::GUEST, later_ms).await;
    assert_eq!(gus.closing().await, Code::UserDisabled);
    assert!(world.wall_ms() >= later_ms);
    let refused = Client::try_hello(&world, hello("gus")).await.err();
    assert_eq!(refused.unwrap().code, Code::UserDisabled as u32);
    give_kind(&world, "gus", kinds::GUEST, 0).await;
    Client::connect(&world, "gus").await;
}

#[tokio::test(start_paused = true)]
async fn the_largest_team_comes_in_pages() {
    let (world, mut ann, _) = cluster().await;
    turn_on(&world, &[]);
    for number in 1..DIRECTORY {
        world.add_person(number as u16, &format!("colleague {}", number % 1_000));
    }
    let (mut ids, mut page) = (std::collections::BTreeSet::new(), Bytes::new());
    for _ in 0..DIRECTORY / DIRECTORY_PAGE_MAX {
        sleep(Duration::from_millis(500)).await;
        let found = directory(ask(&mut ann, false, "", page).await);
        ids.extend(found.entries.into_iter().map(|entry| entry.id));
        page = found.next;
    }
    assert_eq!((ids.len(), page.len()), (DIRECTORY, 0));
    world.add_person(0, "one too many");
    sleep(Duration::from_secs(60)).await;
    let refused = ask(&mut ann, false, "", Bytes::new()).await;
    assert_eq!(error(refused).0, Code::TooLarge);
}

/// Deletes a tombstone, as the leader does after a moment.
async fn collect(world: &World, group: GroupId, key: RowKey) {
    let found = folkmoot_chat::tombstones(&*world.store, &group, &[key]).unwrap();
    let collect = command::Op::Collect(CollectRows {
        rows: found.rows,
        ..CollectRows::default()
    });
    world.propose(group, collect).await.unwrap();
    assert_eq!(world.row(group, key).await, Ok(None));
}

#[tokio::test(start_paused = true)]
async fn who_was_added_and_removed_without_a_word_stays_out() {
    let (world, mut ann, general) = cluster().await;
    turn_on(&world, &[]);
    let own = name(&world, "bob").await;
    let bob = Client::connect(&world, "bob").await;
    let closed = ann.create("staff", |new| new.open = false).await;
    let open = ann.create("random", |_| {}).await;
    for group in [closed, open] {
        let added = add(&mut ann, group, &bob);
        assert_matches!(ann.call(added).await, Body::Sent(_));
        sleep(MOMENT).await;
        let mut removal = ann.entry(group, Kind::Leave, Bytes::new());
        removal.subject = bob.user();
        ann.send(removal).await;
        collect(&world, group, RowKey::Member(bob.user.unwrap())).await;
        collect(&world, own, RowKey::Listed(group)).await;
    }
    turn_on(&world, &[closed, open, general]);
    let mut bob = Client::connect(&world, "bob").await;
    assert_eq!(own_groups(&mut bob).await, 1);
}

#[tokio::test(start_paused = true)]
async fn who_was_banned_as_a_member_returns_after_the_ban() {
    for (was_removed, is_lifted) in [(false, false), (false, true), (true, false), (true, true)] {
        let (world, mut ann, _) = cluster().await;
        let staff = ann.create("staff", |new| new.open = false).await;
        turn_on(&world, &[staff]);
        let mut bob = Client::connect(&world, "bob").await;
        assert_eq!(own_groups(&mut bob).await, 1);
        let until_ms = if is_lifted {
            0
        } else {
            world.wall_ms() + 60_000
        };
        let ban = BanBody {
            until_ms,
            reason: String::new(),
        };
        for (is_sent, kind, body) in [
            (was_removed, Kind::Leave, Bytes::new()),
            (true, Kind::Ban, ban.encode_to_vec().into()),
            (is_lifted, Kind::Unban, Bytes::new()),
        ] {
            if is_sent {
                let mut entry = ann.entry(staff, kind, body);
                entry.subject = bob.user();
                ann.send(entry).await;
                sleep(MOMENT).await;
            }
        }
        if !is_lifted {
            let mut early = Client::connect(&world, "bob").await;
            assert_eq!(own_groups(&mut early).await, 0);
            sleep(Duration::from_secs(60)).await;
        }
        let mut bob = Client::connect(&world, "bob").await;
        assert_eq!(own_groups(&mut bob).await == 1, !was_removed);
    }
}

#[tokio::test(start_paused = true)]
async fn a_group_follows_the_group_of_a_provider_for_those_whom_the_team_has_added() {
    // A large group has no entry for a join, and the previous release no mark in the row.
    for (member_cap, joined_at) in [
        (limits::LARGE_GROUP + 1, version::APPLY_18),
        (limits::LARGE_GROUP + 1, version::APPLY_17),
        (0, version::APPLY_17),
    ] {
        let world = World::new();
        let mut ann = Client::connect(&world, "ann").await;
        set_apply_version(&world, &ann, joined_at).await;
        let ops = ann
            .create("ops", |new| {
                (new.open, new.member_cap) = (false, member_cap)
            })
            .await;
        turn_on(&world, &[ops]);
        change_state(&world, |state| {
            state.apply_version = version::APPLY_18;
            state.team.as_mut().unwrap().groups[0].provider_group = "sre".into();
        });
        let mut bob = Client::connect(&world, "bob").await;
        let mut cat = Client::connect(&world, "cat").await;
        let added = add(&mut ann, ops, &cat);
        assert_matches!(ann.call(added).await, Body::Sent(_));
        let groups_with = async |client: &mut Client, group: &str| {
            let (user, groups) = (client.user.unwrap(), [group.to_owned()]);
            team::leave_groups(&*world, user, &groups).await.unwrap();
            team::join_groups(&*world, user, "", &groups).await.unwrap();
            own_groups(client).await
        };
        assert_eq!(groups_with(&mut bob, "sre").await, 1);
        raise_apply_version(&world, &ann).await;
        change_state(&world, |state| {
            state.team.as_mut().unwrap().name = "Renamed".into();
        });
        assert_eq!(groups_with(&mut bob, "sre").await, 1);
        assert_eq!(groups_with(&mut ann, "sales").await, 1, "she is the owner");
        if member_cap == 0 || joined_at == version::APPLY_18 {
            // Her first message clears `only_added`.
            cat.say(ops, "hello").await;
            for (name, device) in [(team::OPERATOR, 0), ("script", 7)] {
                let mut dan = Client::connect(&world, name).await;
                let join = folkmoot_wire::proto::Append {
                    kind: Kind::Join as i32,
                    subject: dan.user(),
                    device,
                    ..Default::default()
                };
                let op = team::as_application(&*world, name, join).unwrap();
                world.propose(ops, op).await.unwrap();
                assert_eq!(groups_with(&mut dan, "sales").await, 1, "added by {name}");
            }
        }
        assert_eq!(groups_with(&mut cat, "sales").await, 1, "Ann has added her");
        assert_eq!(groups_with(&mut bob, "sales").await, 0);
        let row = [RowKey::Member(bob.user.unwrap())];
        let collectable = folkmoot_chat::tombstones(&*world.store, &ops, &row).unwrap();
        assert!(collectable.rows.is_empty());
        assert_eq!(groups_with(&mut bob, "sre").await, 1);

        let mut removal = ann.entry(ops, Kind::Leave, Bytes::new());
        removal.subject = bob.user();
        ann.send(removal).await;
        assert_eq!(groups_with(&mut bob, "sre").await, 0, "Ann has removed him");
    }
}

/// Ann, the applicant Bob, an open group, and the group that he has asked to join.
async fn with_applicant() -> (Arc<World>, Client, Client, GroupId, GroupId) {
    let (world, mut ann, general) = cluster().await;
    turn_on(&world, &[]);
    let staff = ann.create("staff", |new| new.open = false).await;
    let secret = Bytes::from_static(&[7; limits::SECRET_LEN]);
    let link = Request::ChangeInvite(ChangeInvite {
        group: staff.to_bytes(),
        secret: secret.clone(),
        approval: true,
        ..ChangeInvite::default()
    });
    assert_matches!(ann.call(link).await, Body::Invites(_));
    give_kind(&world, "bob", kinds::APPLICANT, 0).await;
    let bob = Client::connect(&world, "bob").await;
    let request = command::Op::AskToJoin(AskToJoin {
        user: bob.user(),
        pass: secret,
        name: "bob".into(),
        reason: String::new(),
    });
    world.propose(staff, request).await.unwrap();
    (world, ann, bob, general, staff)
}

#[tokio::test(start_paused = true)]
async fn an_admin_accepts_an_applicant_by_inviting_them_where_they_have_asked() {
    let (world, mut ann, mut bob, _, staff) = with_applicant().await;
    let other = ann.create("other", |new| new.open = false).await;
    for (group, kind) in [(other, kinds::APPLICANT), (staff, "")] {
        let invite = Request::ChangeInvite(ChangeInvite {
            group: group.to_bytes(),
            user: bob.user(),
            ..ChangeInvite::default()
        });
        assert_matches!(ann.call(invite).await, Body::Invites(_));
        let join = Request::JoinBy(JoinBy {
            group: group.to_bytes(),
            ..JoinBy::default()
        });
        assert_matches!(bob.call(join).await, Body::Joined(joined) if joined.seq > 0);
        let person = kinds::person(&*world, bob.user.unwrap()).await;
        assert_eq!(person.unwrap().kind, kind);
    }
}

#[tokio::test(start_paused = true)]
async fn an_admin_accepts_an_applicant_by_adding_them_where_they_have_asked() {
    let (world, mut ann, bob, general, staff) = with_applicant().await;
    for (group, kind) in [(general, kinds::APPLICANT), (staff, "")] {
        let added = add(&mut ann, group, &bob);
        assert_matches!(ann.call(added).await, Body::Sent(sent) if sent.seq > 0);
        let person = kinds::person(&*world, bob.user.unwrap()).await;
        assert_eq!(person.unwrap().kind, kind);
    }
}

#[tokio::test(start_paused = true)]
async fn who_was_removed_before_the_team_or_before_the_upgrade_stays_out() {
    for is_upgraded in [true, false] {
        let world = World::new();
        let mut ann = Client::connect(&world, "ann").await;
        let bob = Client::connect(&world, "bob").await;
        if is_upgraded {
            raise_apply_version(&world, &ann).await;
        }
        let staff = ann.create("staff", |new| new.open = false).await;
        let added = add(&mut ann, staff, &bob);
        assert_matches!(ann.call(added).await, Body::Sent(_));
        sleep(MOMENT).await;
        let mut removal = ann.entry(staff, Kind::Leave, Bytes::new());
        removal.subject = bob.user();
        ann.send(removal).await;
        let user = bob.user.unwrap();
        collect(&world, staff, RowKey::Member(user)).await;
        collect(&world, user.self_group(), RowKey::Listed(staff)).await;
        if !is_upgraded {
            assert_eq!(world.row(staff, RowKey::Followed(user)).await, Ok(None));
            raise_apply_version(&world, &ann).await;
        }
        assert_eq!(team::note_former_members(&*world, staff).await, Ok(true));
        turn_on(&world, &[staff]);
        for (who, groups) in [("bob", 0), ("cat", 1)] {
            let mut client = Client::connect(&world, who).await;
            assert_eq!(own_groups(&mut client).await, groups, "{who}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn without_kinds_a_person_can_be_admitted_but_not_restricted() {
    let (world, ann, _) = cluster().await;
    let is_taken = |kind: &str, until_ms| {
        kinds::change(
            &*world,
            ann.user.unwrap(),
            Some(kind.into()),
            Some(until_ms),
        )
        .is_ok()
    };
    assert!(is_taken("", 0) && is_taken(kinds::MEMBER, 0));
    assert!(!is_taken(kinds::GUEST, 0) && !is_taken(kinds::MEMBER, 5));
}
