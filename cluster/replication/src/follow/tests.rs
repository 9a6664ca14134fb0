//! Feeds and followers, joined by a network in memory.

mod archived;
mod compact_push;
mod converge;
mod evict;
mod feed;
mod follower;
mod hostile;
mod late;
mod moved;
mod names;
mod net;
mod outdated;
mod repair;
mod serve;
mod tombstones;
