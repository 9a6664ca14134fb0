/** Sends reports to the moderators of the cluster, and receives the moderators' notices. */
import { create } from "@bufbuild/protobuf";
import { hexToBytes } from "@noble/hashes/utils.js";
import { Emitter } from "./emitter.ts";
import { Code, type FolkmootError, refusalError } from "./errors.ts";
import { SendReportSchema } from "./gen/folkmoot/v1/reports_pb.ts";
import { groupIdBytes, userIdBytes } from "./ids.ts";
import { REPORT_QUOTE_MAX } from "./limits.ts";
import { type ModeratorNotice, REPORT_REASONS, type ReportReason } from "./moderator_notice.ts";
import type { Session } from "./session.ts";
import type { Message } from "./view.ts";

/** Maximum number of characters in the text of a report, and in the answer to a moderator. */
export const REPORT_TEXT_MAX = 300;
const PROOF_MAX = 65_536;

/** What to report: a message (`group` and `seq`), a group (no `seq`), or a person (`user`). */
export type ReportTarget =
  | {
      readonly group: string;
      readonly seq?: number;
      /**
       * The message as the user saw it, instead of `seq` and `quote`. If it is encrypted, moderators also get this
       * version with its files and its signature.
       */
      readonly message?: Message | undefined;
      /** The text as the user saw it. Moderators get it only if the message is encrypted, or was recalled meanwhile. */
      readonly quote?: string | undefined;
      /**
       * Whether moderators also get the five entries before and after the message in a direct chat. In other groups
       * they always do.
       */
      readonly withContext?: boolean | undefined;
    }
  | { readonly user: string };

export type ReportsEvents = {
  notices: readonly ModeratorNotice[];
};

const invalid = (why: string): FolkmootError => refusalError(Code.Invalid, why);

/**
 * Throws if the text is too long. The client checks this, because a server would end the session instead of reading a
 * very large request.
 */
function checkLength(text: string): void {
  if ([...text].length <= REPORT_TEXT_MAX) return;
  throw refusalError(Code.TooLarge, `the text can have ${REPORT_TEXT_MAX} characters`);
}

function targetToWire(target: ReportTarget) {
  if (!("group" in target)) return { user: userIdBytes(target.user) };
  const { group, message, seq = message?.seq ?? 0, quote = message?.text ?? "", withContext = false } = target;
  if (message !== undefined && message.seq !== seq) throw invalid("`seq` is not that of `message`");
  // An unsent message has no seq, and its whole group would be reported.
  if (("seq" in target || message !== undefined) && !(Number.isSafeInteger(seq) && seq > 0))
    throw invalid("a message is named by its seq");
  const start = [...quote].slice(0, REPORT_QUOTE_MAX).join("");
  // Never fetch the message to get its proof: no signature covers the seq, so a node could choose which message it gets
  // to read.
  const proof = message?.proof !== undefined && message.proof.length <= PROOF_MAX ? message.proof : undefined;
  return { group: groupIdBytes(group), seq: BigInt(seq), quote: start, proof, withContext };
}

export class Reports extends Emitter<ReportsEvents> {
  readonly #session: () => Session;
  #notices: readonly ModeratorNotice[] = [];

  /** Only `Folkmoot` calls this constructor. `session` throws while the client is disconnected. */
  constructor(session: () => Session) {
    super();
    this.#session = session;
  }

  /**
   * Sends a report, with a text of at most 300 characters. Repeating it changes nothing; with another reason or text
   * it rejects with `already_exists`. After 20 in a day, it rejects with `too_many_requests`.
   */
  async send(target: ReportTarget, reason: ReportReason, text = ""): Promise<void> {
    const number = REPORT_REASONS.indexOf(reason) + 1;
    if (number === 0) throw invalid(`the reason must be one of: ${REPORT_REASONS.join(", ")}`);
    checkLength(text);
    const value = create(SendReportSchema, { ...targetToWire(target), reason: number, text });
    await this.#session().request({ case: "sendReport", value }, "ok");
  }

  /** The latest decisions about this user and about their reports, oldest first. A change makes a new array. */
  get notices(): readonly ModeratorNotice[] {
    return this.#notices;
  }

  /** Sets `seen` of a notice, on all devices. */
  markSeen(id: string): Promise<void> {
    return this.#answer(id, "");
  }

  /**
   * Objects to a decision with at most 300 characters, so that moderators look again. It requires the notice's
   * `mayAnswer`, which is false afterwards.
   */
  async answer(id: string, text: string): Promise<void> {
    if (text.trim() === "") throw invalid("an answer needs a text");
    checkLength(text);
    await this.#answer(id, text);
  }

  /**
   * @internal Replaces `notices` with those that are unexpired at the time `now`, and emits an event if they differ.
   */
  take(notices: readonly ModeratorNotice[], now: number): void {
    const current = notices.filter(({ until }) => until > now);
    if (JSON.stringify(current) === JSON.stringify(this.#notices)) return;
    this.#notices = current;
    this.emit("notices", current);
  }

  async #answer(id: string, text: string): Promise<void> {
    await this.#session().request({ case: "answerNotice", value: { id: hexToBytes(id), text } }, "ok");
  }
}
