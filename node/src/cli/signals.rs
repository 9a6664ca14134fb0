//! The signals with which an operator or a container engine ends a command.

use std::io;

use tokio::signal::unix::{Signal, SignalKind, signal};

/// Handlers for SIGTERM and SIGINT (Ctrl-C). Once they are installed, these signals no longer end
/// the process by themselves.
pub(super) struct StopSignals {
    terminate: Signal,
    interrupt: Signal,
}

impl StopSignals {
    /// Installs the signal handlers.
    ///
    /// # Errors
    /// When the system refuses the handlers.
    pub(super) fn listen() -> io::Result<Self> {
        Ok(Self {
            terminate: signal(SignalKind::terminate())?,
            interrupt: signal(SignalKind::interrupt())?,
        })
    }

    /// Installs the handlers only if this is process 1, the first process of a container, which
    /// receives only the signals that it handles. Returns `None` in any other process, because the
    /// signals end it even without handlers.
    ///
    /// # Errors
    /// As [`StopSignals::listen`].
    pub(super) fn of_first_process() -> io::Result<Option<Self>> {
        (std::process::id() == 1).then(Self::listen).transpose()
    }

    /// Waits for one of the signals.
    pub(super) async fn received(&mut self) {
        tokio::select! {
            biased;
            _ = self.terminate.recv() => {}
            _ = self.interrupt.recv() => {}
        }
    }

    /// Spawns a task that exits the process at the first signal, as the system does by default for
    /// processes other than process 1. The exit codes are those that a shell reports for these
    /// signals.
    pub(super) fn end_process(mut self) {
        tokio::spawn(async move {
            let code = tokio::select! {
                biased;
                _ = self.terminate.recv() => 143,
                _ = self.interrupt.recv() => 130,
            };
            std::process::exit(code);
        });
    }
}
