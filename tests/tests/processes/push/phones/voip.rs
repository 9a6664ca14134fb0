//! Rings for Apple's call screen.

use super::*;

/// Ann rings Bob in this group. Returns the seq of the call.
async fn ring(group: &Group, bob: &Client) -> u64 {
    let rung = [bob.user()];
    people::until("a call", async || group.start_call(true, &rung).await.ok()).await
}

#[test]
fn a_call_is_one_voip_push_and_nothing_else_reaches_that_token() {
    let runtime = runtime();
    let world = World::start(&runtime, |_| false);
    runtime.block_on(async {
        let key = PushKey::generate();
        let sealed = PushDevice::apns("b1").sandbox().app("org.example.mac");
        let devices = vec![
            PushDevice::apns("a1").call_token("ac1"),
            sealed.key(&key).call_token("bc1"),
        ];
        let ann = connect(&world.node, "ann", Carrier::Quic).await;
        let (bob, groups) = world.bob(&ann, devices, 1).await;
        for wrong in [
            PushDevice::apns("a2").call_token("../a1"),
            PushDevice::fcm("android").call_token("ac2"),
        ] {
            let refusal = bob
                .register_unencrypted_push(wrong)
                .await
                .expect_err("no such token");
            assert_eq!(refusal.code(), Some(Code::Invalid));
        }
        bob.close().await;

        let seq = ring(&groups[0], &bob).await;
        let plain = world.accepted("ac1", 1).await.remove(0).body;
        assert_eq!(plain["headers"]["apns-push-type"], "voip");
        assert_eq!(plain["headers"]["apns-topic"], "org.example.tea.voip");
        assert_eq!(plain["aps"], json!({}));
        assert_eq!(plain["group"], groups[0].id().to_string());
        assert_eq!(plain["call"]["seq"], seq);
        let sealed = world.accepted("bc1", 1).await.remove(0);
        let headers = &sealed.body["headers"];
        assert_eq!(headers["apns-topic"], "org.example.mac.voip");
        assert!(sealed.body["title"].is_null());
        let opened = sealed.notification(&key);
        let ring_ms = opened.call.expect("a ring").ring_ms;
        let ends = opened.at_ms / 1_000 + u64::from(ring_ms.div_ceil(1_000));
        assert_eq!(headers["apns-expiration"], ends.to_string());

        // The first notification for the ordinary tokens is the missed call.
        groups[0].leave_call(seq, None).await.expect("her call");
        let missed = world.accepted("a1", 1).await.remove(0).body;
        assert_eq!(missed["headers"]["apns-push-type"], "alert");
        assert!(missed["call"].is_null());
        // A silent push with the number for the icon can come before it.
        let is_shown = |push: &Received| push.body["sealed"].is_string();
        let shown = async || world.of("b1").into_iter().find(is_shown);
        let missed = people::until("a notification", shown).await;
        assert_eq!(missed.notification(&key).call, None);
        assert_eq!((world.of("ac1").len(), world.of("bc1").len()), (1, 1));
    });
}

#[test]
fn a_token_for_calls_ends_alone_if_refused_and_belongs_to_its_last_user() {
    let runtime = runtime();
    let world = World::start(&runtime, |_| false);
    runtime.block_on(async {
        let devices = vec![
            PushDevice::apns("a1").call_token("dead"),
            PushDevice::apns("a2").call_token("ac2"),
        ];
        let ann = connect(&world.node, "ann", Carrier::Quic).await;
        let (bob, groups) = world.bob(&ann, devices, 2).await;
        register(&ann, PushDevice::apns("a3").call_token("AC2")).await;

        for (at, group) in groups.iter().enumerate() {
            let seq = ring(group, &bob).await;
            let alert = world.accepted("a1", at + 1).await.remove(at).body;
            assert_eq!(alert["headers"]["apns-push-type"], "alert");
            assert_eq!(alert["call"]["seq"], seq);
            assert_eq!(
                world.of("dead").len(),
                2,
                "once at each of Apple's services"
            );
            let at_bob = bob.group(group.id());
            at_bob.answer_ring(seq, true).await.expect("a ring");
        }
        assert_eq!((world.of("a2").len(), world.of("ac2").len()), (0, 0));
    });
}
