use super::*;

#[test]
fn a_load_survives_its_text_form() {
    let load = Load {
        sessions: 1_200,
        sessions_max: 20_000,
        cpu_percent: 35,
        disk_free_percent: Some(81),
        is_draining: true,
    };
    assert_eq!(load.to_string().parse(), Ok(load));
    assert_eq!(Load::default().to_string().parse(), Ok(Load::default()));
    let newer = format!("{load} mood=7");
    assert_eq!(newer.parse(), Ok(load));
    for wrong in ["sessions", "sessions=many", "sessions=-1"] {
        assert!(wrong.parse::<Load>().is_err(), "{wrong}");
    }
}

#[test]
fn the_scarcest_resource_counts() {
    let load = |sessions, sessions_max, cpu_percent| Load {
        sessions,
        sessions_max,
        cpu_percent,
        ..Load::default()
    };
    assert_eq!(load(50, 200, 10).used_percent(), 25);
    assert_eq!(load(50, 200, 60).used_percent(), 60);
    assert_eq!(load(50, 0, 0).used_percent(), 0);
    assert_eq!(load(u32::MAX, 1, 0).used_percent(), u32::MAX);
}
