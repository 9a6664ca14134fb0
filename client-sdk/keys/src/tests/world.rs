//! A node with one conversation, and SDKs that keep nothing in memory.

use std::cell::Cell;
use std::collections::BTreeMap;

use crate::crypto::hash;
use crate::*;

pub const GROUP: Id = [0xe0; 16];
pub const ANN: Id = [1; 16];
pub const BOB: Id = [2; 16];
pub const CEM: Id = [3; 16];
pub const EVE: Id = [4; 16];
pub const YEAR_MS: u64 = 365 * 24 * 3600 * 1000;

pub type Message = (Header, Sealed);

pub fn seed() -> Key {
    thread_local!(static DRAWN: Cell<u64> = const { Cell::new(0) });
    hash("test", &DRAWN.replace(DRAWN.get() + 1).to_be_bytes())
}

#[derive(Clone)]
pub struct App {
    pub device: Device,
    pub conversation: Conversation,
    pub about: About,
    pub recovery_key: String,
    pub changes: Vec<Change>,
}

impl App {
    pub fn new(user: Id, device: u64) -> Self {
        Self {
            device: Device::new(user, device, seed()),
            conversation: Conversation::new(GROUP),
            about: About {
                name: format!("device {device}"),
                session: 0,
                now_ms: 57 * YEAR_MS,
            },
            recovery_key: String::new(),
            changes: Vec::new(),
        }
    }

    pub fn user(&self) -> Id {
        self.device.leaf().user
    }

    pub fn saw(&self, kind: ChangeKind, user: Id) -> bool {
        self.changes.contains(&Change { kind, user })
    }

    pub fn seal(&self) -> Result<Message, Error> {
        let header = Header {
            group: GROUP,
            sender: self.user(),
            ..Header::default()
        };
        let sealed = self.conversation.seal(&self.device, &header, b"hello", 0)?;
        Ok((header, sealed))
    }
}

#[derive(Clone, Default)]
pub struct World {
    pub rows: BTreeMap<Id, Rows>,
    pub members: Vec<Id>,
    pub leaves: Vec<Leaf>,
    pub log: Vec<Rekey>,
    pub direct: bool,
}

impl World {
    /// The first user has let the others in.
    pub fn with<const N: usize>(users: [Id; N]) -> (Self, [App; N]) {
        let mut world = Self::default();
        let mut apps = users.map(|user| world.join(user));
        assert_eq!(world.settle(&mut apps[0], &users), Step::Ready);
        for app in &mut apps {
            world.say(app);
        }
        (world, apps)
    }

    pub fn join(&mut self, user: Id) -> App {
        let mut app = App::new(user, 1);
        self.new_keys(&mut app);
        self.members.push(user);
        app
    }

    pub fn rows(&self, user: Id) -> Rows {
        self.rows.get(&user).cloned().unwrap_or_default()
    }

    pub fn new_keys(&mut self, app: &mut App) {
        let created = app
            .device
            .create_keys(
                &self.rows(app.user()),
                &app.about,
                true,
                &app.device.draw_recovery_key(),
            )
            .unwrap();
        app.recovery_key = created.recovery_key;
        assert_eq!(self.write(app, created.write), Standing::Ready);
        app.device.finish_key_change();
    }

    pub fn write(&mut self, app: &mut App, write: Write) -> Standing {
        self.rows.insert(app.user(), write.rows);
        self.refresh(app)
    }

    pub fn refresh(&mut self, app: &mut App) -> Standing {
        for _ in 0..2 {
            let refreshed = app
                .device
                .refresh(&self.rows(app.user()), &app.about)
                .unwrap();
            let Some(write) = refreshed.write else {
                return refreshed.standing;
            };
            self.rows.insert(app.user(), write.rows);
        }
        panic!("one write must be enough");
    }

    pub fn link(&mut self, old: &mut App, device: u64) -> App {
        let mut new = App::new(old.user(), device);
        self.link_again(old, &mut new);
        new
    }

    pub fn link_again(&mut self, old: &mut App, new: &mut App) {
        let link = new.device.link_request(&new.about).unwrap();
        self.refresh(old);
        self.write(old, old.device.approve_link(&link, &old.about).unwrap());
        assert_eq!(self.refresh(new), Standing::Ready);
    }

    pub fn recover(&mut self, user: Id, device: u64, typed: &str) -> Result<App, Error> {
        let mut app = App::new(user, device);
        let write = app.device.recover(&self.rows(user), typed, &app.about)?;
        assert_eq!(self.write(&mut app, write), Standing::Ready);
        Ok(app)
    }

    pub fn end(&mut self, app: &mut App, device: u64) -> Standing {
        self.refresh(app);
        self.write(app, app.device.end_device(device, &app.about).unwrap())
    }

    pub fn copy(&self, user: Id, number: u64) -> Vec<u8> {
        let rekeys = self.log.iter().filter(|rekey| rekey.number == number);
        let copy = rekeys
            .flat_map(|rekey| &rekey.copies)
            .find(|copy| copy.user == user);
        copy.map(|copy| copy.copy.clone()).unwrap_or_default()
    }

    pub fn follow(&self, app: &mut App, after: u64) {
        for rekey in self.log.iter().filter(|rekey| rekey.number > after) {
            let Rekey {
                number,
                commit,
                welcome,
                restart,
                ..
            } = rekey.clone();
            app.changes.extend(app.conversation.follow(
                &app.device,
                &Commit {
                    number,
                    commit,
                    welcome,
                    restart,
                },
            ));
        }
    }

    /// Fetches what the core needs, up to a rekey or an end.
    pub fn step(&mut self, app: &mut App, let_in: &[Id], restart: bool) -> Result<Next, Error> {
        let number = self.log.len() as u64;
        let mut view = View {
            number,
            check: self.log.last().map_or(0, |rekey| rekey.check),
            leaves: self.leaves.clone(),
            copy: self.copy(app.user(), number),
            members: self.members.clone(),
            direct: self.direct,
            let_in: let_in.to_vec(),
            restart,
            now_ms: app.about.now_ms,
            ..View::default()
        };
        for _ in 0..8 {
            let next = app.conversation.next(&mut app.device, &view)?;
            app.device = Device::load(&app.device.save(), seed())?;
            app.conversation = Conversation::load(&app.conversation.save())?;
            app.changes.extend(&next.changes);
            match next.step {
                Step::NeedRekeys(after) => self.follow(app, after),
                Step::NeedTree => {
                    Rekey {
                        info: view.info,
                        tree: view.tree,
                        ..
                    } = self.log.last().unwrap().clone()
                }
                Step::NeedDevices(users) => {
                    if users.contains(&app.user()) {
                        self.refresh(app);
                    }
                    view.lists.extend(users.into_iter().map(|user| Listed {
                        user,
                        signed: self.rows(user).signed,
                    }));
                }
                _ => return Ok(next),
            }
        }
        panic!("the core keeps asking");
    }

    pub fn rekey(&mut self, app: &mut App, let_in: &[Id], restart: bool) -> Rekey {
        match self.step(app, let_in, restart).unwrap().step {
            Step::Send(rekey) => rekey,
            other => panic!("no rekey, but {other:?}"),
        }
    }

    pub fn accept(&mut self, rekey: Rekey) {
        assert_eq!(rekey.number, self.log.len() as u64 + 1);
        assert!(
            rekey
                .added
                .iter()
                .all(|leaf| self.members.contains(&leaf.user))
        );
        self.leaves
            .retain(|leaf| !rekey.restart && !rekey.removed.contains(leaf));
        self.leaves.extend(&rekey.added);
        self.log.push(rekey);
    }

    pub fn settle(&mut self, app: &mut App, let_in: &[Id]) -> Step {
        for _ in 0..6 {
            match self.step(app, let_in, false).unwrap().step {
                Step::Send(rekey) => self.accept(rekey),
                end => return end,
            }
        }
        panic!("the core keeps rekeying");
    }

    pub fn say(&mut self, app: &mut App) -> Message {
        assert_eq!(self.settle(app, &[]), Step::Ready);
        app.seal().unwrap()
    }

    pub fn read(&self, app: &mut App, (header, sealed): &Message) -> Result<Signer, Error> {
        let key =
            app.device
                .open_copy(GROUP, sealed.number, &self.copy(app.user(), sealed.number))?;
        if app.device.open(&key, header, sealed) == Err(Error::UnknownSigner) {
            app.device
                .see_devices(header.sender, &self.rows(header.sender).signed)?;
        }
        let opened = app.device.open(&key, header, sealed)?;
        assert_eq!(opened.content, b"hello");
        Ok(opened.signer)
    }

    #[track_caller]
    pub fn assert_reaches(&mut self, sender: &mut App, reader: &mut App) {
        let message = self.say(sender);
        assert_eq!(self.read(reader, &message), Ok(Signer::Current));
    }

    /// Neither the log nor any copy gives this storage the key of the sender's next message.
    #[track_caller]
    pub fn assert_shut_out(&mut self, sender: &mut App, thief: &App) {
        let (_, sealed) = self.say(sender);
        let mut thief = thief.clone();
        self.follow(&mut thief, 0);
        assert_ne!(
            thief.conversation.key().map(|key| key.check),
            Some(sealed.check)
        );
        for copy in &self.log.last().unwrap().copies {
            assert_eq!(
                thief.device.open_copy(GROUP, sealed.number, &copy.copy),
                Err(Error::WrongKey)
            );
        }
    }
}
