//! The port for killing servers: three servers that can be killed and restarted, and
//! clients that continue.

use async_trait::async_trait;

use super::{Publisher, Servers, Tag};

/// Three servers, any one of which may die. All methods use the first target.
#[async_trait]
pub(crate) trait Replicated: Servers {
    /// Connects publishers, spread over the servers. If a server dies, its publishers
    /// continue on their own, with the same ids, until everything that they sent is
    /// acknowledged.
    async fn lasting(&mut self, count: usize) -> anyhow::Result<Vec<Box<dyn Publisher>>>;

    /// The server that orders the messages of the target.
    async fn leader(&self) -> anyhow::Result<usize>;

    /// Kills a server with SIGKILL, and waits until the process has ended.
    async fn kill(&mut self, at: usize) -> anyhow::Result<()>;

    /// Stops a server with SIGTERM, and waits until the process has ended.
    async fn terminate(&mut self, at: usize) -> anyhow::Result<()>;

    /// Restarts the server, and waits until all servers have all data.
    async fn again(&mut self, at: usize) -> anyhow::Result<()>;

    /// All messages of the target, in order.
    async fn stored(&mut self) -> anyhow::Result<Vec<Tag>>;
}
