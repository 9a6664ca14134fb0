//! Ways into a group: links, invitations, requests and meetings.

use std::time::Duration;

use folkmoot_client::{
    Applicant, Attendee, Client, Group, GroupId, Invitation, JoinRefusal, Joined, Link, Meeting,
    NewLink, Place, Preview, UserId,
};
use futures_util::stream::try_unfold;

use super::Optionally;
use crate::datum::{Kept, Time};
use crate::failure::{Failure, Result};
use crate::feed::Stream;
use crate::lines::lines;
use crate::records::records;

lines! { shared;
    on group: Group, needs Turn {
        /// A link with which others can `join`, by default for 7 days. With `approval`, admins decide
        /// about each user. With `accounts` or `guests`, people without an account can create one.
        create_link(
            uses: Option<u32> = None, valid_for: Option<Duration> = None, approval: bool = false,
            accounts: bool = false, guests: bool = false, guests_until: Option<Time> = None,
        ) -> Link = {
            let link = NewLink::new()
                .with(uses, NewLink::uses)
                .with(valid_for, NewLink::valid_for)
                .when(approval, NewLink::approval)
                .when(accounts, NewLink::accounts)
                .when(guests || guests_until.is_some(), |link| link.guests(Time::or_zero(guests_until)));
            group.create_link(link).await?
        };
        /// Invites a user, who finds the invitation among the contacts and has 7 days to join.
        invite(user: UserId) = group.invite(user).await?;
        /// The valid links and invitations of this user; for an admin, those of all members.
        invitations() -> Vec<Kept<Invitation>> = Kept::each(group.invitations().await?);
        /// Ends one of the `invitations`.
        withdraw(invitation: Kept<Invitation>) = group.withdraw(&invitation).await?;
        /// The users who have asked to join. Empty if this user is no admin.
        applicants() -> Vec<Applicant> = group.applicants().await?;
        /// Lets one of the `applicants` join, or turns the user down.
        answer_applicant(user: UserId, accept: bool) = group.answer_applicant(user, accept).await?;
    }

    on client: Client, needs Turn {
        /// Joins with a link, or with the id of a group that is open or has invited this user. Absent:
        /// its admins must agree first, and see the `reason`.
        join(link: Link, nick: String = "", reason: String = "") -> Option<Group> =
            match client.join_by(&link, nick, reason).await? {
                Joined::Member(group) => Some(group),
                Joined::Asked => None,
            };
        /// Shows a group before this user joins it.
        preview_group(link: Link) -> Preview = client.preview(&link).await?;
        /// This user's requests to join that admins have turned down.
        join_refusals() -> Vec<JoinRefusal> = client.join_refusals().await;
        /// Removes a group from the `join_refusals`, on all devices.
        dismiss_join_refusal(group: GroupId) = client.dismiss_join_refusal(group).await?;
        /// Declines the invitation of a user into a group. That user does not learn of it.
        decline_invitation(#[swift = "of"] user: UserId, group: GroupId) =
            client.people().decline(user, group).await?;
        /// The people within about 50 metres who typed the same four digits, and then each later
        /// state. They see this user while you read it. `accuracy` is in metres.
        watch_meeting(digits: String, latitude: f64, longitude: f64, accuracy: f64) -> Stream<Gathering> =
            gatherings(client.meet(digits, Place::new(latitude, longitude, accuracy)).await?);
        /// Enters the group of the people in `watch_meeting`. The first one to enter owns it.
        enter_meeting(digits: String, latitude: f64, longitude: f64, accuracy: f64) -> Group = {
            let meeting = client.meet(digits, Place::new(latitude, longitude, accuracy)).await?;
            meeting.enter().await?
        };
    }
}

struct Gathering {
    people: Vec<Attendee>,
    count: u32,
}

records! {
    Meeting(it: Gathering) {
        /// The other people, up to 100.
        people: Vec<Attendee>,
        /// The number of people, with this user.
        count: u32,
    }
}

fn gatherings(meeting: Meeting) -> Stream<Gathering> {
    async fn next(
        (mut meeting, waits): (Meeting, bool),
    ) -> Result<Option<(Gathering, (Meeting, bool))>> {
        if waits
            && let Err(failure) = meeting.next().await.map_err(Failure::from)
            && !failure.is_temporary
        {
            return Err(failure);
        }
        let (people, count) = (meeting.people().to_vec(), meeting.count());
        Ok(Some((Gathering { people, count }, (meeting, true))))
    }
    Stream::of_states(try_unfold((meeting, false), next))
}
