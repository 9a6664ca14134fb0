use rustls::NamedGroup;

use super::*;

#[test]
fn the_key_exchange_prefers_x25519() {
    let provider = crypto_provider();
    let groups = provider.kx_groups.iter().map(|group| group.name());
    let expected = [
        NamedGroup::X25519,
        NamedGroup::secp256r1,
        NamedGroup::secp384r1,
    ];
    assert_eq!(groups.collect::<Vec<_>>(), expected);
}
