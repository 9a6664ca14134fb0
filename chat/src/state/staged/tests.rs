use bytes::Bytes;
use folkmoot_storage::Table;

use super::Staged;

fn get(staged: &Staged, table: Table, key: &str) -> Option<Option<Bytes>> {
    staged.values(table).get(key.as_bytes()).cloned()
}

#[test]
fn a_read_finds_the_last_write_of_any_unsettled_batch() {
    let mut staged = Staged::default();
    staged.batch.put(Table::Rows, "a", "1");
    staged.batch.put(Table::Log, "a", "entry");
    assert_eq!(get(&staged, Table::Rows, "a"), Some(Some("1".into())));
    staged.batch.put(Table::Rows, "b", "2");
    assert_eq!(staged.finish().len(), 3);

    staged.batch.delete(Table::Rows, "a");
    assert_eq!(get(&staged, Table::Rows, "a"), Some(None));
    assert_eq!(get(&staged, Table::Rows, "b"), Some(Some("2".into())));
    assert_eq!(get(&staged, Table::Log, "a"), Some(Some("entry".into())));
    assert_eq!(staged.finish().len(), 1);

    staged.settled();
    assert_eq!(get(&staged, Table::Rows, "b"), None);
    staged.batch.put(Table::Rows, "b", "3");
    assert_eq!(get(&staged, Table::Rows, "b"), Some(Some("3".into())));
}
