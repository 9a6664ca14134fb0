use hickory_proto::op::{Message, Query};
use hickory_proto::rr::{Name, RecordType};

use super::*;

#[tokio::test]
async fn queries_are_answered_over_udp_and_tcp() {
    let udp = UdpSocket::bind("127.0.0.1:0").await.unwrap();
    let tcp = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let (udp_at, tcp_at) = (udp.local_addr().unwrap(), tcp.local_addr().unwrap());
    let zone = "chat.example.org".parse().unwrap();
    let server = tokio::spawn(serve(udp, tcp, zone, Arc::default()));

    let name = Name::from_ascii("chat.example.org.").unwrap();
    let mut query = Message::query();
    query.add_query(Query::query(name, RecordType::SOA));
    let bytes = query.to_vec().unwrap();
    let check = |reply: &[u8]| {
        let reply = Message::from_vec(reply).unwrap();
        assert_eq!(reply.metadata.id, query.metadata.id);
        assert_eq!(reply.answers[0].record_type(), RecordType::SOA);
    };

    let client = UdpSocket::bind("127.0.0.1:0").await.unwrap();
    client.send_to(b"not a query", udp_at).await.unwrap();
    client.send_to(&bytes, udp_at).await.unwrap();
    let mut reply = [0; 1_500];
    let (length, _) = client.recv_from(&mut reply).await.unwrap();
    check(&reply[..length]);

    let mut client = TcpStream::connect(tcp_at).await.unwrap();
    for _ in 0..2 {
        client.write_u16(bytes.len() as u16).await.unwrap();
        client.write_all(&bytes).await.unwrap();
        let length = client.read_u16().await.unwrap();
        let mut reply = vec![0; length.into()];
        client.read_exact(&mut reply).await.unwrap();
        check(&reply);
    }
    server.abort();
}
