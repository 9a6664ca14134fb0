//! Requests and answers about the team and the kinds of users.
