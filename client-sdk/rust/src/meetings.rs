//! Groups that people in the same place create by typing the same four digits.

use std::time::Duration;

use folkmoot_wire::UserId;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{self, EnterMeeting, LeaveMeeting, Meet};
use tokio::time::sleep;

use crate::client::Client;
use crate::error::Result;
use crate::group::Group;

/// Interval between requests for who is in the meeting.
const INTERVAL: Duration = Duration::from_secs(2);

/// The position of a device. Nodes do not store it, and send it to no user.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Place(proto::Place);

impl Place {
    /// A position in degrees, and its inaccuracy in metres, as devices report it.
    #[must_use]
    pub fn new(latitude: f64, longitude: f64, accuracy: f64) -> Self {
        Self(proto::Place {
            latitude,
            longitude,
            accuracy,
        })
    }
}

/// Another person in a meeting.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Attendee {
    /// The user.
    pub user: UserId,
    /// The user's name. May be empty.
    pub name: String,
    /// Whether this person has entered the group.
    pub entered: bool,
}

/// People within about 50 metres who typed the same four digits. From the moment
/// at which the first one enters their group, the others can follow for three
/// minutes.
///
/// ```no_run
/// # async fn run(client: folkmoot_client::Client) -> folkmoot_client::Result<()> {
/// use folkmoot_client::Place;
///
/// let mut meeting = client.meet("4711", Place::new(52.52, 13.405, 10.0)).await?;
/// while meeting.people().is_empty() {
///     meeting.next().await?;
/// }
/// meeting.enter().await?.send("hi").await?;
/// # Ok(()) }
/// ```
#[derive(Debug)]
pub struct Meeting {
    client: Client,
    digits: String,
    place: Place,
    people: Vec<Attendee>,
    count: u32,
}

impl Client {
    /// Finds the people nearby who typed the same four digits.
    ///
    /// # Errors
    /// `invalid` for wrong digits or a position that is too inaccurate,
    /// `group_full` for the 501st person, and `too_many_requests` after five tries
    /// in a minute. Also when no edge answered in time.
    pub async fn meet(&self, digits: impl Into<String>, place: Place) -> Result<Meeting> {
        let mut meeting = Meeting {
            client: self.clone(),
            digits: digits.into(),
            place,
            people: Vec::new(),
            count: 0,
        };
        meeting.ask().await?;
        Ok(meeting)
    }
}

impl Meeting {
    /// The other people, up to 100.
    #[must_use]
    pub fn people(&self) -> &[Attendee] {
        &self.people
    }

    /// The number of people, including this user.
    #[must_use]
    pub fn count(&self) -> u32 {
        self.count
    }

    /// Waits two seconds and asks again who is there. A user whose program stops
    /// asking disappears after ten seconds.
    ///
    /// # Errors
    /// As [`Client::meet`].
    pub async fn next(&mut self) -> Result<&[Attendee]> {
        sleep(INTERVAL).await;
        self.ask().await?;
        Ok(&self.people)
    }

    /// Enters the group of these people. The first one to enter creates it and
    /// becomes its owner.
    ///
    /// # Errors
    /// When no edge answered in time.
    pub async fn enter(&self) -> Result<Group> {
        let request = Request::EnterMeeting(EnterMeeting {
            digits: self.digits.clone(),
            place: Some(self.place.0),
        });
        self.client.request_group(request).await
    }

    /// Tells the others at once that this user has gone.
    ///
    /// # Errors
    /// When no edge answered in time.
    pub async fn leave(self) -> Result<()> {
        let request = Request::LeaveMeeting(LeaveMeeting {
            digits: self.digits,
            place: Some(self.place.0),
        });
        self.client.request(request).await
    }

    async fn ask(&mut self) -> Result<()> {
        let request = Request::Meet(Meet {
            digits: self.digits.clone(),
            place: Some(self.place.0),
        });
        let meeting: proto::Meeting = self.client.request(request).await?;
        let attendee = |one: proto::Attendee| {
            Some(Attendee {
                user: UserId::from_slice(&one.user).ok()?,
                name: one.name,
                entered: one.entered,
            })
        };
        self.people = meeting.people.into_iter().filter_map(attendee).collect();
        self.count = meeting.count;
        Ok(())
    }
}
