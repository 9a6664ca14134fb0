/**
 * Decrypts responses and pushes in place, and removes any plain text that a node has put into an encrypted
 * conversation.
 */
import { base64Decode } from "@bufbuild/protobuf/wire";
import { readEntry } from "../entry.ts";
import { asError } from "../errors.ts";
import type { GroupSummary } from "../gen/folkmoot/v1/client_pb.ts";
import type { OwnState } from "../gen/folkmoot/v1/own_pb.ts";
import { groupIdText, isDirect, isEncrypted, sameBytes } from "../ids.ts";
import { LAST_LINE_MAX } from "../limits.ts";
import type { PushBody } from "../session.ts";
import type { Device } from "./device.ts";
import { fetchEntries, isFromReader } from "./entries.ts";
import type { Context } from "./host.ts";
import type { Opener } from "./opener.ts";
import { openResponses } from "./responses.ts";
import { isChatOf } from "./tree_update.ts";

export class Inbound {
  /** Whether a draft has arrived that this device could not decrypt yet. */
  lacksDrafts = false;
  readonly #context: Context;
  readonly #device: Device;
  readonly #opener: Opener;

  constructor(context: Context, device: Device, opener: Opener) {
    this.#context = context;
    this.#device = device;
    this.#opener = opener;
  }

  /**
   * Decrypts a response or push in place. `group` is the encrypted group that the request or the push names, if any.
   * The group in a response is not trusted.
   */
  async open(body: PushBody, group: string | undefined): Promise<void> {
    if (body.case === "groups") {
      for (const summary of body.value.groups) this.#checkPeer(summary);
      await Promise.all(body.value.groups.map((summary) => this.#openLastLine(summary)));
    }
    if (body.case === "own" || body.case === "ownChanged")
      await Promise.all(body.value.groups.map((state) => this.#openDraft(state)));
    if (body.case === "searchResults") body.value.hits = body.value.hits.filter((hit) => !isEncrypted(hit.group));
    if (group === undefined) return;
    switch (body.case) {
      case "log":
      case "deliver":
      case "tentative":
        await this.#opener.open(group, body.value.entries);
        if (body.case === "tentative")
          body.value.entries = body.value.entries.filter((entry) => isFromReader(readEntry(entry)));
        return;
      case "messages":
        // Drop entries that the node has swapped, or a quote or an edit would use a different message from the one that
        // was shown.
        body.value.entries = body.value.entries.filter((entry) => !this.#opener.isExchanged(group, entry));
        return this.#opener.open(group, [...body.value.entries, ...body.value.changes]);
      case "responses":
      case "responsesChanged": {
        const answered = body.value.messages.filter(({ reactions, own }) => reactions ?? own);
        const known = await this.#opener.messages(
          group,
          answered.map(({ seq }) => seq),
        );
        await Promise.all(answered.map((one) => openResponses(this.#context.core, known.get(one.seq), one)));
        return;
      }
      case "settings":
      case "profileChanged":
        Object.assign((body.case === "settings" ? body.value.profile : body.value) ?? {}, {
          topic: "",
          announcement: "",
        });
    }
  }

  /**
   * Clears the peer of an encrypted conversation unless the group's id derives from that peer and this user. Otherwise
   * a node could pass off a chat with its own account as the chat with a verified contact.
   */
  #checkPeer(summary: GroupSummary): void {
    if (!isEncrypted(summary.group)) return;
    const isChat = isDirect(groupIdText(summary.group));
    if (isChat) summary.others = summary.others.filter(({ user }) => isChatOf(summary.group, this.#device.user, user));
    if (isChat && isChatOf(summary.group, this.#device.user, summary.peer)) return;
    summary.peer = new Uint8Array();
    if (isChat) summary.name = "";
  }

  async #openLastLine({ group: id, last }: GroupSummary): Promise<void> {
    if (last === undefined || !isEncrypted(id)) return;
    const group = groupIdText(id);
    last.text = "";
    if (last.recalled || last.eraseAtMs === 1n) return;
    if (last.entry === undefined) {
      // The entry was too long to be included in the list.
      const found = await fetchEntries(this.#context, group, [last.seq]).catch(() => undefined);
      [last.entry, last.change] = [found?.entries[0], found?.changes[0]];
    }
    const latest = last.change ?? last.entry;
    if (latest === undefined) return;
    await this.#opener.open(group, [latest]);
    const { text, signer, header } = readEntry(latest);
    // Applications show `text` without a warning, so set it only for a trusted signer. The list gives other texts as
    // `doubtfulText`.
    if (signer === "current" && sameBytes(header.sender, last.sender))
      last.text = [...text].slice(0, LAST_LINE_MAX).join("");
  }

  async #openDraft({ group, value }: OwnState): Promise<void> {
    if (value === undefined || !isEncrypted(group)) return;
    value.notices = [];
    if (value.draft === "") return;
    const open = async () =>
      this.#context.core.call("openDraft", { own: await this.#device.own(), group, bytes: base64Decode(value.draft) });
    try {
      // Retry after a refresh: another device may just have made the key.
      value.draft = new TextDecoder().decode(await open().catch(() => this.#device.refreshOnce().then(open)));
    } catch (error) {
      this.lacksDrafts ||= asError(error).temporary;
      value.draft = "";
    }
  }
}
