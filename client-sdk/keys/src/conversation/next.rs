//! What a device must do before it may write: get into the current tree, and then see to it that
//! only the right devices are there.

use super::rekey::{LEAVES, Plan, RENEWED, describe};
use super::{Conversation, Pending, has_user, leaves, owners, users};
use crate::codec::{Id, Key, add_missing};
use crate::copies::history_keys;
use crate::crypto::{hash, key_check};
use crate::device::Device;
use crate::error::{Error, Result};
use crate::list::{DEVICES, List};
use crate::mls::{Committed, Member, Mls, claimed_members};
use crate::own::Own;
use crate::steps::{Change, ChangeKind, Next, Step, View};

/// A device that has missed more rekeys enters again, which is faster.
const FOLLOWED: u64 = 50;

/// Why a turn ends before the conversation is ready.
enum Stop {
    At(Box<Step>),
    Failed(Error),
}

impl From<Error> for Stop {
    fn from(error: Error) -> Self {
        Self::Failed(error)
    }
}

type Flow<T = ()> = Result<T, Stop>;

fn stop<T>(step: Step) -> Flow<T> {
    Err(Stop::At(Box::new(step)))
}

struct Turn<'a> {
    conversation: &'a mut Conversation,
    device: &'a mut Device,
    view: &'a View,
    own: Own,
    me: Id,
    /// Users whose leaves are replaced by those of their present devices and keys.
    renewed: Vec<Id>,
    next: Next,
}

impl Conversation {
    /// The next step towards writing. Call it when [`Self::seal`] is not ready, when the home
    /// refuses a key, when a member has gone, to let people in, and for each new generation.
    ///
    /// # Errors
    /// `NoKeys`, `RefreshFirst`.
    pub fn next(&mut self, device: &mut Device, view: &View) -> Result<Next> {
        self.checked = None;
        let mut turn = Turn {
            own: device.own()?.clone(),
            me: device.leaf().user,
            renewed: Vec::new(),
            conversation: self,
            device,
            view,
            next: Next {
                step: Step::Ready,
                changes: Vec::new(),
                without_keys: Vec::new(),
                no_room: Vec::new(),
            },
        };
        match turn.run() {
            Ok(()) => {
                turn.conversation.checked = Some(turn.device.generation());
                turn.conversation.invited.clear();
                turn.conversation.unchecked.clear();
                turn.conversation.know(users(turn.conversation.members()));
            }
            Err(Stop::At(step)) => turn.next.step = *step,
            Err(Stop::Failed(error)) => return Err(error),
        }
        Ok(turn.next)
    }
}

impl Turn<'_> {
    fn run(&mut self) -> Flow {
        if self.own.list.needs_history_key() {
            self.need_lists(&[self.me])?;
            return Err(Error::RefreshFirst.into());
        }
        if !self.view.members.contains(&self.me) {
            return stop(Step::Waiting);
        }
        if self.view.number == 0 || self.view.restart {
            return self.restart();
        }
        if !self.holders().contains(&self.me) {
            return self.restart_or(Step::Waiting);
        }
        self.reach_current_epoch()?;
        if self.conversation.unchecked.contains(&self.me) {
            self.need_lists(&[self.me])?;
        }
        self.put_own_leaves_right()?;
        self.put_tree_right()
    }

    /// The members who have leaves, as the home says.
    fn holders(&self) -> Vec<Id> {
        let mut users = Vec::new();
        add_missing(&mut users, self.view.leaves.iter().map(|leaf| leaf.user));
        users.retain(|user| self.view.stays(*user));
        users
    }

    /// The users in a tree, without those whom the list of members hides.
    fn staying(&self, members: &[Member]) -> Vec<Id> {
        let mut users = users(members);
        users.retain(|user| self.view.stays(*user));
        users
    }

    fn report(&mut self, changes: Vec<Change>) {
        add_missing(&mut self.next.changes, changes);
    }

    fn need_lists(&self, users: &[Id]) -> Flow {
        let mut missing = users.to_vec();
        missing.retain(|user| self.view.lists.iter().all(|list| list.user != *user));
        if missing.is_empty() {
            Ok(())
        } else {
            stop(Step::NeedDevices(missing))
        }
    }

    /// The valid lists of other users, whose identity keys are trusted afterwards.
    fn lists(&mut self, users: &[Id]) -> Flow<Vec<List>> {
        self.need_lists(users)?;
        let (mut lists, mut changed) = (Vec::new(), Vec::new());
        for &user in users {
            let listed = self.view.lists.iter().rfind(|list| list.user == user);
            let list = listed.and_then(|listed| List::verified(user, &listed.signed).ok());
            let contacts = self.device.contacts_mut();
            let has_new_keys = list
                .as_ref()
                .is_some_and(|list| contacts.entry(user).see(list));
            changed.extend(
                contacts
                    .get(user)
                    .and_then(|known| known.offered)
                    .map(|_| user),
            );
            if has_new_keys {
                self.report(vec![Change {
                    kind: ChangeKind::NewKeys,
                    user,
                }]);
            }
            lists.extend(list);
        }
        if changed.is_empty() {
            Ok(lists)
        } else {
            stop(Step::Confirm(changed))
        }
    }

    /// An epoch is the current one if its key is that in the user's copy. This also finds a split
    /// group, a restored cluster and a wrong copy; entering again repairs all three.
    fn reach_current_epoch(&mut self) -> Flow {
        let (view, group) = (self.view, self.conversation.group);
        let key = self.device.open_copy(group, view.number, &view.copy).ok();
        let key = key.filter(|key| key_check(key) == view.check);
        if key.is_none() {
            self.need_lists(&[self.me])?;
        }
        if let Some(pending) = self.conversation.pending.take_if(|pending| {
            (pending.epoch.number, Some(pending.epoch.key.0)) == (view.number, key)
        }) {
            let changes = self.conversation.advance(pending.epoch, pending.added);
            self.report(changes);
        }
        let device_key = self.device.device_key();
        let known = &*self.conversation;
        let is_in_step = !known.cut_off
            && known
                .members()
                .iter()
                .any(|member| member.device_key == device_key);
        if is_in_step
            && known.key().map(|own| (own.number, own.key)) == key.map(|key| (view.number, key))
        {
            return Ok(());
        }
        if !view.skip_log && known.number() < view.number {
            if is_in_step && view.number - known.number() <= FOLLOWED {
                return stop(Step::NeedRekeys(known.number()));
            }
            if known.unapplied.0 < view.number && view.leaves.contains(&self.device.leaf()) {
                return stop(Step::NeedRekeys(view.number - 1));
            }
        }
        if view.tree.is_empty() {
            return stop(Step::NeedTree);
        }
        match self.join_by_welcome(key) {
            Some(()) => Ok(()),
            None => self.enter(),
        }
    }

    fn join_by_welcome(&mut self, key: Option<Key>) -> Option<()> {
        let mls = self.device.mls(&self.own);
        let entry = self.own.list.entry(self.device.leaf().device)?;
        mls.package(self.device.package_seed(&self.own.list, entry))
            .ok()?;
        let Conversation {
            group,
            unapplied: (_, welcome),
            ..
        } = &*self.conversation;
        let epoch = mls
            .join(*group, self.view.number, welcome, &self.view.tree)
            .ok();
        let epoch = epoch.filter(|epoch| Some(epoch.key.0) == key)?;
        let everybody = self.staying(&epoch.members);
        let changes = self.conversation.advance(epoch, everybody);
        self.report(changes);
        Some(())
    }

    /// A device enters by itself only with an identity key that the tree already has for its user.
    fn enter(&mut self) -> Flow {
        let Ok(members) = claimed_members(&self.view.tree) else {
            return self.restart_or(Step::Stuck);
        };
        let mut mine = members.clone();
        mine.retain(|member| member.credential.leaf.user == self.me);

        let Own { list, secrets } = &self.own;
        let mut identities = secrets
            .former_identities
            .iter()
            .chain(Some(&secrets.identity));
        let identity = identities
            .rfind(|identity| owners(&mine).any(|owner| owner.1 == identity.verifying_key()));
        let is_full = mine.len() >= DEVICES || members.len() >= LEAVES;
        let renewed_ms = |member: &&Member| {
            list.with_key(&member.device_key)
                .map(|entry| entry.renewed_ms)
        };
        let replaced = mine
            .iter()
            .find(|member| member.credential.leaf == self.device.leaf())
            .or_else(|| mine.iter().min_by_key(renewed_ms).filter(|_| is_full));
        let mls = self
            .device
            .mls_as(&self.own, identity.unwrap_or(&secrets.identity));
        let plan = Plan {
            enters: true,
            removed: replaced.into_iter().copied().collect(),
            ..Plan::default()
        };
        let Ok(committed) = mls.enter(&self.view.info, &self.view.tree, replaced) else {
            return self.restart_or(Step::Stuck);
        };
        // Only now is the tree verified.
        if identity.is_none() {
            return self.restart_or(Step::Waiting);
        }
        self.need_latest_history_key(&mine)?;
        match self.propose(&mls, committed, &members, plan) {
            Ok(step) => stop(step),
            Err(_) => self.restart_or(Step::Stuck),
        }
    }

    /// A node that shows this device old rows must not make it bring back a spent history key.
    fn need_latest_history_key(&self, members: &[Member]) -> Flow {
        let list = &self.own.list;
        let is_later = |Member { credential, .. }: &Member| {
            credential.owner() == (self.me, list.identity)
                && credential.history.number > list.history.number
        };
        if members.iter().any(is_later) {
            self.need_lists(&[self.me])?;
            return Err(Error::RefreshFirst.into());
        }
        Ok(())
    }

    /// A rekey of its own, so that no doubt about a contact lets an ended device read on.
    fn put_own_leaves_right(&mut self) -> Flow {
        let members = self.conversation.members().to_vec();
        let removed = self.wrong_own_leaves(&members)?;
        let list = &self.own.list;
        let has_own_keys = history_keys(&members).get(&self.me) == Some(&list.history)
            && owners(&members)
                .all(|(user, identity)| user != self.me || identity == list.identity);
        if removed.is_empty() && has_own_keys {
            return Ok(());
        }
        self.rekey(
            &members,
            Plan {
                removed,
                renews_path: true,
                ..Plan::default()
            },
        )
    }

    fn put_tree_right(&mut self) -> Flow {
        let members = self.conversation.members().to_vec();
        let mut plan = Plan {
            removed: self.wrong_leaves_of_others(&members)?,
            ..Plan::default()
        };
        let mut kept = members.clone();
        kept.retain(|member| !plan.removed.contains(member));

        let newcomers = self.newcomers(self.conversation.invited.clone(), &kept);
        let lists = self.lists(&newcomers)?;
        let in_tree = leaves(&members);
        let home_is_right = in_tree.len() == self.view.leaves.len()
            && in_tree.iter().all(|leaf| self.view.leaves.contains(leaf));
        plan.renews_path = !plan.removed.is_empty() || !home_is_right;
        if plan.renews_path {
            // Never a reason for a rekey, so a wrong clock cannot make devices fight.
            plan.removed
                .extend(kept.iter().filter(|member| self.is_silent(member)));
        }
        self.admit(&mut plan, &newcomers, &lists, members.len())?;
        if !plan.renews_path && plan.packages.is_empty() {
            return Ok(());
        }
        self.rekey(&members, plan)
    }

    fn rekey(&mut self, members: &[Member], plan: Plan) -> Flow {
        match self.commit(members, plan) {
            Ok(step) => stop(step),
            Err(_) => self.restart_or(Step::Stuck),
        }
    }

    fn is_other_own_device(&self, member: &Member) -> bool {
        member.credential.leaf.user == self.me && member.credential.leaf != self.device.leaf()
    }

    fn is_silent(&self, member: &Member) -> bool {
        let entry = self.own.list.with_key(&member.device_key);
        self.is_other_own_device(member)
            && entry.is_some_and(|entry| entry.is_silent(self.view.now_ms))
    }

    fn wrong_own_leaves(&self, members: &[Member]) -> Flow<Vec<Member>> {
        self.need_latest_history_key(members)?;
        let list = &self.own.list;
        let is_listed = |Member {
                             credential,
                             device_key,
                             ..
                         }: &Member| {
            credential.identity == list.identity
                && list.with_key(device_key).is_some()
                && (credential.history == list.history
                    || credential.history.number < list.history.number)
        };
        let mut wrong = members.to_vec();
        wrong.retain(|member| self.is_other_own_device(member) && !is_listed(member));
        if wrong
            .iter()
            .any(|member| !list.ended.contains(&member.device_key))
        {
            // It may have been linked a moment ago.
            self.need_lists(&[self.me])?;
        }
        Ok(wrong)
    }

    fn wrong_leaves_of_others(&mut self, members: &[Member]) -> Flow<Vec<Member>> {
        let (mut admitted, mut wrong): (Vec<Member>, Vec<Member>) = members
            .iter()
            .filter(|member| member.credential.leaf.user != self.me)
            .partition(|Member { credential, .. }| {
                self.view.stays(credential.leaf.user)
                    && !self.conversation.intruders.contains(&credential.owner())
            });
        let mut doubted = Vec::new();
        let untrusted = owners(&admitted).filter(|owner| !self.device.contacts().trust(*owner));
        add_missing(&mut doubted, untrusted.map(|owner| owner.0));
        let admitted_users = users(&admitted).into_iter();
        add_missing(
            &mut doubted,
            admitted_users.filter(|user| self.conversation.unchecked.contains(user)),
        );
        let lists = self.lists(&doubted)?;
        let contacts = self.device.contacts_mut();
        for (user, identity) in owners(&admitted) {
            // A restored cluster may have lost the list.
            contacts.entry(user).identity.get_or_insert(identity);
        }
        let contacts = self.device.contacts();
        let history = history_keys(&admitted);
        admitted.retain(|member| {
            let owner @ (user, _) = member.credential.owner();
            let list = lists.iter().find(|list| list.user == user);
            let is_trusted = contacts.trust(owner);
            // A user who could change the keys in this tree need not wait.
            let is_renewed = list.is_some_and(|list| match is_trusted {
                true => list.outdates(member, history.get(&user)),
                false => list.succeeds(owner),
            });
            if is_renewed && self.renewed.len() < RENEWED {
                add_missing(&mut self.renewed, [user]);
            }
            match is_renewed {
                true => self.renewed.contains(&user),
                false => !is_trusted,
            }
        });
        wrong.append(&mut admitted);
        Ok(wrong)
    }

    /// The renewed users come first, so that they fit into the rekey that removes their leaves.
    fn newcomers(&self, invited: Vec<Id>, present: &[Member]) -> Vec<Id> {
        let asked = if self.view.direct {
            &self.view.members
        } else {
            &self.view.let_in
        };
        let mut users = self.renewed.clone();
        add_missing(&mut users, invited.iter().chain(asked).copied());
        users.retain(|user| {
            *user != self.me && self.view.members.contains(user) && !has_user(present, *user)
        });
        users
    }

    fn admit(&mut self, plan: &mut Plan, users: &[Id], lists: &[List], leaves: usize) -> Flow {
        if !lists.is_empty() {
            plan.add(&self.device.mls(&self.own), lists, leaves, self.view);
        }
        let unlisted = users
            .iter()
            .filter(|user| lists.iter().all(|list| list.user != **user));
        self.next.without_keys = unlisted.chain(&plan.without_keys).copied().collect();
        self.next.no_room.clone_from(&plan.no_room);
        if self.view.direct && !self.next.without_keys.is_empty() && !plan.renews_path {
            return stop(Step::Alone);
        }
        Ok(())
    }

    /// Restarts where that takes nothing from anybody.
    fn restart_or(&mut self, step: Step) -> Flow {
        let holders = self.holders();
        if self.view.direct || holders.iter().all(|user| *user == self.me) {
            return self.restart();
        }
        stop(step)
    }

    fn restart(&mut self) -> Flow {
        // No tree can show that the own keys are old.
        self.need_lists(&[self.me])?;
        let mut holders = if self.view.number == 0 {
            Vec::new()
        } else {
            self.holders()
        };
        holders.retain(|user| {
            self.conversation
                .intruders
                .iter()
                .all(|intruder| intruder.0 != *user)
        });
        let users = self.newcomers(holders, &[]);
        let lists = self.lists(&users)?;
        let mut plan = Plan {
            restart: true,
            ..Plan::default()
        };
        self.admit(&mut plan, &users, &lists, 1)?;
        stop(self.commit(&[], plan)?)
    }

    fn commit(&mut self, before: &[Member], plan: Plan) -> Result<Step> {
        let mls = self.device.mls(&self.own);
        let epoch = self.conversation.epoch.as_ref().filter(|_| !plan.restart);
        let committed = mls.commit(
            self.conversation.group,
            epoch,
            &plan.removed,
            &plan.packages,
            plan.renews_path,
        )?;
        self.propose(&mls, committed, before, plan)
    }

    fn propose(
        &mut self,
        mls: &Mls,
        mut committed: Committed,
        before: &[Member],
        plan: Plan,
    ) -> Result<Step> {
        let group = self.conversation.group;
        let number = self.view.number.checked_add(1).ok_or(Error::Invalid)?;
        let epoch = mls.epoch(group, number, &mut committed.group)?;
        let copies = self.device.copies(group, &epoch)?;
        let rekey = describe(committed, &epoch, before, &plan, self.view, copies)?;
        let added = match plan.enters {
            true => self.staying(&epoch.members),
            false => rekey.added.iter().map(|leaf| leaf.user).collect(),
        };
        add_missing(&mut self.conversation.invited, plan.left_over);
        self.conversation.pending = Some(Pending {
            commit_hash: hash("commit", &rekey.commit),
            epoch,
            added,
        });
        Ok(Step::Send(rekey))
    }
}
