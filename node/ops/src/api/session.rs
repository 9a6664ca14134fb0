//! Requests and answers about signing in to the console.
