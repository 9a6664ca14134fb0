//! The open readers of a client.

use std::collections::BTreeMap;
use std::sync::Arc;

use folkmoot_client::{Code, Fault};
use futures_util::stream::BoxStream;
use futures_util::{StreamExt, TryFutureExt};
use parking_lot::Mutex;
use tokio::sync::broadcast::error::RecvError;
use tokio::sync::{broadcast, watch};
use tokio_util::sync::CancellationToken;

use crate::calls;
use crate::datum::Datum;
use crate::failure::{Failure, Result};
use crate::requests::{Answer, Topic};
use crate::rows::{RefusalRow, StatusRow};
use crate::shared::Shared;

/// Maximum number of open readers of one client. Opening a further one fails.
const READERS_MAX: usize = 10_000;

#[derive(Default)]
pub(crate) struct Readers {
    open: Mutex<BTreeMap<u64, Arc<Reader>>>,
}

struct Reader {
    closed: CancellationToken,
    source: tokio::sync::Mutex<Source>,
}

enum Source {
    Status(watch::Receiver<StatusRow>),
    Refusals(broadcast::Receiver<RefusalRow>),
    /// The stream that a call of the table returns. It starts with the first read.
    Line(BoxStream<'static, Result<Datum>>),
}

impl Readers {
    pub(crate) fn open(&self, shared: &Arc<Shared>, number: u64, topic: Topic) -> Result<()> {
        let source = match topic {
            Topic::Status => {
                let mut status = shared.session.status.subscribe();
                status.mark_changed();
                Source::Status(status)
            }
            Topic::Refusals => Source::Refusals(shared.session.refusals.subscribe()),
            Topic::Line { request } => {
                let opening = calls::open_stream(shared.clone(), request);
                Source::Line(opening.try_flatten_stream().boxed())
            }
        };
        let mut open = self.open.lock();
        if open.len() >= READERS_MAX {
            let detail = format!("{READERS_MAX} readers are open");
            return Err(Fault::new(Code::TooManyRequests, detail).into());
        }
        let reader = Reader {
            closed: CancellationToken::new(),
            source: source.into(),
        };
        open.insert(number, Arc::new(reader));
        Ok(())
    }

    pub(crate) fn close(&self, number: u64) {
        let reader = self.open.lock().remove(&number);
        if let Some(reader) = reader {
            reader.closed.cancel();
        }
    }

    /// The next value of a reader. This finds the reader at once: if the layer closes it right
    /// afterwards, the read still finishes the last incoming message.
    pub(crate) fn read(&self, number: u64) -> impl Future<Output = Result<Answer>> + use<> {
        let reader = self.open.lock().get(&number).cloned();
        async move {
            let reader = reader.ok_or_else(Failure::closed)?;
            let mut source = reader.source.lock().await;
            tokio::select! {
                biased;
                answer = source.next() => answer,
                () = reader.closed.cancelled() => Err(Failure::closed()),
            }
        }
    }
}

impl Source {
    async fn next(&mut self) -> Result<Answer> {
        match self {
            Self::Status(status) => {
                status.changed().await.map_err(|_| Failure::closed())?;
                let row = status.borrow_and_update().clone();
                Ok(Answer::StatusChanged { row })
            }
            Self::Refusals(refusals) => loop {
                match refusals.recv().await {
                    Ok(row) => return Ok(Answer::Refused { row }),
                    Err(RecvError::Lagged(_)) => {}
                    Err(RecvError::Closed) => return Err(Failure::closed()),
                }
            },
            Self::Line(stream) => {
                let datum = stream.next().await.ok_or_else(Failure::closed)??;
                Ok(Answer::Done { datum })
            }
        }
    }
}
