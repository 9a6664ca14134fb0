use super::*;

#[test]
fn every_script_has_terms() {
    for (text, expected) in [
        ("grosse: 3×cafe_au lait!", "grosse 3 cafe au lait"),
        ("stromrechnung", "stromrechnung <gnunhcer"),
        ("wi-fi plt-12 1-2", "wi fi plt 12 1 2 wifi- plt12-"),
        ("10.0.0.1. v2.1 a.1", "10.0.0.1 v2.1 a 1"),
        ("c++17, c#, page#top", "c++ 17 c# page top"),
        ("我家在上海。ok吗", "我家 家在 在上 上海 海 ok 吗"),
        ("パンを買う", "パン ン を買 買う う"),
        ("안녕 하세요", "안녕 녕 하세 세요 요"),
        ("שלום مـدرسة ٢٠", "שלומ مدرسه 20"),
        ("नमस्ते दुनिया।", "नमस्ते दुनिया"),
        ("👍🏽👍 ❤ 🇩🇪🇫🇷", "👍 👍 ❤ 🇩🇪 🇫🇷"),
        ("?! … \n", ""),
        (&"я".repeat(100), &"я".repeat(32)),
    ] {
        assert_eq!(Text::new(text).terms_with_ends().trim_end(), expected);
    }
}
