//! Requests and answers about reported content.
