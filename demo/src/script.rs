//! Converts a chat log into the steps of a replay. Each step creates exactly one entry, so the
//! steps also describe the expected log.

#[cfg(test)]
mod tests;

use std::collections::{HashMap, HashSet};
use std::time::Duration;

use folkmoot_wire::proto::Kind;
use folkmoot_wire::{limits, text};

use super::irc::Event;

/// Nick of the bridge, which owns the group and sends the notices. No user of an IRC channel
/// can have this nick.
pub const BRIDGE: &str = "*";

/// Index of a user in [`Script::users`].
pub type User = usize;

/// A replay of one log.
#[derive(Debug, Default)]
pub struct Script {
    /// A unique name for each user.
    pub users: Vec<String>,
    /// All steps, in order.
    pub steps: Vec<Step>,
    /// Number of events in the log that create no entry.
    pub unchanged: usize,
    /// Whether the group is so large that joins create no entries.
    pub quiet_joins: bool,
}

/// One step of a replay.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Step {
    /// The user that acts; `None`: the bridge.
    pub user: Option<User>,
    /// Nick of the user in the new entry.
    pub nick: String,
    /// The action.
    pub act: Act,
}

/// The action of a step.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Act {
    /// Joins under the step's nick.
    Join,
    /// Leaves.
    Leave,
    /// Changes the user's nick.
    Rename { to: String },
    /// Sends a message, which may mention a member.
    Message { text: String, mention: Option<User> },
    /// Sends an action, as with `/me` in IRC.
    Action { text: String },
    /// Sends a notice of the bridge.
    Notice { text: String },
}

impl Step {
    /// The kind of the entry.
    #[must_use]
    pub fn kind(&self) -> Kind {
        match self.act {
            Act::Join => Kind::Join,
            Act::Leave => Kind::Leave,
            Act::Rename { .. } => Kind::Rename,
            Act::Message { .. } => Kind::Message,
            Act::Action { .. } => Kind::Action,
            Act::Notice { .. } => Kind::Notice,
        }
    }

    /// The text of the entry, as `folkmoot log` prints it.
    #[must_use]
    pub fn body(&self) -> &str {
        match &self.act {
            Act::Join => &self.nick,
            Act::Leave => "",
            Act::Rename { to } => to,
            Act::Message { text, .. } | Act::Action { text } | Act::Notice { text } => text,
        }
    }
}

impl Script {
    /// Converts the events of a log. Returns the script and the time of each step.
    #[must_use]
    pub fn timed(events: impl IntoIterator<Item = (Duration, Event)>) -> (Self, Vec<Duration>) {
        let mut writer = Writer::default();
        let mut due = Vec::new();
        for (at, event) in events {
            writer.event(event);
            due.resize(writer.script.steps.len(), at);
        }
        (writer.script, due)
    }

    /// Whether a step creates an entry.
    #[must_use]
    pub fn is_entry(&self, step: &Step) -> bool {
        !(self.quiet_joins && step.act == Act::Join)
    }

    /// The steps that create an entry.
    pub fn entries(&self) -> impl Iterator<Item = &Step> {
        self.steps.iter().filter(|step| self.is_entry(step))
    }

    /// For each step, the last earlier step of another user that used the same nick. The
    /// replay must keep this order, because only one member at a time can have a nick.
    #[must_use]
    pub fn nick_from(&self) -> Vec<Option<usize>> {
        let mut last: HashMap<&str, usize> = HashMap::new();
        let mut from = Vec::with_capacity(self.steps.len());
        for (at, step) in self.steps.iter().enumerate() {
            let taken = match &step.act {
                Act::Rename { to } => Some(to.as_str()),
                _ => None,
            };
            let mut before = None;
            for nick in std::iter::once(step.nick.as_str()).chain(taken) {
                let earlier = last.insert(nick, at);
                before = before.max(earlier.filter(|at| self.steps[*at].user != step.user));
            }
            from.push(before);
        }
        from
    }

    /// The first and the last step of each user.
    #[must_use]
    pub fn spans(&self) -> Vec<(usize, usize)> {
        let mut spans = vec![(usize::MAX, 0); self.users.len()];
        for (at, step) in self.steps.iter().enumerate() {
            if let Some(user) = step.user {
                spans[user].0 = spans[user].0.min(at);
                spans[user].1 = at;
            }
        }
        spans
    }
}

#[derive(Default)]
struct Writer {
    script: Script,
    names: HashSet<String>,
    /// The last user of each nick. A nick has no owner after its user has changed to another
    /// one.
    owners: HashMap<String, User>,
    /// The members of the group, by nick.
    present: HashMap<String, User>,
}

impl Writer {
    fn event(&mut self, event: Event) {
        match event {
            Event::Message { nick, text } => {
                let nick = shorten(nick);
                let user = self.member(&nick);
                let mention = self.addressed(&text);
                self.step(Some(user), nick, Act::Message { text, mention });
            }
            Event::Action { nick, text } => {
                let nick = shorten(nick);
                let user = self.member(&nick);
                self.step(Some(user), nick, Act::Action { text });
            }
            Event::Join { nick } => {
                let nick = shorten(nick);
                if self.present.contains_key(&nick) {
                    self.script.unchanged += 1;
                } else {
                    self.member(&nick);
                }
            }
            Event::Leave { nick } => {
                let nick = shorten(nick);
                match self.present.remove(&nick) {
                    Some(user) => self.step(Some(user), nick, Act::Leave),
                    None => self.script.unchanged += 1,
                }
            }
            Event::Rename { from, to, text } => self.rename(shorten(from), shorten(to), text),
            Event::Notice { text } => self.notice(text),
        }
    }

    /// Handles a rename. If the user is not a member, its join is missing in the log or
    /// happened before the log began, so the user joins first.
    fn rename(&mut self, from: String, to: String, text: String) {
        if from == to || self.present.contains_key(&to) {
            return self.notice(text);
        }
        let user = self.member(&from);
        self.present.remove(&from);
        self.owners.remove(&from);
        self.present.insert(to.clone(), user);
        self.owners.insert(to.clone(), user);
        self.step(Some(user), from, Act::Rename { to });
    }

    fn notice(&mut self, text: String) {
        self.step(None, BRIDGE.to_owned(), Act::Notice { text });
    }

    fn step(&mut self, user: Option<User>, nick: String, act: Act) {
        self.script.steps.push(Step { user, nick, act });
    }

    /// Returns the user with this nick. A user who is not a member joins first.
    fn member(&mut self, nick: &str) -> User {
        if let Some(user) = self.present.get(nick) {
            return *user;
        }
        let user = match self.owners.get(nick) {
            Some(user) => *user,
            None => self.new_user(nick),
        };
        self.owners.insert(nick.to_owned(), user);
        self.present.insert(nick.to_owned(), user);
        self.step(Some(user), nick.to_owned(), Act::Join);
        user
    }

    fn new_user(&mut self, nick: &str) -> User {
        let mut name = nick.to_owned();
        let mut number = 2;
        while !self.names.insert(name.clone()) {
            // No nick has a space, so this name is not the nick of another user.
            name = format!("{nick} {number}");
            number += 1;
        }
        self.script.users.push(name);
        self.script.users.len() - 1
    }

    /// Returns the member that a message such as `nick: ...` or `nick, ...` addresses.
    fn addressed(&self, text: &str) -> Option<User> {
        let end = text.find([':', ','])?;
        let rest = &text[end + 1..];
        (rest.is_empty() || rest.starts_with(' ')).then_some(())?;
        self.present.get(&text[..end]).copied()
    }
}

/// Normalizes a nick as nodes do: cleans it, and cuts it to the maximum length.
fn shorten(mut nick: String) -> String {
    nick = text::clean_name(&nick);
    nick.truncate(text::cut(&nick, limits::NICK_MAX).len());
    nick
}
