use super::world::*;
use crate::*;

#[test]
fn every_part_of_a_message_is_bound() {
    let (mut world, [mut ann, bob]) = World::with([ANN, BOB]);
    let message = world.say(&mut ann);
    let key = bob.conversation.key().unwrap().key;
    let changes: [fn(&mut Header, &mut Sealed); 14] = [
        |header, _| header.group[0] ^= 1,
        |header, _| header.sender = BOB,
        |header, _| header.device += 1,
        |header, _| header.client_msg_id[0] ^= 1,
        |header, _| header.kind += 1,
        |header, _| header.target += 1,
        |header, _| header.thread += 1,
        |header, _| header.reply_to += 1,
        |header, _| header.mentions.push(BOB),
        |header, _| header.mentions_all = true,
        |header, _| header.files.push(vec![1]),
        |_, sealed| sealed.number += 1,
        |_, sealed| sealed.salt.clear(),
        |_, sealed| sealed.sealed.truncate(3),
    ];
    for change in changes {
        let (mut header, mut sealed) = message.clone();
        change(&mut header, &mut sealed);
        assert_eq!(
            bob.device.open(&key, &header, &sealed),
            Err(Error::WrongKey)
        );
    }
}

#[test]
fn a_member_cannot_write_in_the_name_of_another() {
    let (mut world, [mut ann, mut bob, eve]) = World::with([ANN, BOB, EVE]);
    let (header, mut sealed) = world.say(&mut ann);
    let key = eve.conversation.key().unwrap().key;
    let forged = (
        header.clone(),
        eve.device.seal(1, &key, &header, b"hello", 0).unwrap(),
    );
    assert_eq!(world.read(&mut bob, &forged), Err(Error::UnknownSigner));
    assert_eq!(world.read(&mut ann, &forged), Err(Error::UnknownSigner));

    let once = crypto::derive(&key, "message", &sealed.salt);
    let bound = codec::encode(&(sealed.number, &header));
    let mut plain = crypto::decrypt(&once.0, [0; 12], &bound, &sealed.sealed).unwrap();
    plain[104] = b'j';
    sealed.sealed = crypto::encrypt(&once.0, [0; 12], &bound, &plain).unwrap();
    assert_eq!(world.read(&mut bob, &(header, sealed)), Err(Error::Forged));
}

#[test]
fn lengths_are_hidden_and_bounded() {
    let (mut world, [mut ann]) = World::with([ANN]);
    let (header, _) = world.say(&mut ann);
    let seal = |length| {
        ann.conversation
            .seal(&ann.device, &header, &vec![0; length], 7)
    };
    for (length, bytes) in [
        (0, 184),
        (63, 184),
        (64, 248),
        (200, 376),
        (3000, 3192),
        (64_511, 64_632),
    ] {
        let sealed = seal(length).unwrap();
        let opened = ann
            .device
            .open(&ann.conversation.key().unwrap().key, &header, &sealed)
            .unwrap();
        assert_eq!(
            (sealed.sealed.len(), opened.content.len(), opened.keep_ms),
            (bytes, length, 7)
        );
    }
    assert_eq!(seal(64_512), Err(Error::TooLong));
}

#[test]
fn reactions_drafts_and_pieces_stay_in_their_places() {
    let key = seed();
    let reaction = seal_reaction(&key, [1; 16], "👍").unwrap();
    assert_eq!(
        reaction.len(),
        seal_reaction(&key, [1; 16], "👩🏽‍❤️‍💋‍👨🏿").unwrap().len()
    );
    assert_eq!(
        open_reaction(&key, [2; 16], &reaction),
        Err(Error::WrongKey)
    );

    let piece = seal_piece(&key, 1, false, b"piece").unwrap();
    assert_eq!(open_piece(&key, 0, false, &piece), Err(Error::WrongKey));
    assert_eq!(open_piece(&key, 1, true, &piece), Err(Error::WrongKey));

    let (mut world, [mut ann]) = World::with([ANN]);
    let lost = world.link(&mut ann, 2);
    let draft = lost.device.seal_draft(GROUP, b"dear").unwrap();
    world.end(&mut ann, 2);
    assert_eq!(ann.device.open_draft(GROUP, &draft).unwrap(), b"dear");
    assert_eq!(ann.device.open_draft([7; 16], &draft), Err(Error::WrongKey));
    let later = ann.device.seal_draft(GROUP, b"dear").unwrap();
    assert_eq!(lost.device.open_draft(GROUP, &later), Err(Error::WrongKey));
}

#[test]
fn what_the_first_version_has_stored_and_sent_stays_readable() {
    let vectors: serde_json::Value =
        serde_json::from_str(include_str!("../../vectors.json")).unwrap();
    let text = |name: &str| vectors[name].as_str().unwrap();
    let bytes = |name| hex::decode(text(name)).unwrap();
    let device = Device::load(&bytes("device"), seed()).unwrap();
    let key = device.open_copy(GROUP, 1, &bytes("copy")).unwrap();
    assert_eq!(key[..], bytes("key"));
    assert_eq!(key_check(&key).to_be_bytes()[..], bytes("check"));
    let header = Header {
        group: GROUP,
        sender: BOB,
        ..Header::default()
    };
    let sealed = Sealed {
        number: 1,
        check: 0,
        salt: bytes("salt"),
        sealed: bytes("sealed"),
    };
    assert_eq!(
        device.open(&key, &header, &sealed).unwrap().content,
        b"hello"
    );
    assert_eq!(device.open_draft(GROUP, &bytes("draft")).unwrap(), b"hello");
    assert_eq!(
        open_reaction(&key, [0; 16], text("reaction")).unwrap(),
        "👍"
    );
    assert_eq!(open_piece(&key, 0, true, &bytes("file")).unwrap(), b"hello");
    assert_eq!(
        seal_piece(&key, 258, false, b"hello").unwrap(),
        bytes("piece258")
    );
    assert_eq!(
        device.contact(BOB).unwrap().safety_number,
        text("safetyNumber")
    );
    let mut world = World::default();
    world.rows.insert(
        ANN,
        Rows {
            signed: bytes("signed"),
            own_keys: bytes("ownKeys"),
        },
    );
    let recovered = world.recover(ANN, 2, text("recoveryKey")).unwrap();
    assert_eq!(
        recovered.device.open_copy(GROUP, 1, &bytes("copy")),
        Ok(key)
    );
}
