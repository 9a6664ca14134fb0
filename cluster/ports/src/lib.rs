//! The traits between an edge and the cluster. The edge calls [`ClusterPort`] for everything that
//! its sessions need, wherever the data is stored. Code that calls the traits belongs in
//! `folkmoot_actions`.

pub mod archive;
pub mod bots;
pub mod call_log;
pub mod calls;
mod clock_port;
mod directory_port;
mod edge_port;
pub mod erasure_proof;
pub mod events;
mod follow_port;
pub mod ledger;
pub mod media;
mod membership;
pub mod moderation;
mod peer_port;
mod placement_port;
pub mod presence;
pub mod previews;
mod progress;
pub mod push;
mod read_port;
mod read_state;
pub mod restored;
pub mod search;
pub mod signals;
pub mod spans;
pub mod streamed;
mod write_port;

pub use clock_port::ClockPort;
pub use directory_port::{DirectoryPort, GroupsWanted, UserCreation};
pub use edge_port::{EdgePort, FaceChange, Sessions};
pub use folkmoot_storage::{ReadersOf, Sorted};
pub use follow_port::FollowPort;
pub use media::MediaService;
pub use membership::{
    is_member, member, member_at_home, member_in, member_of, refusal, removed_user,
};
pub use peer_port::PeerPort;
pub use placement_port::PlacementPort;
pub use progress::Progress;
pub use read_port::{FoundMembers, LogRange, MembersWanted, ReadPort, Readers, ReadersWanted};
pub use read_state::{Counts, DeletedCounts, HeadCounters, ReadState};
pub use write_port::WritePort;

/// Everything that an edge needs from the cluster. Code that needs only one part takes that part.
pub trait ClusterPort:
    ClockPort + PlacementPort + DirectoryPort + ReadPort + WritePort + FollowPort + PeerPort
{
}
