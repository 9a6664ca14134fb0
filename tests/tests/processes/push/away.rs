//! Only a session in use holds notifications back.

use super::super::people::builder;
use super::*;

/// The number of notifications for this path.
pub(super) fn count(got: &Got, path: &str) -> usize {
    let start = format!("POST /{path} ");
    got.lock()
        .iter()
        .filter(|sent| sent.starts_with(&start))
        .count()
}

#[test]
fn only_a_session_in_use_holds_notifications_back() {
    let (service, got) = push_service(Vec::new());
    let cluster = Cluster::start_at(&["eu", "us"], |_| {
        let flags = vec!["--push-networks=127.0.0.0/8".to_owned()];
        (Running::anywhere(), flags)
    });
    let [eu, us] = &cluster.nodes[..] else {
        panic!("two nodes");
    };
    runtime().block_on(async {
        let ann = connect(eu, "ann", Carrier::Quic).await;
        let tea = open_group(&ann).await;
        // Bob's home is in one region, and the session that he uses is in the other one.
        let forgotten = builder(us, "bob", Carrier::WebSocket).in_front(false);
        let forgotten = forgotten.connect().await.expect("a session");
        let desk = connect(eu, "bob", Carrier::Quic).await;
        // Cat only visits, so each message notifies her.
        let cat = builder(us, "cat", Carrier::Quic).visit();
        let cat = cat.connect().await.expect("a session");
        for (client, name) in [(&forgotten, "bob"), (&cat, "cat")] {
            register(client, browser(&service, name)).await;
            client.group(tea.id()).join(name).await.expect("open");
        }

        // When cat has the second notification, their home has long decided about the first.
        for sent in 1..=2 {
            tea.send("are you there?").await.expect("committed");
            until(&got, sent).await;
        }
        assert_eq!((count(&got, "bob"), count(&got, "cat")), (0, 2));

        // What his session held back leaves when he turns away, and so does the next message.
        desk.set_in_front(false).await;
        until(&got, 3).await;
        tea.send("hello?").await.expect("committed");
        until(&got, 5).await;
        assert_eq!((count(&got, "bob"), count(&got, "cat")), (2, 3));
    });
}
