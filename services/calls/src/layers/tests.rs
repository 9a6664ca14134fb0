use super::*;

#[test]
fn the_best_layer_that_arrives_is_chosen() {
    let (mut camera, now) = (Layers::new(Track::Camera), Instant::now());
    for (layer, height) in [120, 240, 480].into_iter().enumerate() {
        assert!(camera.count(layer, 100, Some(height), now));
    }
    assert_eq!(
        [0, 160, 300, 400, u32::MAX].map(|height| camera.choice(now).layer_for(height)),
        [0, 0, 1, 2, 2]
    );
    assert!(!camera.count(1, 100, None, now + STOPPED / 2));
    assert_eq!(
        [0, 720].map(|height| camera.choice(now + STOPPED).layer_for(height)),
        [1, 1]
    );
    assert_eq!(camera.choice(now + STOPPED * 2).bits, [None; LAYERS]);
}

#[test]
fn the_rate_counts_the_headers() {
    let (mut screen, now) = (Layers::new(Track::Screen), Instant::now());
    for tenth in 0..=10 {
        screen.count(0, 930, None, now + MEASURED_OVER / 10 * tenth);
    }
    assert_eq!(
        screen.choice(now + MEASURED_OVER * 5).bits,
        [Some(80_000), None, None]
    );
}

#[test]
fn an_early_need_for_a_key_frame_waits_or_is_met() {
    let (mut camera, now) = (Layers::new(Track::Camera), Instant::now());
    camera.need_key_frame(0);
    assert!(camera.take_request(0, now));
    camera.need_key_frame(0);
    assert!(!camera.take_request(0, now));
    assert!(camera.take_request(0, now + KEY_FRAMES_EVERY));
    camera.need_key_frame(0);
    camera.count(0, 100, Some(180), now + KEY_FRAMES_EVERY);
    assert!(!camera.take_request(0, now + KEY_FRAMES_EVERY * 2));
}

#[test]
fn a_still_screen_stays_while_its_sender_shares_it() {
    let (mut screen, now) = (Layers::new(Track::Screen), Instant::now());
    screen.count(0, 930, Some(720), now);
    for is_held in [true, false] {
        screen.is_held = is_held;
        let layers = screen.choice(now + SCREEN_STOPPED * 100).bits;
        assert_eq!(layers, [is_held.then_some(USUAL_BITS[0]), None, None]);
    }
}
