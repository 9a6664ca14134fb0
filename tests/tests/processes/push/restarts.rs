//! Notifications that wait in memory survive the end of a leader, and sent ones are not repeated.

use super::super::people::{self, builder};
use super::away::count;
use super::*;

#[test]
fn a_waiting_notification_survives_a_restart_of_either_home() {
    let (service, got) = push_service(Vec::new());
    let mut cluster = Cluster::start_at(&["eu", "us"], |_| {
        let flags = vec!["--push-networks=127.0.0.0/8".to_owned()];
        (Running::anywhere(), flags)
    });
    let [eu, us] = &mut cluster.nodes[..] else {
        panic!("two nodes");
    };
    let got = &*got;
    let notified = |name: &'static str, times: usize| {
        people::until(name, move || async move {
            (count(got, name) >= times).then_some(())
        })
    };
    runtime().block_on(async {
        // The home of the group is in eu, and that of Bob and Cat in us.
        let ann = connect(eu, "ann", Carrier::Quic).await;
        let tea = open_group(&ann).await;
        for name in ["bob", "cat"] {
            let client = builder(us, name, Carrier::Quic).visit();
            let client = client.connect().await.expect("a session");
            register(&client, browser(&service, name)).await;
            client.group(tea.id()).join(name).await.expect("open");
            client.close().await;
        }

        // When Cat is notified, their home has the news, and Bob's session holds them back.
        let desk = connect(eu, "bob", Carrier::Quic).await;
        tea.send("are you there?").await.expect("committed");
        notified("cat", 1).await;
        // The home stores that Bob waits, and the home of the group learns that its news are done.
        sleep(Duration::from_secs(6)).await;
        assert_eq!(count(got, "bob"), 0);
        us.kill();
        desk.close().await;
        us.again();
        notified("bob", 1).await;

        // The group's home has had the time to store a position, and still gathers news.
        tea.send("hello?").await.expect("committed");
        sleep(Duration::from_millis(3_200)).await;
        eu.kill();
        eu.again();
        notified("bob", 2).await;
        notified("cat", 2).await;
        assert_eq!((count(got, "bob"), count(got, "cat")), (2, 2));
    });
}
