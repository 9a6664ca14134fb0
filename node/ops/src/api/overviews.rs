//! Requests and answers about the overviews of the console.
