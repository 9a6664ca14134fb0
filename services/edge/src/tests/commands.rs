//! Slash commands.

use std::sync::Arc;

use folkmoot_ports::bots::{CommandCall, CommandService};
use folkmoot_ports::{ClusterPort, WritePort};
use folkmoot_wire::proto::change_bots::Change;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{ChangeBots, GroupRules, Kind, Send, SettingsChange, command};
use folkmoot_wire::{Code, Fault};
use parking_lot::Mutex;

use super::client::{Client, error, text};
use super::receipts::raise_apply_version;
use super::settings::set;
use super::world::World;
use crate::EdgeOptions;

/// The threads in which commands have run.
#[derive(Debug, Default)]
struct Threads(Mutex<Vec<u64>>);

impl CommandService for Threads {
    fn run(&self, _: Arc<dyn ClusterPort>, call: CommandCall) -> Result<(), Fault> {
        self.0.lock().push(call.thread);
        Ok(())
    }
}

#[tokio::test(start_paused = true)]
async fn where_only_admins_post_a_command_needs_a_thread_that_exists() {
    let threads = Arc::new(Threads::default());
    let world = World::with(EdgeOptions {
        commands: Some(Arc::clone(&threads) as Arc<dyn CommandService>),
        ..EdgeOptions::default()
    });
    let mut ann = Client::connect(&world, "ann").await;
    raise_apply_version(&world, &ann).await;
    let group = ann.create("news", |new| new.history_from_join = true).await;
    let add = command::Op::ChangeBots(ChangeBots {
        change: Some(Change::AddBot("dice".into())),
        ..ChangeBots::default()
    });
    world.propose(group, add).await.unwrap();
    let change = SettingsChange {
        rules: Some(GroupRules {
            admins_post: true,
            ..GroupRules::default()
        }),
        ..SettingsChange::default()
    };
    set(&mut ann, group, change).await;
    let unseen = ann.say(group, "before Bob").await;
    let mut bob = Client::connect(&world, "bob").await;
    let join = bob.join(group, "bob").await;
    let root = ann.say(group, "news").await;
    let in_thread = |bob: &mut Client, line: &str, thread| Send {
        thread,
        ..bob.entry(group, Kind::Message, text(line))
    };
    let reply = in_thread(&mut bob, "a reply", root);
    let reply = bob.send(reply).await.seq;
    for thread in [0, 999, unseen, join, reply] {
        for line in ["/roll", "a message"] {
            let send = Request::Send(in_thread(&mut bob, line, thread));
            let (code, _) = error(bob.call(send).await);
            assert_eq!(code, Code::Forbidden, "{line} in {thread}");
        }
    }
    let roll = in_thread(&mut bob, "/roll", root);
    bob.send(roll).await;
    assert_eq!(*threads.0.lock(), [root]);
}
