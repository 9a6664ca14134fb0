//! Explains why a person gets no notifications, or fewer than they expect.

#[cfg(test)]
mod tests;

use folkmoot_ops::api::people::{
    ArrivingNotifications as Arriving, BlockedNotifications as Blocks,
    NotificationReason as Reason, NotificationReport,
};
use folkmoot_wire::GroupId;
use folkmoot_wire::proto::{GroupValue, MemberSelf, NotifyAbout};

use crate::report::answers::Calls;
use crate::words::counted;

/// Maximum number of conversations that an explanation names.
const CONVERSATIONS_MAX: usize = 20;

/// The facts that determine which notifications a person gets.
#[derive(Default)]
pub(super) struct Facts {
    pub is_disabled: bool,
    /// Whether the person is using the app right now.
    pub is_in_use: bool,
    pub devices: Vec<Device>,
    /// The errors that caused devices to be removed since the nodes started.
    pub removed_devices: Vec<String>,
    pub conversations: Vec<Conversation>,
    /// The person is in no conversation.
    pub is_alone: bool,
    pub blocked_people: usize,
}

pub(super) struct Device {
    pub service: &'static str,
    /// Whether the device's push service is configured.
    pub is_set_up: bool,
    /// The last success and the last error of notifications to this device.
    pub calls: Calls,
}

pub(super) struct Conversation {
    pub id: GroupId,
    pub group: GroupValue,
    /// The person's own settings in this conversation.
    pub own: MemberSelf,
    /// Whether the person has muted the conversation until a time that has not come yet.
    pub is_muted_for_now: bool,
}

fn reason(kind: &str, blocks: Blocks, text: &str, advice: &str) -> Reason {
    Reason {
        kind: kind.to_owned(),
        blocks,
        subject: String::new(),
        group: None,
        text: text.to_owned(),
        advice: advice.to_owned(),
    }
}

pub(super) fn explain(name: &str, facts: &Facts) -> NotificationReport {
    let mut reasons = of_person(facts);
    reasons.extend(of_devices(facts));
    let conversations = facts.conversations.iter().filter_map(of_conversation);
    reasons.extend(conversations.take(CONVERSATIONS_MAX));
    reasons.sort_by_key(|reason| reason.blocks);
    let name = if name.is_empty() { "This person" } else { name };
    let (state, text) = match reasons.first() {
        None => (
            Arriving::All,
            format!("Nothing keeps notifications from {name}."),
        ),
        Some(first) if first.blocks == Blocks::All => {
            let text = format!("{name} gets no notifications. {}", first.text);
            (Arriving::None, text)
        }
        Some(first) => {
            let text = format!("{name} gets only some notifications. {}", first.text);
            (Arriving::Some, text)
        }
    };
    NotificationReport {
        state,
        text,
        reasons,
    }
}

fn of_person(facts: &Facts) -> Vec<Reason> {
    let mut reasons = Vec::new();
    if facts.is_disabled {
        let advice = "Enable the person again.";
        let text = "The person is disabled.";
        reasons.push(reason("disabled", Blocks::All, text, advice));
    } else if facts.devices.is_empty() {
        let advice = "The person turns notifications on in the settings of the app, on each device, and allows them there.";
        let text = "No device has asked for them.";
        reasons.push(reason("no_device", Blocks::All, text, advice));
    }
    if facts.is_alone {
        let text = "The person is in no group and has no direct chat.";
        let advice = "Send the person an invitation to a group.";
        reasons.push(reason("no_groups", Blocks::All, text, advice));
    }
    if facts.is_in_use {
        let text = "The person has the app open right now, so other devices stay quiet.";
        let advice = "They are notified after the person turns away from the app, or leaves messages unread for some minutes.";
        reasons.push(reason("in_use", Blocks::Some, text, advice));
    }
    if facts.blocked_people > 0 {
        let blocked = counted(facts.blocked_people, "user");
        let text = format!("The person blocks {blocked}, whose messages do not notify.");
        let advice = "Only the person can end a block.";
        reasons.push(Reason {
            subject: facts.blocked_people.to_string(),
            ..reason("blocks_people", Blocks::Some, &text, advice)
        });
    }
    reasons
}

fn of_devices(facts: &Facts) -> Vec<Reason> {
    let works = |device: &Device| device.is_set_up && device.calls.failure().is_none();
    let blocks = match facts.devices.iter().any(works) {
        true => Blocks::Some,
        false => Blocks::All,
    };
    let mut reasons = Vec::new();
    for device in &facts.devices {
        let service = device.service;
        let found = if !device.is_set_up {
            let text = format!("A device needs the push service `{service}`, which is not set up.");
            let advice = "Give all nodes the settings for this push service.";
            reason("service_not_set_up", blocks, &text, advice)
        } else if let Some(error) = device.calls.failure() {
            let text = format!("The last notification through `{service}` has failed: {error}.");
            let advice = "Check the settings of this push service, and send a test.";
            reason("device_failing", blocks, &text, advice)
        } else {
            continue;
        };
        let subject = service.to_owned();
        reasons.push(Reason { subject, ..found });
    }
    if let Some(error) = facts
        .removed_devices
        .first()
        .filter(|_| blocks == Blocks::All)
    {
        let text = format!("A device no longer gets notifications: {error}.");
        let advice = "The person opens the app on it, and turns notifications on again.";
        reasons.push(reason("device_removed", Blocks::Some, &text, advice));
    }
    reasons
}

fn of_conversation(conversation: &Conversation) -> Option<Reason> {
    let Conversation { id, group, own, .. } = conversation;
    let chosen = "The person changes this in the menu of the conversation.";
    let (kind, effect) = match folkmoot_push::notifies_about(group, own) {
        NotifyAbout::Nothing => ("nothing", "the person has turned notifications off"),
        _ if own.muted => ("muted", "only mentions by name notify: it is muted"),
        _ if conversation.is_muted_for_now => (
            "muted_for_now",
            "only mentions by name notify: it is muted for some time",
        ),
        NotifyAbout::All | NotifyAbout::Default => return None,
        NotifyAbout::Mentions if own.notify() == NotifyAbout::Mentions => {
            ("mentions_only", "the person wants only mentions")
        }
        NotifyAbout::Mentions => ("large_group", "only mentions notify: the group is large"),
    };
    let advice = match kind {
        "large_group" => "In groups of up to 2,000 members, the person can choose all messages.",
        _ => chosen,
    };
    if id.is_direct() {
        let text = format!("In a direct chat, {effect}.");
        return Some(reason(kind, Blocks::Some, &text, advice));
    }
    let name = match group.name.as_str() {
        "" => id.to_string(),
        name => name.to_owned(),
    };
    let text = format!("In {name}, {effect}.");
    Some(Reason {
        subject: name,
        group: Some(id.to_string()),
        ..reason(kind, Blocks::Some, &text, advice)
    })
}
