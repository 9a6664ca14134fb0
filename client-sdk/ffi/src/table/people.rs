//! This user, other users, friends and blocks.

use std::collections::BTreeMap;

use bytes::Bytes;
use folkmoot_client::proto::{DirectoryEntry, PushOffer, QuietTime};
use folkmoot_client::{Card, Client, Contact, Details, Presence, UserId};
use futures_util::stream::try_unfold;

use crate::datum::Time;
use crate::failure::Result;
use crate::feed::{Stream, persist};
use crate::lines::lines;
use crate::push::PushRegistration;

lines! { shared;
    on client: Client, needs Client {
        /// Waits up to 30 seconds for a session, and returns the id of this user.
        connect() -> UserId = shared.connected().await.map(|()| client.user())?;
    }

    on client: Client, needs Turn {
        /// The id of the user with this `sub`, if that user has signed in before.
        find_user(subject: String) -> Option<UserId> =
            client.people().find(subject).await?.map(|(user, _)| user);
        /// Users by their ids. Those whose home is unreachable are missing.
        people(users: Vec<UserId>) -> BTreeMap<UserId, (UserId, Details)> =
            client.people().details(&users).await?.into_iter().map(|person| (person.0, person)).collect();
        /// The colleagues whose name contains `search`, if the cluster is a team.
        colleagues(search: String = "") -> Vec<(UserId, DirectoryEntry)> = client.colleagues(&search).await?;
        /// Sets the name of this user. `find_user` does not find an `unlisted` user. With
        /// `friends_only`, only friends begin a direct chat with this user, or add this user to groups.
        /// Both stay as they are unless you pass them.
        set_name(name: String, unlisted: Option<bool> = None, friends_only: Option<bool> = None) = {
            let mut card = Card::named(name);
            (card.unlisted, card.friends_only) = (unlisted, friends_only);
            client.people().set_card(card).await?
        };
        /// Sets the status of this user: at most 140 characters.
        set_status(status: String) = client.people().set_status(status).await?;
        /// While receipts are off, others do not learn what this user has read, and the reverse.
        set_receipts(#[swift = "on"] on: bool) = client.people().set_receipts(on).await?;
        /// Replaces the time without push notifications: each day between two minutes since midnight
        /// in a `zone` such as `Europe/Berlin`, and `until` a time. Without arguments, removes it.
        set_quiet_time(
            from_minute: u32 = 0, to_minute: u32 = 0, zone: String = "UTC", until: Option<Time> = None,
        ) = {
            let until_ms = Time::or_zero(until);
            let time = QuietTime { from_minute, to_minute, zone, until_ms, ..QuietTime::default() };
            let is_set = from_minute != to_minute || until.is_some();
            client.people().set_quiet_time(is_set.then_some(time)).await?
        };
        /// The friends, requests, invitations and blocked users, and then each later list.
        watch_contacts() -> Stream<Vec<Contact>> = contacts(client).await?;
        /// Asks a user to become friends. If that user has asked too, both are friends at once.
        ask_friend(user: UserId, greeting: String = "") -> Contact =
            client.people().ask(user, greeting).await?;
        /// Accepts the request of a user.
        accept_friend(user: UserId) -> Contact = client.people().answer(user, true).await?;
        /// Ends a friendship, declines a request, or withdraws this user's own.
        remove_friend(user: UserId) = client.people().answer(user, false).await?;
        /// Gives a user a name that nobody else sees. An empty one removes it.
        set_remark(#[swift = "of"] user: UserId, #[swift = "to"] remark: String) =
            client.people().remark(user, remark).await?;
        /// Blocks a user, or no longer does. A blocked user cannot write to this user directly, or add
        /// this user to groups.
        block(user: UserId, on: bool = true) = client.people().block(user, on).await?;
        /// Which of these friends or colleagues are online, and then each later state. The list is
        /// empty while there is no connection.
        watch_presence(#[swift = "users"] users: Vec<UserId>) -> Stream<Vec<Presence>> = {
            let own_group = client.group(client.user().self_group());
            shared.presence.watch(client, own_group, None, Some(users))
        };
        /// The kinds of push notifications that the cluster can send.
        push_services() -> PushOffer = client.push_offer().await?;
        /// Internal: for `register_push`.
        register_device(
            service: String, token: String, key: Bytes, language: String,
            app: Option<String> = None, is_sandbox: bool = false, call_token: Option<String> = None,
        ) = {
            let registration =
                PushRegistration { service, token, key: key.into(), language, app, is_sandbox, call_token };
            client.register_push(registration.device()?).await?
        };
        /// Ends the push notifications of this device.
        remove_push() = client.remove_push().await?;
    }
}

async fn contacts(client: Client) -> Result<Stream<Vec<Contact>>> {
    let people = client.people();
    let first = (client, persist(|| people.contacts()).await?, false);
    let lists = try_unfold(first, |(client, mut contacts, waits)| async move {
        if waits && contacts.next().await.is_none() {
            // This fails with the reason of the end.
            client.stored().await?;
            return Ok(None);
        }
        Ok(Some((contacts.list().to_vec(), (client, contacts, true))))
    });
    Ok(Stream::of_states(lists))
}
