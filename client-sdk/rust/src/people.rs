//! The names, pictures and other details of users.

use std::collections::BTreeMap;

use bytes::Bytes;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{
    self, Attachment, FindUser, GetDetails, GetPeople, QuietTime, SetCard, UpdateDetails,
};
use folkmoot_wire::{UserId, limits, text};

use crate::app_data::{self, AppData};
use crate::client::Client;
use crate::error::Result;
use crate::faces::{Face, FaceChanges};
use crate::files::{Download, Upload};

/// What other users see of a user.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Card {
    /// The name, at most 64 characters. Empty: the nick in the user's token.
    pub name: String,
    /// Whether to hide this user from [`People::find`]. `None` keeps the current setting.
    pub unlisted: Option<bool>,
    /// Whether only friends can begin a direct chat with this user and add this user to groups.
    /// `None` keeps the current setting.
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

/// All that other users can see of a user.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Details {
    /// The name. May be empty.
    pub name: String,
    /// The picture, for [`People::download_picture`]. Empty: none.
    pub picture: Bytes,
    /// A line that the user has chosen. May be empty.
    pub status: String,
    /// The application's own data. Only the application's server can change it.
    pub data: Option<AppData>,
    /// Whether the user has turned [receipts](People::set_receipts) off. Reported only in a user's
    /// own details.
    pub hides_receipts: bool,
    /// The user is disabled, and so reads no messages.
    pub disabled: bool,
    /// The account was deleted, and has no name.
    pub erased: bool,
    /// The kind of the user, such as `guest`. Empty in a cluster without kinds.
    pub kind: String,
    /// When the user's access to the cluster expires, in milliseconds since 1970. 0: never.
    pub until_ms: u64,
    /// The time during which the user wants no notifications. Reported only in a user's own
    /// details.
    pub quiet_time: Option<QuietTime>,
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
        let (known, others) = self.client.faces().find(users);
        let names = known.into_iter().map(|(user, face)| (user, face.name));
        let mut names: BTreeMap<UserId, String> = names.collect();
        for users in others.chunks(limits::PEOPLE) {
            let users = users.iter().map(UserId::to_bytes).collect();
            names.extend(
                self.request(Request::GetPeople(GetPeople { users }))
                    .await?,
            );
        }
        Ok(names)
    }

    /// The names and pictures of users, for a screen. With
    /// [`ClientBuilder::faces`](crate::ClientBuilder::faces), the edge pushes them for the senders
    /// in a large group, so that these need no request. Users whose home is unreachable are
    /// missing.
    ///
    /// # Errors
    /// When no edge answered in time.
    pub async fn faces(&self, users: &[UserId]) -> Result<BTreeMap<UserId, Face>> {
        if self.client.shared().open_groups.has_large() {
            self.client.faces().wait_for(users).await;
        }
        let (mut faces, others) = self.client.faces().find(users);
        for (user, details) in self.details(&others).await? {
            let face = Face {
                name: details.name,
                picture: details.picture,
                erased: details.erased,
            };
            faces.insert(user, face);
        }
        Ok(faces)
    }

    /// Subscribes to the names and pictures that the edge pushes from now on, such as the new name
    /// of a member of an active group. Needs [`ClientBuilder::faces`](crate::ClientBuilder::faces).
    #[must_use]
    pub fn face_changes(&self) -> FaceChanges {
        self.client.faces().changes(self.client.events())
    }

    /// Name, picture, status and data of users. Users whose home is unreachable are missing.
    ///
    /// # Errors
    /// When no edge answered in time.
    pub async fn details(&self, users: &[UserId]) -> Result<BTreeMap<UserId, Details>> {
        let mut all = BTreeMap::new();
        for users in users.chunks(limits::PEOPLE) {
            let users = users.iter().map(UserId::to_bytes).collect();
            let request = Request::GetDetails(GetDetails { users });
            let found: proto::People = self.client.request(request).await?;
            let people = found.people;
            all.extend(people.into_iter().filter_map(|person| {
                let details = Details {
                    name: person.name,
                    picture: person.picture,
                    status: person.status,
                    hides_receipts: person.hides_receipts,
                    disabled: person.disabled,
                    erased: person.erased,
                    kind: person.kind,
                    until_ms: person.until_ms,
                    quiet_time: person.quiet_time,
                    data: app_data::parse(&person.data),
                };
                Some((UserId::from_slice(&person.user).ok()?, details))
            }));
        }
        Ok(all)
    }

    /// Reads the [picture](Details::picture) of a user.
    ///
    /// # Errors
    /// When the user has another picture by now, or as [`Group::download`](crate::Group::download).
    pub async fn download_picture(&self, user: UserId, picture: &[u8]) -> Result<Download> {
        self.client.group(user.self_group()).download(picture).await
    }

    /// Uploads this user's profile picture, which all users can see. `None` removes it.
    ///
    /// # Errors
    /// When the file is no picture, or as [`Group::upload`](crate::Group::upload).
    pub async fn set_picture(&self, picture: Option<&mut Upload>) -> Result<()> {
        let self_group = self.client.group(self.client.user().self_group());
        let picture = match picture {
            Some(upload) => self_group.upload(upload).await?,
            None => Attachment::default(),
        };
        let update = UpdateDetails {
            picture: Some(picture),
            ..UpdateDetails::default()
        };
        self.update(Request::UpdateDetails(update)).await
    }

    /// Sets the status of this user: a line of at most 140 characters.
    ///
    /// # Errors
    /// When it is too long, or no edge answered in time.
    pub async fn set_status(&self, status: impl Into<String>) -> Result<()> {
        let update = UpdateDetails {
            status: Some(status.into()),
            ..UpdateDetails::default()
        };
        text::check_length("status", update.status(), limits::STATUS_MAX)?;
        self.update(Request::UpdateDetails(update)).await
    }

    /// Turns delivery and read receipts on or off, for all devices. While they are off, others do
    /// not see this user's receipts, and this user does not see theirs.
    ///
    /// # Errors
    /// When no edge answered in time.
    pub async fn set_receipts(&self, on: bool) -> Result<()> {
        let update = UpdateDetails {
            hides_receipts: Some(!on),
            ..UpdateDetails::default()
        };
        self.update(Request::UpdateDetails(update)).await
    }

    /// Sets the quiet time, during which none of this user's devices gets push notifications.
    /// `None` removes it.
    ///
    /// # Errors
    /// When a value is not a valid minute of the day, or no edge answered in time.
    pub async fn set_quiet_time(&self, time: Option<QuietTime>) -> Result<()> {
        let update = UpdateDetails {
            quiet_time: Some(time.unwrap_or_default()),
            ..UpdateDetails::default()
        };
        self.update(Request::UpdateDetails(update)).await
    }

    /// Finds a user by the id that the application uses, the `sub` of its tokens. Returns the
    /// user's id and name, or `None` if no user is found.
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
        self.update(request).await
    }

    /// Sends a change of this user's details, and drops their cached name and picture.
    async fn update(&self, request: Request) -> Result<()> {
        self.client.request::<()>(request).await?;
        self.client.faces().forget(self.client.user());
        Ok(())
    }

    /// Sends a request that the edge answers with users, and returns their ids and names.
    async fn request(&self, request: Request) -> Result<Vec<(UserId, String)>> {
        let found: proto::People = self.client.request(request).await?;
        Ok(found
            .people
            .into_iter()
            .filter_map(|one| Some((UserId::from_slice(&one.user).ok()?, one.name)))
            .collect())
    }
}
