//! Changes of the group's profile. Each change is an entry, and a row contains
//! the resulting document. It may be the first one of a new generation.

use folkmoot_crdt::profile::{Profile, ProfileError};
use folkmoot_wire::proto::{GroupValue, ProfileBody, Role, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::text::{Unit, clean_name};
use folkmoot_wire::{Code, Fault, limits};

use super::group::mismatch;
use super::sequence::Request;
use super::settings::refusal;
use super::{Answer, ApplyError, ChatMachine, Step};

impl ChatMachine {
    pub(super) fn profile(&mut self, step: &Step, request: &Request) -> Answer {
        let body: ProfileBody = match request.body() {
            Ok(body) => body,
            Err(fault) => return Ok(Err(fault)),
        };
        if self.supports_settings()
            && let Some(change) = body.settings
        {
            return self.set(step, request, change);
        }
        let actor = match self.require_role(request, Role::Admin)? {
            Ok(actor) => actor,
            Err(fault) => return Ok(Err(fault)),
        };
        if body.changes.is_empty() {
            // An empty change changes nothing, so do not load the document.
            return super::done();
        }
        let before = self.load_profile(request)?;
        let profile = match self.change(&before, &body) {
            Ok(Some(profile)) => profile,
            Ok(None) => return super::done(),
            Err(fault) => return Ok(Err(fault)),
        };
        let header = self.commit(step, request, &actor.sender.own.nick)?;
        self.put_bytes_row(request.group, RowKey::Profile, profile.save())?;
        let name = current_name(&profile, &actor.group, self.text_unit());
        if self.supports_settings() && name != actor.group.name {
            let group = GroupValue {
                seq: header.seq,
                quiet: 0,
                name,
                ..actor.group
            };
            self.put_group_value(request.group, group)?;
        }
        Self::committed(&header)
    }

    /// The profile after a change. `None`: the change was known.
    fn change(&self, before: &Profile, body: &ProfileBody) -> Result<Option<Profile>, Fault> {
        let mut profile = before.clone();
        if !self.supports_settings() {
            return match profile.apply(&body.changes, limits::PROFILE_MAX) {
                Ok(changed) => Ok(changed.then_some(profile)),
                Err(error) => Err(Fault::new(Code::Invalid, error.to_string())),
            };
        }
        // The history may grow beyond its limit here, because it then ends.
        let changed = profile.apply(&body.changes, 2 * limits::PROFILE_MAX);
        let settled = match changed {
            Ok(true) => profile.settle(before, limits::PROFILE_HISTORY, limits::PROFILE_MAX),
            Ok(false) => return Ok(None),
            Err(ProfileError::MissingDependencies) if before.generation() > 0 => {
                let detail = "the profile has a new document: read it and repeat the change there";
                return Err(Fault::new(Code::Invalid, detail));
            }
            Err(error) => Err(error),
        };
        settled.map(Some).map_err(|error| refusal(&error))
    }

    pub(super) fn load_profile(&mut self, request: &Request) -> Result<Profile, ApplyError> {
        let row = self.view.row(&request.group, RowKey::Profile)?;
        match row.and_then(|r| r.value) {
            None => Ok(Profile::new()),
            Some(row::Value::Profile(document)) => Profile::load(&document, limits::PROFILE_MAX)
                .map_err(|error| ApplyError::Corrupt {
                    group: request.group,
                    what: error.to_string(),
                }),
            Some(_) => Err(mismatch(&request.group, "profile")),
        }
    }
}

/// The name of a group whose profile has changed. Old clients may write names there that other
/// changes do not allow.
fn current_name(profile: &Profile, group: &GroupValue, unit: Unit) -> String {
    let name = match unit {
        // Earlier apply versions take the name as it is.
        Unit::Bytes => profile.name(),
        Unit::Characters => clean_name(&profile.name()),
    };
    if name.is_empty() {
        return group.name.clone();
    }
    unit.beginning(&name, limits::NAME_MAX).to_owned()
}
