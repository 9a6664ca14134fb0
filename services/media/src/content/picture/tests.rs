use image::{Rgba, RgbaImage};

use super::encode;

#[test]
fn white_and_black_differ_from_transparent_in_a_preview() {
    let brightness = |pixel| {
        let picture = RgbaImage::from_pixel(8, 8, Rgba(pixel));
        let jpeg = encode(&picture.into(), None).unwrap();
        image::load_from_memory(&jpeg).unwrap().to_luma8()[(4, 4)].0[0]
    };
    for line in [[0, 0, 0, 255], [255; 4]] {
        assert!(brightness(line).abs_diff(brightness([0; 4])) > 80);
    }
}
