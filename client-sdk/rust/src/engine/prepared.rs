//! Saves round trips after a reconnect. Requests that follow every reconnect are included in the
//! `Hello` if the application has made them before, and its calls are then answered from the
//! `Welcome`.

use bytes::Bytes;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;

/// The state of the incremental sync of one list, such as the contacts.
#[derive(Debug, Default)]
pub(super) struct Changes {
    /// The sync cursor: the application has all changes of the list up to this time. `None` if the
    /// application has never requested the list.
    since: Option<u64>,
    /// The value of `since` that the last `Hello` carried.
    asked: u64,
    /// The response that came in the `Welcome`. Cleared when the list changes.
    pub(super) answer: Option<Body>,
}

impl Changes {
    /// Returns the `since` to put into a `Hello`, and remembers it.
    pub(super) fn ask(&mut self) -> Option<u64> {
        self.asked = self.since.unwrap_or_default();
        self.since
    }

    fn answer_to(&self, since: u64, page: &Bytes) -> Option<Body> {
        let fits = page.is_empty() && since >= self.asked;
        self.answer.as_ref().filter(|_| fits).cloned()
    }
}

/// The responses that came with the `Welcome`, and answer calls without a request.
#[derive(Debug, Default)]
pub(super) struct Prefetched {
    pub(super) own: Changes,
    pub(super) contacts: Changes,
    /// The keys that came in the `Welcome`, cleared when they change. They answer only the first
    /// call of a session: a later caller may know of a change whose push is still in flight.
    pub(super) keys: Option<Body>,
}

impl Prefetched {
    /// Remembers the `since` of a new call, so that the next `Hello` can include the request.
    pub(super) fn called(&mut self, request: &Request) {
        match request {
            Request::GetOwn(get) => self.own.since = Some(get.since),
            Request::GetContacts(get) => self.contacts.since = Some(get.since),
            _ => {}
        }
    }

    /// Returns the response to a call from the `Welcome`, or `None` if the request must be sent to
    /// the edge. A request that writes discards the response that it makes outdated.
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

    /// Advances `since` when the last page of a list's changes has arrived.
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
        let welcomed = || Prefetched {
            keys: keys.clone(),
            ..Prefetched::default()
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
