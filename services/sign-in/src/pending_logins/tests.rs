use super::*;

fn laptop(number: u8, asked_ms: u64) -> Laptop {
    Laptop {
        hash: [number; 32],
        device: "ada@thinkpad".into(),
        address: None,
        asked_ms,
    }
}

#[test]
fn a_code_ends_and_one_address_cannot_fill_the_list() {
    let pending = PendingLogins::default();
    for number in 0..PER_ADDRESS_MAX as u8 {
        pending.add(laptop(number, 0)).unwrap();
    }
    assert!(pending.add(laptop(99, 0)).is_err());
    let typed = normalised(&shown(&code_of(&[1; 32])));
    pending.add(laptop(1, CODE_MS - 1)).unwrap();
    assert_eq!(pending.get(&typed, CODE_MS - 1), Some(laptop(1, 0)));
    assert_eq!(pending.get(&typed, CODE_MS), None);
    assert!(pending.add(laptop(1, CODE_MS)).is_err());
    pending.add(laptop(99, CODE_MS)).unwrap();
}
