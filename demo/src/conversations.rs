//! Conversations for the chat app: in each region, one user of the first replayed log has direct
//! chats and a small group, besides the replayed groups. Their messages are what these users said
//! to each other in the log.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use folkmoot_client::{Card, Carrier, Client, Group, NewGroup, SendOptions};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use super::replay::Replay;
use super::script::{Act, Script, User};

/// How long to retry setting a user's name. A new cluster enables this feature within that time.
const NAME_WAIT: Duration = Duration::from_secs(60);
const RETRY_DELAY: Duration = Duration::from_millis(200);
/// Minimum number of lines for an exchange between two users to become a conversation.
const LINES_MIN: usize = 5;
/// Maximum number of direct chats of a user.
const DIRECT_MAX: usize = 3;
/// Maximum number of other members in a small group.
const FRIENDS_MAX: usize = 5;

/// A message of one user to another.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Line {
    /// The index of the message's step in the script.
    at: usize,
    from: User,
    to: User,
    /// The text, which begins with the name of the addressed user.
    text: String,
}

impl Line {
    /// The text without the leading name of the addressed user.
    fn said(&self) -> &str {
        let rest = self
            .text
            .split_once([':', ','])
            .map_or("", |(_, rest)| rest);
        rest.trim_start()
    }
}

/// The conversations of one user.
#[derive(Debug, PartialEq, Eq)]
struct Plan {
    user: User,
    /// The other users of the direct chats, with the messages.
    direct: Vec<(User, Vec<Line>)>,
    /// The other members of the small group.
    friends: Vec<User>,
    /// The messages of the group.
    group: Vec<Line>,
}

/// The planned conversations of one user in each region: the user with the most conversation
/// partners.
pub(super) struct Conversations {
    replay: Arc<Replay>,
    plans: Vec<Plan>,
}

impl Conversations {
    pub(super) fn of(replay: &Arc<Replay>) -> Self {
        let plans = match replay.groups.first() {
            Some(group) => plan(&group.script, replay.cluster.regions, |user| {
                replay.region_of(group, user)
            }),
            None => Vec::new(),
        };
        Self {
            replay: Arc::clone(replay),
            plans,
        }
    }

    /// The name with which the user of a region signs in, if the log has one there.
    pub(super) fn name(&self, region: usize) -> Option<String> {
        let group = self.replay.groups.first()?;
        let mut users = self.plans.iter().map(|plan| plan.user);
        let user = users.find(|user| self.replay.region_of(group, *user) == region)?;
        Some(self.replay.subject(group, user))
    }

    /// Creates all conversations and sends their messages.
    pub(super) async fn hold(self) -> anyhow::Result<()> {
        let mut talking = JoinSet::new();
        for plan in self.plans {
            talking.spawn(hold(Arc::clone(&self.replay), plan));
        }
        while let Some(held) = talking.join_next().await {
            held??;
        }
        Ok(())
    }
}

/// Creates the conversations of one user, and sends their messages.
async fn hold(replay: Arc<Replay>, plan: Plan) -> anyhow::Result<()> {
    let mut people = People {
        replay,
        clients: BTreeMap::new(),
    };
    for (other, lines) in &plan.direct {
        let peer = people.client(*other).await?.user();
        let chat = people.client(plan.user).await?.open_direct(peer).await?;
        for line in lines {
            people.say(&chat, line, line.said()).await?;
        }
    }
    if !plan.friends.is_empty() {
        let name = people.name(plan.user);
        let group = NewGroup {
            name: format!("{name} and friends"),
            nick: name,
            open: true,
            ..NewGroup::default()
        };
        let group = people.client(plan.user).await?.create_group(group).await?;
        for friend in &plan.friends {
            let nick = people.name(*friend);
            let client = people.client(*friend).await?;
            client.group(group.id()).join(nick).await?;
        }
        for line in &plan.group {
            people.say(&group, line, &line.text).await?;
        }
    }
    for (_, client) in people.clients {
        client.close().await;
    }
    Ok(())
}

/// The connected users of the first log.
struct People {
    replay: Arc<Replay>,
    clients: BTreeMap<User, Client>,
}

impl People {
    fn name(&self, user: User) -> String {
        self.replay.groups[0].script.users[user].clone()
    }

    async fn client(&mut self, user: User) -> anyhow::Result<Client> {
        if let Some(client) = self.clients.get(&user) {
            return Ok(client.clone());
        }
        let (replay, group) = (&self.replay, &self.replay.groups[0]);
        let region = replay.region_of(group, user);
        let subject = replay.subject(group, user);
        let builder = replay
            .dialers
            .builder_in(&replay.cluster, region, Carrier::Quic, &subject);
        let client = builder.await?.connect().await?;
        let named = async {
            while (client.people().set_card(Card::named(self.name(user))))
                .await
                .is_err()
            {
                sleep(RETRY_DELAY).await;
            }
        };
        timeout(NAME_WAIT, named).await.context("naming a user")?;
        self.clients.insert(user, client.clone());
        Ok(client)
    }

    async fn say(&mut self, group: &Group, line: &Line, text: &str) -> anyhow::Result<()> {
        let client = self.client(line.from).await?;
        let message = SendOptions::text(text);
        client.group(group.id()).send_with(message).await?;
        Ok(())
    }
}

/// Chooses a user for each region, and its conversations. `region_of` tells where a user is.
fn plan(script: &Script, regions: usize, region_of: impl Fn(User) -> usize) -> Vec<Plan> {
    let exchanges = exchanges(script);
    let partners = |user: User| {
        let with = exchanges
            .iter()
            .filter(move |(pair, _)| pair.contains(&user));
        with.map(move |(pair, lines)| (pair[usize::from(pair[0] == user)], lines))
    };
    let mut plans = Vec::new();
    let mut held = BTreeSet::new();
    for region in 0..regions {
        let here = (0..script.users.len()).filter(|user| region_of(*user) == region);
        // The name becomes a part of a link.
        let here = here.filter(|user| is_plain(&script.users[*user]));
        let Some(user) = here.max_by_key(|user| (partners(*user).count(), usize::MAX - user))
        else {
            continue;
        };
        let mut all: Vec<(User, &Vec<Line>)> = partners(user)
            .filter(|(other, _)| held.insert([user.min(*other), user.max(*other)]))
            .collect();
        all.sort_by_key(|(other, lines)| (usize::MAX - lines.len(), *other));
        let friends = all.split_off(all.len().min(DIRECT_MAX));
        let friends = &friends[..friends.len().min(FRIENDS_MAX)];
        let lines = friends.iter().flat_map(|(_, lines)| lines.iter().cloned());
        let mut group: Vec<Line> = lines.collect();
        group.sort_by_key(|line| line.at);
        plans.push(Plan {
            user,
            direct: all
                .into_iter()
                .map(|(other, lines)| (other, lines.clone()))
                .collect(),
            friends: friends.iter().map(|(other, _)| *other).collect(),
            group,
        });
    }
    plans
}

/// The messages that two users addressed to each other, for each pair of users that talked.
fn exchanges(script: &Script) -> BTreeMap<[User; 2], Vec<Line>> {
    let mut exchanges: BTreeMap<[User; 2], Vec<Line>> = BTreeMap::new();
    for (at, step) in script.steps.iter().enumerate() {
        let (Some(from), Act::Message { text, mention }) = (step.user, &step.act) else {
            continue;
        };
        let Some(to) = mention.filter(|to| *to != from) else {
            continue;
        };
        let line = Line {
            at,
            from,
            to,
            text: text.clone(),
        };
        if !line.said().is_empty() {
            let pair = [from.min(to), from.max(to)];
            exchanges.entry(pair).or_default().push(line);
        }
    }
    exchanges.retain(|pair, lines| {
        let has_spoken = |user: &User| lines.iter().any(|line| line.from == *user);
        lines.len() >= LINES_MIN && pair.iter().all(has_spoken)
    });
    exchanges
}

/// Whether a name has only characters that need no escape in an address.
fn is_plain(name: &str) -> bool {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_' | b'.');
    name.bytes().all(is_plain)
}
