//! What the application tells the client about its own state and its network.

use crate::client::Client;
use crate::commands::Command;
use crate::error::Result;

impl Client {
    /// Sets whether the application is in the foreground. Only then does this client suppress push
    /// notifications to the user's devices. The user stays online either way. The value also
    /// applies to later sessions.
    pub async fn set_in_front(&self, is_in_front: bool) {
        // An error means that the client has ended.
        let _ = self.command(Command::SetInFront(is_in_front)).await;
    }

    /// Waits until the local store has all messages that were
    /// [submitted](crate::Group::submit) so far. This needs no connection. With a
    /// durable store, the messages then survive the end of the application.
    ///
    /// # Errors
    /// When the client has ended.
    pub async fn stored(&self) -> Result<()> {
        self.ask(|reply| Command::Store { reply }).await
    }

    /// Prepares the client for a system that suspends the application. The client
    /// sends what waits, for up to 10 seconds. Then it ends its session, closes
    /// the file of a `SqliteStore`, and sends nothing until [`Client::resume`].
    /// Returns when this is done, or when the client was resumed earlier.
    ///
    /// Messages of a paused client wait in the store, and calls wait until their
    /// deadline. The store opens its file for each use, so no other client may
    /// write to it.
    pub async fn pause(&self) {
        // An error means that the client has ended.
        let _ = self.ask(|reply| Command::Pause { reply }).await;
    }

    /// Ends a pause, and connects at once.
    pub async fn resume(&self) {
        // An error means that the client has ended.
        let _ = self.command(Command::Resume).await;
    }

    /// Tells the client that the device has changed networks. The client checks its connection at
    /// once, or connects without waiting for its next attempt. A paused client stays paused.
    pub async fn network_changed(&self) {
        // An error means that the client has ended.
        let _ = self.command(Command::NetworkChanged).await;
    }
}
