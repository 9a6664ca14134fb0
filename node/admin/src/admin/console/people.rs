//! Finds and shows people.

use std::collections::BTreeMap;

use axum::Json;
use axum::extract::{Path, Query};
use bytes::Bytes;
use folkmoot_actions::access::notified_devices;
use folkmoot_actions::kinds;
use folkmoot_cluster::questions;
use folkmoot_ops::api::people::{
    Membership, MembershipList, MembershipQuery, NameSearch, NotifiedDevice, NotifiedMessages,
    Person, PersonDetails, PersonIdentity, PersonList, PersonPresence, PushTest, SignedInDevice,
    TestedDevice,
};
use folkmoot_ports::ReadPort;
use folkmoot_push::{notifies_about, service_of};
use folkmoot_wire::proto::push_target::Service;
use folkmoot_wire::proto::{
    AccountSession, CredentialsValue, GroupValue, MemberValue, NotifyAbout, PersonValue, Provider,
    ProviderIdentity, PushDevice, Row, row,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits, providers};
use futures_util::future::join_all;
use reqwest::Url;

use super::connections::recent_requests;
use super::groups::group_role;
use super::lookup::{Lookup, bad_page, next_page, page_start};
use super::notifications::{self, Conversation, Device, Facts};
use super::search::{self, PAGE};
use crate::access::{self, Caller};
use crate::admin::credentials::leaves_behind;
use crate::admin::state::{AdminState, Answer};
use crate::report::answers::{self, Calls, PersonReport};

/// Maximum number of conversations whose settings are read to explain a person's notifications.
const CONVERSATIONS_READ: u32 = 200;

pub(in crate::admin) async fn search(
    admin: AdminState,
    Query(query): Query<NameSearch>,
) -> Answer<PersonList> {
    let lookup = Lookup::new(&admin);
    let (found, next) = search::find(&lookup, &query, true).await?;
    let mut reads = Vec::new();
    for (group, found) in found {
        let person = found.person.unwrap_or_default();
        reads.extend(group.self_user().map(|user| listed(&lookup, user, person)));
    }
    let mut people = join_all(reads).await;
    people.sort_by_cached_key(|person| person.name.to_lowercase());
    Ok(Json(PersonList {
        people,
        next: next_page(&next),
        unreached: lookup.unreached(),
    }))
}

async fn listed(lookup: &Lookup<'_>, user: UserId, person: PersonValue) -> Person {
    let credentials = credentials(lookup, user).await;
    shown_person(lookup, user, &person, credentials.as_ref())
}

async fn credentials(lookup: &Lookup<'_>, user: UserId) -> Option<CredentialsValue> {
    let row = lookup.row(user.self_group(), RowKey::Credentials).await;
    row.ok()??.content()
}

fn shown_person(
    lookup: &Lookup<'_>,
    user: UserId,
    person: &PersonValue,
    credentials: Option<&CredentialsValue>,
) -> Person {
    // Without an account, the `sub` is the name under which the application knows the person.
    let sign_in_name = credentials.map_or(&person.sub, |credentials| &credentials.name);
    let state = lookup.placement.state();
    Person {
        id: user.to_string(),
        name: person.name.clone(),
        sign_in_name: (!sign_in_name.is_empty()).then(|| sign_in_name.clone()),
        has_account: credentials.is_some(),
        email: credentials.and_then(email).cloned(),
        identities: credentials
            .map(|account| identities(lookup, account))
            .unwrap_or_default(),
        role: access::role_of(state, user),
        disabled: person.disabled,
        erased: person.erased_ms > 0,
        kind: kinds::are_in_use(state).then(|| kinds::kind_of(state, person).to_owned()),
        until_ms: (person.until_ms > 0).then_some(person.until_ms),
        region: lookup.region_name(user.region()).to_owned(),
    }
}

/// Returns the email address that the person has entered, or else one from an identity provider.
fn email(account: &CredentialsValue) -> Option<&String> {
    let of_providers = account.identities.iter().map(|held| &held.email);
    let mut all = [&account.email].into_iter().chain(of_providers);
    all.find(|email| !email.is_empty())
}

/// The identities of the account at providers.
fn identities(lookup: &Lookup<'_>, account: &CredentialsValue) -> Vec<PersonIdentity> {
    let describe = |held: ProviderIdentity| {
        let state = lookup.placement.state();
        let has_it = |provider: &&Provider| {
            providers::realm(provider) == held.realm || provider.subs_realm == held.realm
        };
        let present = state.providers.iter().find(has_it);
        let provider = present.or_else(|| state.former_providers.iter().rfind(has_it));
        let otherwise = if held.provider.is_empty() {
            &held.realm
        } else {
            &held.provider
        };
        PersonIdentity {
            provider: provider
                .map_or(otherwise, |provider| &provider.name)
                .clone(),
            removed: present.is_none(),
            sub: held.sub,
            name: held.name,
            user_name: held.user_name,
            email: held.email,
        }
    };
    providers::identities(account)
        .into_iter()
        .map(describe)
        .collect()
}

/// Finds a person by name or user id, and reads their row.
pub(super) async fn find(lookup: &Lookup<'_>, id: &str) -> Result<(UserId, PersonValue), Fault> {
    let nobody = || Fault::new(Code::NotFound, "there is no person with this id");
    let user = lookup.person(id).await?;
    if let Some(row::Value::Person(person)) = lookup.row(user.self_group(), RowKey::Person).await? {
        return Ok((user, person));
    }
    // A new user has no `Person` row yet, so check whether their self group exists.
    let group = lookup.row(user.self_group(), RowKey::Group).await?;
    group
        .map(|_| (user, PersonValue::default()))
        .ok_or_else(nobody)
}

pub(in crate::admin) async fn show(
    admin: AdminState,
    caller: Caller,
    Path(id): Path<String>,
) -> Answer<PersonDetails> {
    let lookup = Lookup::new(&admin);
    let (user, person) = find(&lookup, &id).await?;
    let own = user.self_group();
    let (credentials, sessions, push, conversations, blocked_people, reports) = tokio::join!(
        credentials(&lookup, user),
        lookup.in_group(own, admin.running.sign_in.sessions(user)),
        lookup.row(own, RowKey::Push),
        conversations(&lookup, user),
        blocked_people(&lookup, user),
        reports(&lookup, user),
    );
    let devices = match push? {
        Some(row::Value::Push(push)) => push.devices,
        _ => Vec::new(),
    };
    let devices = notified_devices(&*lookup.cluster.cluster_port, user, devices);
    let devices = lookup.in_group(own, devices).await?;
    let is_in_use = reports.iter().find_map(|report| report.is_in_use);
    let mut calls = calls_by_device(&reports);
    let push = admin.running.node.push.as_ref();
    let services = push.map(|push| push.services()).unwrap_or_default();
    let (is_alone, conversations) = conversations?;
    let mut facts = Facts {
        is_disabled: person.disabled,
        is_in_use: is_in_use == Some(true),
        conversations,
        is_alone,
        blocked_people: blocked_people?,
        ..Facts::default()
    };
    let mut push_devices = Vec::new();
    for device in &devices {
        let calls = calls.remove(&device.device.to_string()).unwrap_or_default();
        let service = device.target.as_ref().map_or("other", |target| {
            push.map_or(service_of(target), |push| push.service_of(target))
        });
        push_devices.push(notified_device(device, service, &calls));
        facts.devices.push(Device {
            service,
            is_set_up: services.contains(&service),
            calls,
        });
    }
    let removed = calls.values().filter_map(Calls::failure);
    facts.removed_devices = removed.map(str::to_owned).collect();
    Ok(Json(PersonDetails {
        person: shown_person(&lookup, user, &person, credentials.as_ref()),
        presence: match is_in_use {
            Some(true) => PersonPresence::InUse,
            Some(false) => PersonPresence::Away,
            None => PersonPresence::Unknown,
        },
        devices: sessions?.iter().map(signed_in_device).collect(),
        push_devices,
        leaves_behind: leaves_behind(
            &caller,
            lookup.placement.state(),
            user,
            lookup.cluster.wall_ms(),
        ),
        notifications: notifications::explain(&person.name, &facts),
        status: person.status,
        unreached: lookup.unreached(),
    }))
}

fn signed_in_device(session: &AccountSession) -> SignedInDevice {
    SignedInDevice {
        id: format!("{:016x}", session.id),
        device: session.device.clone(),
        created_ms: session.created_ms,
        used_ms: session.used_ms,
        provider: (!session.provider.is_empty()).then(|| session.provider.clone()),
    }
}

/// Describes a push device for the console. Leaves out its token and keys, with which others could
/// notify the device.
fn notified_device(device: &PushDevice, service: &str, calls: &Calls) -> NotifiedDevice {
    let target = device.target.clone().unwrap_or_default();
    let url: Option<Url> = match &target.service {
        Some(Service::Web(web)) => web.endpoint.parse().ok(),
        _ => None,
    };
    NotifiedDevice {
        device: device.device.to_string(),
        service: service.to_owned(),
        host: url.as_ref().and_then(Url::host_str).map(str::to_owned),
        language: target.language,
        hide_text: target.hide_text,
        requests: recent_requests(calls),
    }
}

/// Collects the reports of all nodes about a person. Any node may have sent them notifications, as
/// a leader of their home shard or as a test.
async fn reports(lookup: &Lookup<'_>, user: UserId) -> Vec<PersonReport> {
    let mut reports = Vec::new();
    let id = user.to_string();
    for (node, answer) in questions::ask_all(lookup.cluster, answers::PERSON, &id).await {
        match answer {
            Ok(report) => reports.push(report),
            Err(_) => lookup.missed_node(node),
        }
    }
    reports
}

fn calls_by_device(reports: &[PersonReport]) -> BTreeMap<String, Calls> {
    let mut all: BTreeMap<String, Calls> = BTreeMap::new();
    for (device, calls) in reports.iter().flat_map(|report| &report.push_calls) {
        let known = all.entry(device.clone()).or_default();
        *known = Calls::latest([&*known, calls].into_iter());
    }
    all
}

/// Reads a page of rows of one kind from the user's self group, which holds their private data.
/// Returns the rows and the cursor of the next page.
async fn own_rows(
    lookup: &Lookup<'_>,
    user: UserId,
    kind: RowKind,
    (after, limit): (Bytes, u32),
) -> Result<(Vec<Row>, Bytes), Fault> {
    let own = user.self_group();
    let rows = lookup
        .cluster
        .cluster_port
        .rows(own, Some(kind), after, limit);
    lookup.in_group(own, rows).await
}

async fn blocked_people(lookup: &Lookup<'_>, user: UserId) -> Result<usize, Fault> {
    let page = (Bytes::new(), limits::PAGE_ROWS);
    let (rows, _) = own_rows(lookup, user, RowKind::Contact, page).await?;
    let is_blocked =
        |row: &&Row| matches!(&row.value, Some(row::Value::Contact(contact)) if contact.blocked);
    Ok(rows.iter().filter(is_blocked).count())
}

/// Returns a page of the person's groups, without those that they have left, and the cursor of the
/// next page.
async fn group_ids(
    lookup: &Lookup<'_>,
    user: UserId,
    page: (Bytes, u32),
) -> Result<(Vec<GroupId>, Bytes), Fault> {
    let (rows, next) = own_rows(lookup, user, RowKind::Listed, page).await?;
    let id = |row: Row| match (RowKey::from_slice(&row.key), row.value) {
        (Ok(RowKey::Listed(group)), Some(row::Value::Listed(value))) if value.listed => Some(group),
        _ => None,
    };
    let ids = rows.into_iter().filter_map(id);
    Ok((ids.filter(|id| id.self_user().is_none()).collect(), next))
}

/// Reads a group and the user's member row in it. Returns `None` if the group does not answer or
/// has no such row.
async fn membership(
    lookup: &Lookup<'_>,
    user: UserId,
    group: GroupId,
) -> Option<(GroupValue, MemberValue)> {
    match tokio::join!(lookup.group(group), lookup.row(group, RowKey::Member(user))) {
        (Ok(value), Ok(Some(row::Value::Member(member)))) => Some((value, member)),
        _ => None,
    }
}

/// Returns whether the person has no conversations at all, and their settings in the conversations
/// that could be read.
async fn conversations(
    lookup: &Lookup<'_>,
    user: UserId,
) -> Result<(bool, Vec<Conversation>), Fault> {
    let (ids, next) = group_ids(lookup, user, (Bytes::new(), CONVERSATIONS_READ)).await?;
    let is_alone = ids.is_empty() && next.is_empty();
    let mut reads = Vec::new();
    for id in ids {
        reads.push(conversation(lookup, user, id));
    }
    let found = join_all(reads).await.into_iter().flatten();
    Ok((is_alone, found.collect()))
}

async fn conversation(lookup: &Lookup<'_>, user: UserId, id: GroupId) -> Option<Conversation> {
    let (group, member) = membership(lookup, user, id).await?;
    let kept = lookup.row(user.self_group(), RowKey::Own(id)).await;
    let now_ms = lookup.cluster.wall_ms();
    (!group.dissolved).then(|| Conversation {
        id,
        group,
        own: member.self_.unwrap_or_default(),
        is_muted_for_now: matches!(kept, Ok(Some(row::Value::Own(kept))) if kept.muted_until_ms > now_ms),
    })
}

pub(in crate::admin) async fn groups(
    admin: AdminState,
    Path(id): Path<String>,
    Query(query): Query<MembershipQuery>,
) -> Answer<MembershipList> {
    let lookup = Lookup::new(&admin);
    let after = page_start(&query.page)?;
    if !after.is_empty() && !matches!(RowKey::from_slice(&after), Ok(RowKey::Listed(_))) {
        return Err(bad_page().into());
    }
    let (user, _) = find(&lookup, &id).await?;
    let (ids, next) = group_ids(&lookup, user, (after, PAGE as u32)).await?;
    let (mut reads, mut direct_chats) = (Vec::new(), 0);
    for id in ids {
        match id.is_direct() {
            true => direct_chats += 1,
            false => reads.push(shown_membership(&lookup, user, id)),
        }
    }
    let groups = join_all(reads).await;
    Ok(Json(MembershipList {
        groups,
        direct_chats,
        next: next_page(&next),
        unreached: lookup.unreached(),
    }))
}

async fn shown_membership(lookup: &Lookup<'_>, user: UserId, id: GroupId) -> Membership {
    let found = membership(lookup, user, id).await;
    let notify = found.as_ref().map(|(group, member)| {
        let own = member.self_.clone().unwrap_or_default();
        match notifies_about(group, &own) {
            NotifyAbout::Nothing => NotifiedMessages::Nothing,
            NotifyAbout::All if !own.muted => NotifiedMessages::All,
            _ => NotifiedMessages::Mentions,
        }
    });
    let role = found.as_ref().map(|(_, member)| group_role(member));
    let group = lookup.group_name(id, found.as_ref().map(|(group, _)| group));
    Membership {
        group,
        role,
        notify,
    }
}

pub(in crate::admin) async fn test_push(
    admin: AdminState,
    Path(id): Path<String>,
) -> Answer<PushTest> {
    let (user, _) = find(&Lookup::new(&admin), &id).await?;
    let push = admin.running.node.push.as_ref().ok_or(Code::Unavailable)?;
    let devices = push
        .test(user)
        .await?
        .into_iter()
        .map(|(device, error)| TestedDevice {
            device: device.to_string(),
            ok: error.is_none(),
            error,
        });
    Ok(Json(PushTest {
        devices: devices.collect(),
    }))
}
