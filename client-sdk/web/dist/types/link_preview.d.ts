/** What a page says about itself, in a message. */
import type { LinkPreview as WirePreview } from "./gen/folkmoot/v1/entry_pb.js";
/** The sender can write anything into a preview: show the host of `url` too. */
export interface LinkPreview {
    /** As it stands in the text. It begins with `https://` or `http://`. */
    readonly url: string;
    readonly title: string;
    readonly description: string;
    /** A JPEG of at most 256 by 256 pixels. Empty if there is none. */
    readonly picture: Uint8Array;
}
/** Returns undefined also for an address such as `javascript:`, which nodes of older versions pass on. */
export declare function previewOf(wire: WirePreview | undefined): LinkPreview | undefined;
