use std::os::unix::fs::FileExt;

use folkmoot_wire::limits::packs::ARCHIVE_FILES;

use super::Archive;

#[test]
fn a_zip_with_too_many_files_is_refused_before_one_of_them_is_read() {
    let count = ARCHIVE_FILES as u64 + 1;
    // The directory is a hole in the file, so a reader of its entries would call it damaged.
    let (start, size) = (count * 30, count * 46);
    let numbers = [count, count, size, start].map(u64::to_le_bytes).concat();
    let end: [&[u8]; 11] = [
        b"PK\x06\x06",
        &44_u64.to_le_bytes(),
        &[45, 0, 45, 0, 0, 0, 0, 0, 0, 0, 0, 0],
        &numbers,
        b"PK\x06\x07\0\0\0\0",
        &(start + size).to_le_bytes(),
        &1_u32.to_le_bytes(),
        b"PK\x05\x06",
        &[0; 4],
        &[0xff; 12],
        &[0; 2],
    ];
    let file = tempfile::tempfile().unwrap();
    file.write_all_at(b"PK\x01\x02", start).unwrap();
    file.write_all_at(&end.concat(), start + size).unwrap();
    let refusal = Archive::of_zip(file).err().expect("a refusal").to_string();
    let expected = format!("more than {ARCHIVE_FILES} files");
    assert!(refusal.contains(&expected), "{refusal}");
}
