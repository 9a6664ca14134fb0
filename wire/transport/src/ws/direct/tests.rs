use tokio::io::{AsyncReadExt, AsyncWriteExt, duplex};

use super::*;

#[tokio::test]
async fn a_direct_write_never_falls_into_another_write() {
    let (near, mut far) = duplex(8);
    let (mut stream, writer) = SharedStream::new(near);
    let direct = writer.0.upgrade().unwrap();
    stream.write_all(b"a").await.unwrap();
    assert_eq!(direct.write_now(b"refused"), Written::Nothing);
    stream.flush().await.unwrap();
    assert_eq!(direct.write_now(b"bb"), Written::All);
    assert_eq!(direct.write_now(b"cccccccccc"), Written::Part);
    assert_eq!(direct.write_now(b"refused"), Written::Nothing);

    let mut read = String::new();
    let write = async {
        stream.write_all(b"d").await.unwrap();
        stream.shutdown().await.unwrap();
    };
    tokio::join!(write, far.read_to_string(&mut read))
        .1
        .unwrap();
    assert_eq!(read, "abbccccccccccd");
}
