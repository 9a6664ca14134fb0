use super::*;
use crate::proto::CommandBatch;

#[test]
fn the_parts_are_those_of_the_whole() {
    let command = |group: &'static str| Command {
        group: group.into(),
        op: None,
    };
    let batch = CommandBatch {
        proposed_hlc: 77,
        commands: vec![command("a"), command(""), command("c")],
    };
    let encoded = Bytes::from(batch.encode_to_vec());
    assert_eq!(proposed(&encoded), Ok(Hlc::from_u64(77)));
    let mut rest = encoded.clone();
    let commands = std::iter::from_fn(|| next_command(&mut rest).unwrap());
    assert_eq!(commands.collect::<Vec<_>>(), batch.commands);

    assert!(proposed(&encoded[..encoded.len() - 1]).is_err());
    assert!(next_command(&mut encoded.slice(..11)).is_err());
}
