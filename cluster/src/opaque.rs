//! A box that reduces compile time.

use std::borrow::Borrow;
use std::ops::Deref;

/// Owns a value, and hides its fields from the compiler's checks of `Send` and `Sync`.
///
/// The compiler checks these traits field by field, through everything that a struct refers to. It
/// repeats that for each method of an `#[async_trait]` and for each generic function of an HTTP
/// handler. The check stops at a trait object. So fields that lead to much of the node are
/// `Opaque`, at the cost of a virtual call for each use.
pub struct Opaque<T>(Box<dyn Borrow<T> + Send + Sync>);

impl<T: Send + Sync + 'static> Opaque<T> {
    pub fn new(value: T) -> Self {
        Self(Box::new(value))
    }
}

impl<T: Default + Send + Sync + 'static> Default for Opaque<T> {
    fn default() -> Self {
        Self::new(T::default())
    }
}

impl<T> Deref for Opaque<T> {
    type Target = T;

    fn deref(&self) -> &T {
        (*self.0).borrow()
    }
}
