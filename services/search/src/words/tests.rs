use folkmoot_wire::words::search_form;

use super::*;

#[test]
fn every_script_has_terms() {
    for (text, expected) in [
        ("Größe: 3×Ｃafé_au-lait!", "grosse 3 cafe au lait "),
        ("我家在上海。ok吗", "我家 家在 在上 上海 海 ok 吗 "),
        ("안녕 하세요", "안녕 녕 하세 세요 요 "),
        ("नमस्ते दुनिया।", "नमस्ते दुनिया "),
        ("👍🏽👍 ❤️ 🇩🇪🇫🇷", "👍 👍 ❤ 🇩🇪 🇫🇷 "),
        ("?! … \n", ""),
    ] {
        assert_eq!(terms(&search_form(text)), expected, "{text}");
    }
    assert_eq!(terms(&"é".repeat(100)), "é".repeat(32) + " ");
}
