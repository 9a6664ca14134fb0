//! A test suite that all carriers share, and further tests for each of them.

mod quic;
mod restart;
mod sim;
mod suite;
mod tcp;
mod ws;

/// Runs all common tests with a carrier; `$test` is the attribute.
macro_rules! conformance {
    ($(#[$test:meta])* $pair:path) => {
        crate::conformance!(@all [$(#[$test])*] $pair;
            frames_arrive_complete_and_in_order
            both_directions_at_once
            many_streams
            one_way_streams
            the_largest_frame_passes
            a_frame_beyond_the_readers_limit_is_rejected_with_its_size
            a_frame_beyond_the_writers_limit_is_not_sent
            close_code_and_reason_arrive
            frames_before_finish_arrive
            the_last_frames_arrive_before_the_close
            dropping_the_sender_ends_the_peers_recv
            dropping_everything_ends_the_connection
            a_reader_that_does_not_read_blocks_the_writer
            a_cancelled_recv_loses_nothing
            bytes_are_counted);
    };
    (@all $attributes:tt $pair:path; $($name:ident)+) => {
        $(crate::conformance!(@one $attributes $pair; $name);)+
    };
    (@one [$(#[$test:meta])*] $pair:path; $name:ident) => {
        $(#[$test])*
        async fn $name() {
            crate::suite::$name(&$pair).await;
        }
    };
}
pub(crate) use conformance;
