//! Requests and answers about sign-in providers.
