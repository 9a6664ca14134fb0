//! The names of users.

use std::collections::BTreeMap;

use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{FindUser, GetPeople, SetCard};
use folkmoot_wire::{UserId, limits};

use crate::client::Client;
use crate::error::{Result, unexpected_answer};

/// What other users see of a user.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Card {
    /// The name, at most 64 characters. Empty: the nick in the user's token.
    pub name: String,
    /// Whether [`People::find`] does not find this user. `None`: as before.
    pub unlisted: Option<bool>,
    /// Whether only friends can begin a direct chat with this user and add this
    /// user to groups. `None`: as before.
    pub friends_only: Option<bool>,
}

impl Card {
    /// A card with this name.
    pub fn named(name: impl Into<String>) -> Self {
        Self {
            name: name.into(),
            unlisted: None,
            friends_only: None,
        }
    }
}

/// The users of the cluster.
///
/// ```no_run
/// # async fn run(client: folkmoot_client::Client) -> folkmoot_client::Result<()> {
/// use folkmoot_client::Card;
///
/// client.people().set_card(Card::named("Ann")).await?;
/// if let Some((bob, name)) = client.people().find("bob@example.org").await? {
///     println!("{name} is {bob}");
///     client.open_direct(bob).await?.send("hi").await?;
/// }
/// # Ok(()) }
/// ```
#[derive(Debug, Clone)]
pub struct People {
    pub(crate) client: Client,
}

impl Client {
    /// The users of the cluster, with their names.
    #[must_use]
    pub fn people(&self) -> People {
        People {
            client: self.clone(),
        }
    }
}

impl People {
    /// The names of users. Users without a name have an empty one.
    ///
    /// # Errors
    /// When no edge answered in time.
    pub async fn get(&self, users: &[UserId]) -> Result<BTreeMap<UserId, String>> {
        let mut names = BTreeMap::new();
        for users in users.chunks(limits::PEOPLE) {
            let users = users.iter().map(UserId::to_bytes).collect();
            names.extend(
                self.request(Request::GetPeople(GetPeople { users }))
                    .await?,
            );
        }
        Ok(names)
    }

    /// Finds a user by the id that the application uses, the `sub` of its
    /// tokens. Returns the user's id and name.
    ///
    /// # Errors
    /// When no edge answered in time, or after too many searches.
    pub async fn find(&self, subject: impl Into<String>) -> Result<Option<(UserId, String)>> {
        let subject = subject.into();
        let found = self
            .request(Request::FindUser(FindUser { subject }))
            .await?;
        Ok(found.into_iter().next())
    }

    /// Sets what other users see of this user.
    ///
    /// # Errors
    /// When the name is too long, or no edge answered in time.
    pub async fn set_card(&self, card: Card) -> Result<()> {
        let request = Request::SetCard(SetCard {
            name: card.name,
            unlisted: card.unlisted,
            friends_only: card.friends_only,
        });
        match self.client.call(request).await? {
            Body::Ok(_) => Ok(()),
            other => Err(unexpected_answer(&other)),
        }
    }

    async fn request(&self, request: Request) -> Result<Vec<(UserId, String)>> {
        match self.client.call(request).await? {
            Body::People(found) => Ok(found
                .people
                .into_iter()
                .filter_map(|one| Some((UserId::from_slice(&one.user).ok()?, one.name)))
                .collect()),
            other => Err(unexpected_answer(&other)),
        }
    }
}
