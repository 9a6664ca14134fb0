use folkmoot_wire::RegionId;
use folkmoot_wire::proto::EntryHeader;

use super::*;

fn export() -> Vec<String> {
    let (cluster, record) = ([0xab; 16], GroupId::audit_log(RegionId(1)));
    let mut chain = entry::genesis(&cluster, &record);
    let line = |seq| {
        let header = EntryHeader {
            seq,
            ..EntryHeader::default()
        };
        let body = body(format!(r#"{{"region":"eu","target":"{seq}"}}"#));
        let sealed = entry::seal(&chain, &header, vec![0xcd; 16].into(), body);
        chain = entry::chain_from(&sealed.chain).unwrap();
        let line = Line::of(&hex::encode(cluster), record, &sealed).unwrap();
        serde_json::to_string(&line).unwrap()
    };
    (1..=3).map(line).collect()
}

fn verify(text: &[u8]) -> anyhow::Result<Vec<Proven>> {
    let mut verifier = Verifier::default();
    for line in text.split(|byte| *byte == b'\n') {
        verifier.check(&serde_json::from_slice(line)?)?;
    }
    Ok(verifier.records)
}

#[test]
fn every_changed_byte_and_every_missing_line_is_noticed() {
    let lines = export();
    let text = lines.join("\n").into_bytes();
    let proven = verify(&text).unwrap();
    assert_eq!((&*proven[0].region, proven[0].entries), ("eu", 3));
    for at in 0..text.len() {
        for bit in [1, 0x20] {
            let mut changed = text.clone();
            changed[at] ^= bit;
            assert!(verify(&changed).is_err(), "byte {at}");
        }
    }
    for missing in 0..2 {
        let mut lines = lines.clone();
        lines.remove(missing);
        assert!(verify(lines.join("\n").as_bytes()).is_err());
    }
}
