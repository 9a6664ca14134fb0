//! Requests and answers about the shared configuration.
