use super::*;
use crate::token::StaticToken;

#[tokio::test]
async fn a_visitor_downloads_with_the_token_of_its_session() {
    for (visitor_token, sent) in [(None, "Bearer newer"), (Some("session"), "Bearer session")] {
        let (_session, edge) = watch::channel(Some(CurrentEdge {
            address: "edge.example".to_owned(),
            visitor_token: visitor_token.map(str::to_owned),
        }));
        let newer = Arc::new(StaticToken("newer".to_owned()));
        let files = FileRequests::new(edge, newer, Ok(Trust::Public), true);
        let request = files.request(Method::GET, "/group/file").await.unwrap();
        assert_eq!(request.build().unwrap().headers()["authorization"], sent);
    }
}
