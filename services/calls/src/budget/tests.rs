use super::*;

fn camera(present: Option<usize>) -> VideoDemand {
    VideoDemand {
        bits: [Some(80), Some(400), Some(1_600)],
        top: 2,
        present,
    }
}

#[test]
fn all_get_a_small_picture_before_the_first_grows() {
    let layers = |bits| divide(bits, &[camera(Some(2)); 3], Growth::Everything).layers;
    assert_eq!(layers(79), [None; 3]);
    assert_eq!(layers(160), [Some(0), Some(0), None]);
    assert_eq!(layers(560), [Some(1), Some(0), Some(0)]);
    assert_eq!(layers(2_080), [Some(2), Some(1), Some(0)]);
    assert_eq!(layers(4_800), [Some(2); 3]);
}

#[test]
fn a_step_upwards_needs_a_reserve() {
    assert_eq!(
        divide(400, &[camera(Some(1))], Growth::Everything).layers,
        [Some(1)]
    );
    let shares = divide(400, &[camera(Some(0))], Growth::Everything);
    assert_eq!(
        shares,
        Shares {
            layers: vec![Some(0)],
            desired: 1_800
        }
    );
}

#[test]
fn without_growth_pictures_keep_what_they_have() {
    let layers = |growth| divide(9_000, &[camera(Some(1)), camera(None)], growth).layers;
    assert_eq!(layers(Growth::SmallPictures), [Some(1), Some(0)]);
    assert_eq!(layers(Growth::Nothing), [Some(1), None]);
}

#[test]
fn a_missing_layer_is_skipped() {
    let wish = VideoDemand {
        bits: [None, Some(400), None],
        top: 1,
        present: None,
    };
    assert_eq!(divide(9_000, &[wish], Growth::Everything).layers, [Some(1)]);
    assert_eq!(divide(9_000, &[], Growth::Everything).desired, 0);
}
