//! Adds to `Welcome` and `Activated` the answers to a client's usual next requests. The edge omits
//! a slow or large answer, and the client then sends that request.

use folkmoot_actions::profile::profile_content;
use folkmoot_wire::limits::room::{
    OPENING_ADMINS, OPENING_BYTES, OPENING_WAIT, OPENINGS, WELCOME_OWN_BYTES,
};
use folkmoot_wire::proto::{
    Activated, Contacts, GetInbox, GetMembers, GetOpening, GetResponses, Hello, Member,
    MemberOrder, Opening, OwnKeys, OwnStates, Person, Resume, Role, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, limits};
use futures_util::future::join_all;
use prost::Message;
use tokio::time::timeout;

use super::arguments::group_id;
use super::{contacts, groups, keys, members, people, private, responses, threads};
use crate::session::Session;

/// Adds the openings (the data needed to show a group) that the client has requested. The groups
/// must already be live: the session would otherwise miss the changes between this read and its
/// first push.
pub(crate) async fn add_openings(session: &Session, asked: &[Resume], replies: &mut [Activated]) {
    let mut reads = Vec::new();
    for (resume, reply) in asked.iter().zip(replies) {
        if let Some(wanted) = &resume.opening
            && reads.len() < OPENINGS
            && reply.error.is_none()
        {
            reads.push(async move {
                reply.opening = if_in_time(opening(session, &resume.group, wanted)).await;
            });
        }
    }
    join_all(reads).await;
}

/// Returns the result of `read`, or `None` if it fails or takes longer than [`OPENING_WAIT`].
async fn if_in_time<T>(read: impl Future<Output = Result<T, Fault>>) -> Option<Box<T>> {
    timeout(OPENING_WAIT, read).await.ok()?.ok().map(Box::new)
}

/// Reads the data that a client needs to show a group. If that exceeds [`OPENING_BYTES`], it drops
/// the reactions and reply counts, and fails if the rest is still too large.
async fn opening(session: &Session, group: &[u8], wanted: &GetOpening) -> Result<Opening, Fault> {
    let group = group_id(group)?;
    // This checks that the user is a member or a watcher.
    let info = groups::group_info(session, group).await?;
    let is_member = info.me.is_some();
    let members = info.value.as_ref().map_or(0, |value| value.member_count);
    let newest = info.head.as_ref().map_or(0, |head| head.seq);
    let cluster_port = session.port();
    let (profile, scheduled, admins, responses, inbox) = tokio::try_join!(
        biased;
        cluster_port.row(group, RowKey::Profile),
        cluster_port.row(group, RowKey::Scheduled(session.user)),
        async {
            match is_member && members > limits::SMALL_GROUP {
                true => admins(session, group).await,
                false => Ok(Vec::new()),
            }
        },
        async {
            let count = limits::RESPONSES.min(wanted.responses.into());
            if count == 0 {
                return Ok(None);
            }
            let range = GetResponses {
                group: group.to_bytes(),
                from: newest.saturating_sub(count) + 1,
                to: newest,
            };
            let found = responses::responses(session, &range).await?;
            Ok(Some((range.from, found)))
        },
        async {
            let groups = vec![group.to_bytes()];
            match is_member && wanted.inbox {
                true => threads::inbox(session, &GetInbox { groups }).await.map(Some),
                false => Ok(None),
            }
        },
    )?;
    // Self groups have no profile.
    let profile = profile.and_then(|row| profile_content(&group, &row));
    let profile = profile.unwrap_or_default();
    let is_known = !profile.version.is_empty() && profile.version == wanted.profile_version;
    let (responses_from, responses) = responses.unzip();
    let mut opening = Opening {
        info: Some(info),
        profile: (!is_known).then_some(profile),
        admins,
        responses,
        responses_from: responses_from.unwrap_or(0),
        inbox,
        has_scheduled: is_member
            && matches!(
                scheduled.and_then(|row| row.value),
                Some(row::Value::Scheduled(value)) if !value.messages.is_empty()
            ),
    };
    if opening.encoded_len() > OPENING_BYTES {
        (opening.responses, opening.responses_from) = (None, 0);
    }
    match opening.encoded_len() <= OPENING_BYTES {
        true => Ok(opening),
        false => Err(Code::TooLarge.into()),
    }
}

async fn admins(session: &Session, group: GroupId) -> Result<Vec<Member>, Fault> {
    let mut admins = Vec::new();
    for role in [Role::Owner, Role::Admin] {
        let request = GetMembers {
            group: group.to_bytes(),
            limit: OPENING_ADMINS,
            order: MemberOrder::Role as i32,
            role: role as i32,
            ..GetMembers::default()
        };
        admins.extend(members::page(session, group, &request).await?.members);
    }
    Ok(admins)
}

/// The fields of `Welcome` about the user.
#[derive(Default)]
pub(crate) struct OwnData {
    pub(crate) own: Option<Box<OwnStates>>,
    pub(crate) contacts: Option<Box<Contacts>>,
    pub(crate) me: Option<Box<Person>>,
    pub(crate) keys: Option<Box<OwnKeys>>,
}

/// Reads those fields of [`OwnData`] that `hello` requests.
pub(crate) async fn own_data(session: &Session, hello: &Hello) -> OwnData {
    let (own, contacts, me, keys) = tokio::join!(
        biased;
        async {
            let request = hello.own.as_ref()?;
            let own = if_in_time(after_following(session, private::states(session, request)));
            own.await.filter(|own| own.encoded_len() <= WELCOME_OWN_BYTES)
        },
        async {
            let request = hello.contacts.as_ref()?;
            let list = if_in_time(after_following(session, contacts::list(session, request)));
            list.await.filter(|list| list.encoded_len() <= WELCOME_OWN_BYTES)
        },
        async {
            hello.me.then_some(())?;
            if_in_time(people::own_details(session)).await
        },
        async {
            hello.keys.then_some(())?;
            let keys = if_in_time(after_following(session, keys::current_own_keys(session)));
            keys.await.filter(|keys| keys.encoded_len() <= WELCOME_OWN_BYTES)
        },
    );
    OwnData {
        own,
        contacts,
        me,
        keys,
    }
}

/// Makes the node follow the user's self group and then runs `read`, so that each later change is
/// pushed.
async fn after_following<T>(
    session: &Session,
    read: impl Future<Output = Result<T, Fault>>,
) -> Result<T, Fault> {
    let subscriptions = &session.core.subscriptions;
    let subscription = subscriptions.subscribe(session.user.self_group()).await?;
    let _ = session.own_list.set(subscription);
    read.await
}
