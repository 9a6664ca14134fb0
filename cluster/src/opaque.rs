//! A box that shortens the compilation.

use std::borrow::Borrow;
use std::ops::Deref;

/// Owns a value, and hides its fields from the compiler's proofs of `Send` and `Sync`.
///
/// The compiler proves these traits field by field, through all that a struct refers to. It repeats
/// that for each method of an `#[async_trait]` and for each generic function of an HTTP handler. At a
/// trait object, the proof ends. So fields that lead to much of the node are `Opaque`, for the price of
/// a virtual call at each use.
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
