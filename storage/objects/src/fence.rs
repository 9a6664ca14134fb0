//! Decides whether this node may change a folder or bucket that another cluster may use too. Every
//! write and every deletion of [`Objects`](crate::Objects) asks the fence, which sends no request.

use std::fmt;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

use crate::{ObjectError, Result};

/// Why a [`Fence`] refuses a change. Users may see these texts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Fenced {
    #[error(
        "the server was restored from a backup, and changes no files until an operator runs `folkmoot restore --go-live`"
    )]
    NotLive,
    #[error("a restored server has replaced this one, which changes no files any longer")]
    Replaced,
    #[error("the server deletes no file while a copy of it may use the same files")]
    Copied,
    #[error(
        "the server deletes no file until it can read its backup, which shows whether a restored server uses the same files"
    )]
    MayBeReplaced,
}

/// Refuses writes and deletions of objects that could harm another cluster. A node has one fence
/// for its uploaded files and its archive. A new fence allows everything.
#[derive(Default)]
pub struct Fence {
    is_not_live: OnceLock<Box<dyn Fn() -> bool + Send + Sync>>,
    may_be_replaced: OnceLock<Box<dyn Fn() -> bool + Send + Sync>>,
    is_replaced: AtomicBool,
    keeps_all: AtomicBool,
}

impl Fence {
    /// Refuses all changes whenever `is_not_live` returns true. Only the first call counts.
    pub fn close_while(&self, is_not_live: impl Fn() -> bool + Send + Sync + 'static) {
        self.is_not_live.get_or_init(|| Box::new(is_not_live));
    }

    /// Refuses all changes from now on, because a restored cluster has replaced this one.
    pub fn close(&self) {
        self.is_replaced.store(true, Ordering::Relaxed);
    }

    /// Refuses deletions while `keeps` is true, because a copy of the cluster may need any object.
    pub fn keep_all(&self, keeps: bool) {
        self.keeps_all.store(keeps, Ordering::Relaxed);
    }

    /// Refuses deletions whenever `may_be_replaced` returns true, because a restored cluster may
    /// need any object. Only the first call counts.
    pub fn keep_all_while(&self, may_be_replaced: impl Fn() -> bool + Send + Sync + 'static) {
        self.may_be_replaced
            .get_or_init(|| Box::new(may_be_replaced));
    }

    /// Whether [`keep_all`](Self::keep_all) or [`keep_all_while`](Self::keep_all_while) refuses
    /// deletions now.
    #[must_use]
    pub fn keeps_all(&self) -> bool {
        self.reason_to_keep().is_some()
    }

    fn reason_to_keep(&self) -> Option<Fenced> {
        if self.keeps_all.load(Ordering::Relaxed) {
            return Some(Fenced::Copied);
        }
        let may_be_replaced = self.may_be_replaced.get()?;
        may_be_replaced().then_some(Fenced::MayBeReplaced)
    }

    /// Checks that a write would pass.
    ///
    /// # Errors
    /// [`ObjectError::Fenced`] if it would not.
    pub fn check_write(&self) -> Result<()> {
        if self.is_replaced.load(Ordering::Relaxed) {
            return Err(ObjectError::Fenced(Fenced::Replaced));
        }
        match self.is_not_live.get() {
            Some(is_not_live) if is_not_live() => Err(ObjectError::Fenced(Fenced::NotLive)),
            _ => Ok(()),
        }
    }

    /// Checks that a deletion would pass.
    ///
    /// # Errors
    /// [`ObjectError::Fenced`] if it would not.
    pub fn check_delete(&self) -> Result<()> {
        match self.reason_to_keep() {
            Some(why) => Err(ObjectError::Fenced(why)),
            None => self.check_write(),
        }
    }
}

impl fmt::Debug for Fence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Fence").finish_non_exhaustive()
    }
}
