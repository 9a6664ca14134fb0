use super::*;

/// A phase of 100 watchers that just meets every target.
fn row() -> Row {
    Row {
        phase: Phase::Tap,
        window: Window {
            seconds: 10.0,
            usage: Usage {
                server: 200.0,
                generator: 100.0,
                others: 0.0,
            },
            node_micros: 20_000.0,
            frames: 4.0,
            most_frames: 5.0,
            requests: 1.0,
            connections: 0,
            viewers: Viewers {
                fewest: 98,
                most: 102,
            },
        },
        messages: 6,
        entries: 6,
        commits: 6,
        taps: 1_200,
        hearts: Some(Hearts {
            share: LEAST_SHARE,
            fewest: 1_000,
            most: 1_200,
        }),
        dropped_frames: 0,
        node_memory: 0,
        generator_memory: 0,
    }
}

#[test]
fn each_count_beyond_its_target_fails_the_run() {
    assert!(row().misses(100, 5).is_empty());
    let changes: [fn(&mut Row); 7] = [
        |row| row.entries += 1,
        |row| row.commits += 1,
        |row| row.window.most_frames = 5.01,
        |row| row.window.viewers.fewest -= 1,
        |row| row.window.viewers.most += 1,
        |row| row.hearts.as_mut().expect("hearts").share = 0.94,
        |row| row.taps -= 1,
    ];
    for change in changes {
        let mut row = row();
        change(&mut row);
        assert_eq!(row.misses(100, 5).len(), 1, "{row:?}");
    }
}
