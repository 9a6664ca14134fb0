use std::sync::Arc;
use std::time::Duration;

use folkmoot_transport::{Connection, FrameSend};

use super::{Core, serve, write};
use crate::calls::Calls;
use crate::outbound::Outbound;

fn size3<A, B, C, F>(_: fn(A, B, C) -> F) -> usize {
    size_of::<F>()
}

fn size4<A, B, C, D, F>(_: fn(A, B, C, D) -> F) -> usize {
    size_of::<F>()
}

/// Every idle session has two waiting tasks. To keep them small, box the futures that are rarely
/// awaited.
#[test]
fn the_tasks_of_an_idle_session_are_small() {
    let session = size3::<Arc<Core>, Option<Arc<Calls>>, Arc<dyn Connection>, _>(serve);
    let writer =
        size4::<Arc<Outbound>, Arc<dyn Connection>, Box<dyn FrameSend>, Duration, _>(write);
    assert!(session <= 1_536, "{session} bytes");
    assert!(writer <= 512, "{writer} bytes");
}
