//! Logic that several services and the cluster share, built on the traits of [`folkmoot_ports`].
//! Most modules read and propose through [`ClusterPort`](folkmoot_ports::ClusterPort).
//! [`meetings`], [`presence`] and [`signals`] do no I/O: they hold the state that answers the
//! requests of those traits.

pub mod access;
pub mod blocks;
pub mod cases;
pub mod commands;
pub mod consent;
pub mod conversations;
mod entrance;
pub mod erasure;
pub mod evidence;
pub mod holds;
pub mod keys;
pub mod kinds;
pub mod meetings;
pub mod memo;
mod messages;
pub mod people;
pub mod presence;
pub mod profile;
pub mod provider_people;
pub mod rings;
pub mod row_digests;
pub mod rows;
pub mod signals;
pub mod streamed;
pub mod team;
pub mod watching;

pub use entrance::{
    Entrance, applicant_of, entrance, has_own_invitation, invite_holds, invites_of,
    is_accepted_by_invitation,
};
pub use messages::all_messages;
