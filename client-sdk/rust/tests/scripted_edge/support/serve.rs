//! One session of the scripted edge.

use std::sync::Arc;

use folkmoot_client::proto::client_frame::Request;
use folkmoot_client::proto::server_frame::Body;
use folkmoot_client::proto::{self, ClientFrame, GroupCreated, Pong, Responses, ServerFrame};
use folkmoot_client::{ClientMsgId, Code, Fault};
use folkmoot_transport::{Connection, FrameSend};
use prost::Message;
use tokio::sync::mpsc;

use super::{Edge, group};

impl Edge {
    fn set_away(&self, is_away: bool) -> Body {
        let mut state = self.state();
        state.aways.push(is_away);
        match state.away_refusals.pop_front() {
            Some(code) => Body::Error(Fault::from(code).into()),
            None => Body::Ok(proto::Ok {}),
        }
    }

    fn react(&self) -> Body {
        let mut state = self.state();
        if let Some(code) = state.reaction_refusal {
            return Body::Error(Fault::from(code).into());
        }
        let length = state.log.len();
        state.reactions.push(length);
        Body::Ok(proto::Ok {})
    }

    pub(super) async fn serve(self, node: u8, connection: Arc<dyn Connection>) {
        let Ok(Some(stream)) = connection.accept().await else {
            return;
        };
        let (mut tx, mut rx) = (stream.tx, stream.rx);
        // A separate task reads frames, so that the edge can receive while it
        // sends.
        let (frames, mut incoming) = mpsc::channel(64);
        tokio::spawn(async move {
            while let Ok(Some(frame)) = rx.recv().await {
                if frames.send(frame).await.is_err() {
                    break;
                }
            }
        });
        let mut grown = self.grown.subscribe();
        let mut said = self.said.subscribe();
        let mut live = None;
        loop {
            tokio::select! {
                biased;
                frame = incoming.recv() => {
                    let Some(frame) = frame else { return };
                    let ClientFrame { id, request } = ClientFrame::decode(frame).expect("a frame");
                    self.state().live.requests.extend(request.clone());
                    let body = match request.expect("a known request") {
                        Request::Hello(hello) => Some(self.welcome(node, &hello, &mut live)),
                        Request::Ping(_) => Some(Body::Pong(Pong::default())),
                        Request::Activate(activate) => {
                            Some(Body::Activated(self.activate(&activate.groups[0], &mut live)))
                        }
                        Request::Deactivate(_) => {
                            live = None;
                            self.state().given_up += 1;
                            None
                        }
                        Request::SetAway(request) => Some(self.set_away(request.away)),
                        Request::ReactTo(_) | Request::VoteIn(_) => Some(self.react()),
                        Request::MarkRead(mark) => {
                            self.state().marks.push(mark.seq);
                            Some(Body::Ok(proto::Ok {}))
                        }
                        Request::History(history) => Some(self.history(&history)),
                        Request::ListGroups(_) => Some(Body::Groups(self.conversations())),
                        Request::GetResponses(request) => {
                            let mut messages = self.state().responses.clone();
                            messages.retain(|message| (request.from..=request.to).contains(&message.seq));
                            Some(Body::Responses(Responses { messages, ..Responses::default() }))
                        }
                        Request::CreateGroup(create) => {
                            assert_eq!(create.client_msg_id.len(), ClientMsgId::LEN);
                            Some(Body::GroupCreated(GroupCreated {
                                group: group().to_bytes(),
                                seq: 1,
                            }))
                        }
                        Request::FindEdges(request) => {
                            let mut state = self.state();
                            state.round_trips.extend(request.round_trips);
                            state.recommended.clone().map(Body::Edges)
                        }
                        Request::Send(send) => match self.message(&send) {
                            Some(Some((stall, answer))) => {
                                tokio::time::sleep(stall).await;
                                Some(answer)
                            }
                            Some(None) => None,
                            None => return connection.close(Code::Internal as u32, "cut"),
                        },
                        other => self.live_answer(other),
                    };
                    let first = self.state().first.take();
                    if let Some(first) = first {
                        write(&mut *tx, 0, first).await;
                    }
                    if let Some(body) = body {
                        write(&mut *tx, id, body).await;
                    }
                }
                _ = grown.changed() => {}
                _ = said.changed() => {
                    let frame = said.borrow_and_update().clone();
                    if let Some(body) = frame.and_then(|frame| frame.body) {
                        write(&mut *tx, 0, body).await;
                    }
                }
            }
            for body in self.pushes(&mut live) {
                write(&mut *tx, 0, body).await;
            }
        }
    }
}

async fn write(tx: &mut dyn FrameSend, id: u64, body: Body) {
    let frame = ServerFrame {
        id,
        body: Some(body),
    };
    // The client may have disconnected.
    let _ = tx.send(frame.encode_to_vec().into()).await;
}
