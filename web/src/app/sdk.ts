/** What the app uses of the TypeScript SDK. */
export * from "../../../client-sdk/web/src/index.ts";
export { Emitter } from "../../../client-sdk/web/src/emitter.ts";
export {
  ATTACHMENTS_MAX, FORWARDED_OFTEN, FORWARDS, PACKET_SHARE_MAX, PACKET_SHARES_MAX, POLL_OPTIONS_MAX, POLL_OPTIONS_MIN,
} from "../../../client-sdk/web/src/limits.ts";
export { notifies, NOTIFY_ALL_DEFAULT_MAX, readNews } from "../../../client-sdk/web/src/notify.ts";
export { pollOf } from "../../../client-sdk/web/src/polls.ts";
