//! The requests that follow each return travel in the Hello, if the application has sent them before.
//! The Welcome then answers the calls for them.

use bytes::Bytes;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;

/// The requests for the changes of one list.
#[derive(Debug, Default)]
pub(super) struct Changes {
    /// The application has the changes up to this time. `None`: it has never asked.
    since: Option<u64>,
    /// The time in the last Hello.
    asked: u64,
    /// The answer in the Welcome, until the list changes.
    pub(super) answer: Option<Body>,
}

impl Changes {
    /// The time for a Hello.
    pub(super) fn ask(&mut self) -> Option<u64> {
        self.asked = self.since.unwrap_or_default();
        self.since
    }

    fn answer_to(&self, since: u64, page: &Bytes) -> Option<Body> {
        let fits = page.is_empty() && since >= self.asked;
        self.answer.as_ref().filter(|_| fits).cloned()
    }
}

#[derive(Debug, Default)]
pub(super) struct Prepared {
    pub(super) own: Changes,
    pub(super) contacts: Changes,
    /// The keys in the Welcome, until they change. They answer only the call that begins a session:
    /// a later one may know of a change whose push is still on its way.
    pub(super) keys: Option<Body>,
}

impl Prepared {
    /// Notes a new call, which may wait for a session.
    pub(super) fn called(&mut self, request: &Request) {
        match request {
            Request::GetOwn(get) => self.own.since = Some(get.since),
            Request::GetContacts(get) => self.contacts.since = Some(get.since),
            _ => {}
        }
    }

    /// The answer to a call that is due. `None`: the edge has to get it.
    pub(super) fn answer(&mut self, request: &Request) -> Option<Body> {
        match request {
            Request::GetOwn(get) => return self.own.answer_to(get.since, &get.page),
            Request::GetContacts(get) => return self.contacts.answer_to(get.since, &get.page),
            Request::GetOwnKeys(_) => return self.keys.take(),
            Request::SetDevices(_) => self.keys = None,
            Request::UpdateOwn(_) => self.own.answer = None,
            Request::UpdateContact(_) => self.contacts.answer = None,
            _ => {}
        }
        None
    }

    /// Notes the answer to a call. After the last page, the application has these changes.
    pub(super) fn answered(&mut self, request: &Request, body: &Body) {
        match (request, body) {
            (Request::GetOwn(get), Body::Own(own)) if own.next.is_empty() => {
                self.own.since = Some(get.since.max(own.since));
            }
            (Request::GetContacts(get), Body::Contacts(list)) if list.next.is_empty() => {
                self.contacts.since = Some(get.since.max(list.since));
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use folkmoot_wire::proto::{GetOwnKeys, OwnKeys, SetDevices};

    use super::*;

    #[test]
    fn the_keys_of_a_welcome_answer_one_call_and_none_after_a_write() {
        let keys = Some(Body::OwnKeys(OwnKeys::default()));
        let welcomed = || Prepared {
            keys: keys.clone(),
            ..Prepared::default()
        };
        let get = Request::GetOwnKeys(GetOwnKeys {});
        let mut prepared = welcomed();
        assert_eq!(prepared.answer(&get), keys);
        assert_eq!(prepared.answer(&get), None);

        let mut prepared = welcomed();
        prepared.answer(&Request::SetDevices(SetDevices::default()));
        assert_eq!(prepared.answer(&get), None);
    }
}
