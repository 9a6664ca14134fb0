use super::*;

#[test]
fn pages_and_beginnings_are_damage_and_recompressed_pictures_are_not() {
    let page = "\n<!DOCTYPE html><html>Sign in</html>";
    let (good, other, damaged) = (Some(Verdict::Good), Some(Verdict::OtherSize), None);
    let odd = Some(Verdict::OtherContent);
    for (name, media_type, size, content, expected) in [
        ("report.html", "text/html", 91_234, page, &damaged),
        ("dog", "image/png", 740, page, &damaged),
        ("dog.PNG", "", 0, page, &damaged),
        ("big.bin", "application/octet-stream", 5_000, "xx", &damaged),
        ("dog.jpg", "image/jpeg", 740, "", &damaged),
        ("dog.jpg", "image/jpeg", 740, "GIF89a", &other),
        ("dog.jpg", "image/jpeg", 740, "{\"errcode\":1}", &odd),
        ("shot", "image/png", 6, "random", &odd),
        ("shot.PNG", "", 0, "random", &odd),
        ("film.mp4", "video/mp4", 8, "1234ftyp", &good),
        ("a.txt", "text/plain", 2, "a\r\n", &other),
        ("saved.pdf", "", page.len() as u64, page, &odd),
        ("canvas", "application/vnd.slack-docs", 0, page, &good),
        ("empty.txt", "text/plain", 0, "", &good),
    ] {
        let file = File {
            name: name.to_owned(),
            media_type: media_type.to_owned(),
            size,
            ..File::default()
        };
        let verdict = Some(judge(&file, content.len() as u64, content.as_bytes()));
        let kept = verdict.filter(|verdict| !matches!(verdict, Verdict::Damaged(_)));
        assert_eq!(&kept, expected, "{name}: {content}");
    }
}
