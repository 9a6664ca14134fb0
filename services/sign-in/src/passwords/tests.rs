use super::*;

#[tokio::test]
async fn only_the_same_password_fits() {
    let hasher = Hasher::new();
    let hash = hasher.hash("café au lait", [7; SALT_LEN]).await.unwrap();
    assert_eq!(hasher.verify("cafe\u{301} au lait", &hash).await, Ok(true));
    assert_eq!(hasher.verify("cafe au lait", &hash).await, Ok(false));
    assert_eq!(hasher.verify("", "").await, Ok(false));
}

#[tokio::test]
async fn a_hash_is_checked_with_its_own_parameters() {
    let recipe = HashParams {
        memory_kib: 64,
        passes: 3,
        lanes: 2,
        salt: b"somesalt".to_vec(),
        length: 24,
    };
    let hash = STANDARD_NO_PAD.encode(recipe.compute("tea").unwrap());
    let stored = |costs: &str| format!("{PREFIX}{costs}$c29tZXNhbHQ${hash}");
    let hasher = Hasher::new();
    assert_eq!(
        hasher.verify("tea", &stored("m=64,t=3,p=2")).await,
        Ok(true)
    );
    assert_eq!(
        hasher.verify("tee", &stored("m=64,t=3,p=2")).await,
        Ok(false)
    );
    assert_eq!(
        hasher.verify("tea", &stored("m=64,t=2,p=2")).await,
        Ok(false)
    );
    for costs in [
        "m=4000000,t=3,p=2",
        "m=64,t=3",
        "m=64,t=3,p=2,x=1",
        "m=64,t=3,p=4000000000",
    ] {
        assert!(
            hasher.verify("tea", &stored(costs)).await.is_err(),
            "{costs}"
        );
    }
    let today = hasher.hash("tea", [7; SALT_LEN]).await.unwrap();
    assert!(
        today.starts_with("$argon2id$v=19$m=19456,t=2,p=1$"),
        "{today}"
    );
}

#[test]
fn a_password_is_long_enough_and_not_easy_to_guess() {
    for password in [
        "tea at five o'clock",
        "k7Qx0pLm2v",
        "8305172946",
        "my password is tea",
        "春眠不觉晓处处闻啼鸟",
    ] {
        assert_eq!(check_new(password, "ada lovelace"), Ok(()), "{password}");
    }
    for password in [
        "k7Qx0pLm2",
        "Ada Lovelace",
        &"k7Qx0pLm2v".repeat(26),
        "0123456789",
        "9876543210",
        "aaaaaaaaaaaa",
        "123123123123",
        "Qwertyuiop1",
        "1q2w3e4r5t",
        "P@ssw0rd2024!",
        "Lovelace1985",
        "ada1234567",
        "passwordpassword",
    ] {
        assert!(check_new(password, "ada lovelace").is_err(), "{password}");
    }
}
