/** The colleagues and the open groups of a team. */
import { create } from "@bufbuild/protobuf";
import type { Folkmoot } from "./client.ts";
import { type DirectoryEntry, GetDirectorySchema } from "./gen/folkmoot/v1/team_pb.ts";
import { groupIdText, objectIdIfAny, userIdText } from "./ids.ts";

export interface DirectoryQuery {
  /** A part of the name to search for. Case and accents are ignored. Default: list everything. */
  readonly search?: string | undefined;
  /** `next` of the previous page of the same search. */
  readonly page?: Uint8Array | undefined;
  /** Maximum number of entries on the page: at most 200. Default: 50. */
  readonly limit?: number | undefined;
}

export interface DirectoryPage<Entry> {
  /** Ordered by name. */
  readonly entries: readonly Entry[];
  /** Undefined on the last page. */
  readonly next: Uint8Array | undefined;
  /** Number of entries on all pages. */
  readonly total: number;
}

export interface Colleague {
  readonly user: string;
  readonly name: string;
  /** The id of the person's picture, for `client.people.pictureUrl`. */
  readonly picture: string | undefined;
  readonly status: string;
}

export interface OpenGroup {
  /** The group's id. Pass it to `client.joinBy` to join. */
  readonly group: string;
  readonly name: string;
  readonly picture: string | undefined;
  readonly topic: string;
  readonly members: number;
}

/**
 * Lists the colleagues and the open groups of a team. The lists can be a minute old. The methods reject with
 * `forbidden` if there is no team or the user may not read the lists, and with `too_large` if the team has more than
 * 10,000 people.
 */
export class Directory {
  readonly #client: Folkmoot;

  constructor(client: Folkmoot) {
    this.#client = client;
  }

  /** Lists the colleagues, also this user. Guests, disabled and unlisted people are left out. */
  people(query: DirectoryQuery = {}): Promise<DirectoryPage<Colleague>> {
    return this.#read(false, query, ({ id, name, status }) => ({ user: userIdText(id), name, status }));
  }

  /** Lists the groups that every colleague can join. */
  groups(query: DirectoryQuery = {}): Promise<DirectoryPage<OpenGroup>> {
    return this.#read(true, query, ({ id, name, topic, members }) => ({
      group: groupIdText(id),
      name,
      topic,
      members,
    }));
  }

  async #read<Entry>(
    groups: boolean,
    { search = "", page = new Uint8Array(), limit = 0 }: DirectoryQuery,
    convert: (entry: DirectoryEntry) => Entry,
  ): Promise<DirectoryPage<Entry & { picture: string | undefined }>> {
    const value = create(GetDirectorySchema, { groups, search, page, limit });
    const { entries, next, total } = await this.#client.request({ case: "getDirectory", value }, "directory");
    const withPicture = (entry: DirectoryEntry) => ({ ...convert(entry), picture: objectIdIfAny(entry.picture) });
    return { entries: entries.map(withPicture), next: next.length === 0 ? undefined : next, total };
  }
}
