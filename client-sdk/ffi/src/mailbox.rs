//! The queue of events (`News`) that the platform's thread has yet to fetch.

// `parking_lot` lists waiting threads in one table, where a forked child would find dead ones.
use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use folkmoot_client::{Code, Fault};
use tokio::sync::oneshot;

use crate::failure::{Failure, Result};
use crate::requests::{Answer, News};

/// Maximum number of calls whose answer the layer has not taken yet. Further calls fail.
const OPEN_CALLS_MAX: usize = 20_000;
/// How long the application can take to provide a token.
const TOKEN_WAIT: Duration = Duration::from_secs(30);

/// A token, or why there is none.
pub(crate) type Token = std::result::Result<String, String>;

#[derive(Default)]
pub(crate) struct Mailbox {
    state: Mutex<State>,
    filled: Condvar,
}

#[derive(Default)]
struct State {
    answers: Vec<News>,
    open_calls: usize,
    is_token_wanted: bool,
    token_waiters: Vec<oneshot::Sender<Token>>,
    has_ended: bool,
}

impl Mailbox {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Reserves the room for the answer to a call.
    pub(crate) fn begin_call(&self) -> Result<()> {
        let mut state = self.lock();
        if state.has_ended {
            return Err(Failure::closed());
        }
        if state.open_calls >= OPEN_CALLS_MAX {
            let detail = format!("{OPEN_CALLS_MAX} calls wait for an answer");
            return Err(Fault::new(Code::TooManyRequests, detail).into());
        }
        state.open_calls += 1;
        Ok(())
    }

    pub(crate) fn answer(&self, call: u64, answer: Answer) {
        let news = News::Answered { call, answer };
        self.lock().answers.push(news);
        self.filled.notify_one();
    }

    /// Asks the application for a token.
    pub(crate) async fn token(&self) -> Token {
        let (waiter, token) = oneshot::channel();
        {
            let mut state = self.lock();
            state.token_waiters.retain(|waiter| !waiter.is_closed());
            state.token_waiters.push(waiter);
            state.is_token_wanted = true;
        }
        self.filled.notify_one();
        match tokio::time::timeout(TOKEN_WAIT, token).await {
            Ok(Ok(token)) => token,
            _ => Err(format!("it gave no token within {TOKEN_WAIT:?}")),
        }
    }

    pub(crate) fn give_token(&self, token: &Token) {
        let waiters = std::mem::take(&mut self.lock().token_waiters);
        for waiter in waiters {
            // The client may have given up this attempt.
            let _ = waiter.send(token.clone());
        }
    }

    /// Blocks until the queue has events. Empty after the end.
    pub(crate) fn take(&self) -> Vec<News> {
        let mut state = self.lock();
        while state.answers.is_empty() && !state.is_token_wanted && !state.has_ended {
            state = self
                .filled
                .wait(state)
                .unwrap_or_else(PoisonError::into_inner);
        }
        let mut news = std::mem::take(&mut state.answers);
        state.open_calls -= news.len();
        if std::mem::take(&mut state.is_token_wanted) {
            news.push(News::TokenWanted);
        }
        news
    }

    pub(crate) fn end(&self) {
        self.lock().has_ended = true;
        self.filled.notify_all();
    }
}
