/** What the app uses of the TypeScript SDK. `@folkmoot/react/web` gets a copy of all but the first line, so keep that small. */
export * from "../../../client-sdk/web/src/essentials.ts";
export { Emitter } from "../../../client-sdk/web/src/emitter.ts";
export {
  ATTACHMENTS_MAX, CALL_TEXT, FORWARDED_OFTEN, FORWARDS, NOTIFY_ALL_DEFAULT_MAX, PACKET_SHARE_MAX, PACKET_SHARES_MAX, POLL_OPTIONS_MAX, POLL_OPTIONS_MIN,
  NOTIFY_ALL_MAX, STICKER_KIND, STICKER_MAX, STICKER_PIXELS,
} from "../../../client-sdk/web/src/limits.ts";
