//! Requests and answers about hooks, bots and the other systems that nodes call.
