/** The errors of the servers and of the SDK in the user's words, by their names. */

/** Gives each name the text of its line. */
export const byName = (lines: readonly (readonly [string, string])[]): Readonly<Record<string, string>> =>
  Object.fromEntries(lines.flatMap(([names, text]) => names.split(" ").map((name) => [name, text])));

/** Errors that mean the same to a user. */
export const MISUNDERSTOOD = "malformed_frame unsupported_version unknown_request hello_expected duplicate_request protocol chain";
export const INTERRUPTED = "hello_timeout draining idle_timeout slow_consumer closed";
export const NOT_SIGNED_IN = "token_missing token_malformed token_audience token_issuer token_signature";
export const UNREACHABLE = "unavailable not_leader not_here moved";
export const WITHOUT_KEY = "waiting unconfirmed stuck earlier_first";
export const OF_NODES = "join_refused join_token_unknown join_token_expired join_token_used wrong_cluster unknown_region";

export const errorsEn = byName([
  [MISUNDERSTOOD, "The app and the server do not understand each other. Reload the page."],
  [INTERRUPTED, "The connection was interrupted. Try again."],
  [NOT_SIGNED_IN, "The server does not accept your sign-in. Sign in again."],
  [UNREACHABLE, "The server that has this cannot be reached at the moment. Try again later."],
  [OF_NODES, "The server is not set up correctly. Tell its operator."],
  ["token_expired", "Your sign-in has ended. Sign in again."],
  ["token_not_yet_valid clock_drift", "A clock of the server is wrong. Try again later."],
  ["user_disabled", "Your account is disabled."],
  ["too_many_requests", "That was too much at once. Wait a moment."],
  ["file_lost", "The page was closed before this device had stored the file. Please send the file again."],
  ["outcome_unknown", "The red packet may have been paid. Check the chat before you send another."],
  ["queue_full", "Too many messages are waiting to be sent."],
  ["not_found", "There is no such group, or you are not a member."],
  ["forbidden", "You are not allowed to do this."],
  ["banned", "You are banned from this group."],
  ["muted", "An admin had muted you."],
  ["dissolved", "The group was dissolved."],
  ["group_full", "The group is full."],
  ["slow_mode", "The group is in slow mode. Wait before you send the next message."],
  ["invalid not_utf8 cursor_ahead", "The server does not accept this."],
  ["too_large frame_too_large", "This is too long or too large."],
  ["conflict expired", "The server could not take this. Send it again."],
  ["already_exists", "This already exists."],
  ["gone target_not_found", "This message is no longer there."],
  ["busy", "The server is busy. Try again in a moment."],
  ["rekey_first old_key", "The keys of this conversation are changing. Try again in a moment."],
  ["no_keys", "This device does not have your keys."],
  ["without_keys alone", "They have no device with keys."],
  [WITHOUT_KEY, "The keys of this conversation are not ready."],
  ["no_room", "The group has too many devices."],
  ["not_loaded key_storage", "The keys cannot be loaded at the moment."],
  ["damaged", "This is damaged. Ask for it again."],
  ["deadline", "The server did not answer in time."],
  ["internal storage_failed", "The server had an error. Try again later."],
]);
