//! Runs the SDK calls that `table.rs` declares.

use std::sync::Arc;
use std::time::Duration;

use futures_util::stream::BoxStream;

use crate::datum::Datum;
use crate::failure::{Failure, Result};
use crate::lines::{Arguments, Needs, Outcome};
use crate::requests::{Answer, Request};
use crate::shared::Shared;
use crate::table;

/// How long a call keeps the session of an application in the background. Uploads and changes of
/// the log have no deadline: they continue with the next session.
const HOLD_MAX: Duration = Duration::from_secs(30);

pub(crate) async fn answer(shared: Arc<Shared>, request: Request) -> Result<Answer> {
    let hold = shared.session.hold();
    let mut work = Box::pin(carry_out(&shared, request));
    if let Ok(answer) = tokio::time::timeout(HOLD_MAX, &mut work).await {
        return answer;
    }
    drop(hold);
    work.await
}

async fn carry_out(shared: &Arc<Shared>, request: Request) -> Result<Answer> {
    let line = table::find(&request.name)?;
    let _turn = match line.needs {
        Needs::Turn => Some(shared.turn().await?),
        Needs::Client => shared.client().await.map(|_| None)?,
        Needs::Nothing => None,
    };
    match (line.run)(shared.clone(), Arguments(request.arguments.into_iter())).await? {
        Outcome::Value(datum) => Ok(Answer::Done { datum }),
        Outcome::Stream(_) => Err(Failure::bug(format!("{} is a stream", line.name))),
    }
}

pub(crate) async fn open_stream(
    shared: Arc<Shared>,
    request: Request,
) -> Result<BoxStream<'static, Result<Datum>>> {
    let line = table::find(&request.name)?;
    shared.session.client().await?;
    match (line.run)(shared, Arguments(request.arguments.into_iter())).await? {
        Outcome::Stream(stream) => Ok(stream),
        Outcome::Value(_) => Err(Failure::bug(format!("{} is no stream", line.name))),
    }
}
