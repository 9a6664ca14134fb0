//! Data types that merge: the hybrid logical clock, and values that both sides of a
//! network partition may have written.
//!
//! Everything here is pure: it reads no clock, uses no randomness that affects a result,
//! and sends or stores nothing. Every `merge` is commutative, associative and idempotent.
//! This also holds for values that no correct writer creates: between equal keys with
//! different content, a total order of the content decides.

pub mod digest;
pub mod hlc;
pub mod mutants;
pub mod note;
pub mod profile;
pub mod steady;
