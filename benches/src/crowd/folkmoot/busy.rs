//! Runs a Folkmoot node with many groups, each with one writer and one reader who has it active.

use async_trait::async_trait;
use folkmoot_client::GroupId;
use futures_util::future::try_join_all;

use super::client::{Ear, Mouth};
use super::{Folkmoot, Running};
use crate::crowd::{Listener, Room, Setup, Speaker};
use crate::peer::Tag;

/// A writer and the groups that it has created.
type Writer = (Mouth, Vec<GroupId>);

/// Sends to all groups in turn.
struct Writers(Vec<Writer>);

impl Folkmoot {
    /// Starts a node. The listeners of `setup` share the groups, as do as many writers.
    pub(crate) async fn busy_groups(
        &self,
        setup: &Setup,
        groups: usize,
    ) -> anyhow::Result<(Box<dyn Room>, Box<dyn Speaker>, Vec<Box<dyn Listener>>)> {
        let running = self.run(setup).await?;
        let pairs =
            (0..setup.listeners).map(|number| running.pair(number, groups / setup.listeners));
        let (writers, readers) = try_join_all(pairs).await?.into_iter().unzip();
        Ok((Box::new(running), Box::new(Writers(writers)), readers))
    }
}

impl Running {
    async fn pair(
        &self,
        number: usize,
        count: usize,
    ) -> anyhow::Result<(Writer, Box<dyn Listener>)> {
        let socket = self.dial.socket()?;
        let mut writer = self.session(&*socket, &format!("writer-{number}")).await?;
        let mut reader = self.session(&*socket, &format!("reader-{number}")).await?;
        let mut groups = Vec::new();
        for _ in 0..count {
            let group = writer.create().await?;
            reader.join(group, "reader").await?;
            reader.activate(group).await?;
            groups.push(group);
        }
        Ok((
            (Mouth::of(writer, self.group), groups),
            Ear::of(reader).boxed(),
        ))
    }
}

#[async_trait]
impl Speaker for Writers {
    async fn say(&mut self, tag: Tag) -> anyhow::Result<()> {
        let (turn, writers) = (usize::try_from(tag)?, self.0.len());
        let (mouth, groups) = &mut self.0[turn % writers];
        mouth.group = groups[turn / writers % groups.len()];
        mouth.say(tag).await
    }
}
