import type { GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/team.proto.
 */
export declare const file_folkmoot_v1_team: GenFile;
/**
 * @generated from message folkmoot.v1.TeamInfo
 */
export type TeamInfo = Message<"folkmoot.v1.TeamInfo"> & {
    /**
     * @generated from field: string name = 1;
     */
    name: string;
    /**
     * what nobody can use: "packets", "nearby"
     *
     * @generated from field: repeated string off = 2;
     */
    off: string[];
};
/**
 * Describes the message folkmoot.v1.TeamInfo.
 * Use `create(TeamInfoSchema)` to create a new message.
 */
export declare const TeamInfoSchema: GenMessage<TeamInfo>;
/**
 * What the kind of this user allows.
 *
 * @generated from message folkmoot.v1.Rights
 */
export type Rights = Message<"folkmoot.v1.Rights"> & {
    /**
     * such as "member" or "guest"
     *
     * @generated from field: string kind = 1;
     */
    kind: string;
    /**
     * of "create", "join", "invite", "rename" and "directory"
     *
     * @generated from field: repeated string may = 2;
     */
    may: string[];
    /**
     * the kinds that the user can find, write to, add and befriend; "*": all
     *
     * @generated from field: repeated string reach = 3;
     */
    reach: string[];
    /**
     * the user is refused from then on, in milliseconds since 1970; 0: never
     *
     * @generated from field: uint64 until_ms = 4;
     */
    untilMs: bigint;
};
/**
 * Describes the message folkmoot.v1.Rights.
 * Use `create(RightsSchema)` to create a new message.
 */
export declare const RightsSchema: GenMessage<Rights>;
/**
 * Lists the team's colleagues or open groups, by name. The list can be a minute old. Fails with
 * `forbidden` if there is no team, or if the user is not a colleague.
 *
 * @generated from message folkmoot.v1.GetDirectory
 */
export type GetDirectory = Message<"folkmoot.v1.GetDirectory"> & {
    /**
     * @generated from field: bool groups = 1;
     */
    groups: boolean;
    /**
     * a part of the name, in any case and without accents; empty: all
     *
     * @generated from field: string search = 2;
     */
    search: string;
    /**
     * `next` of the last answer to the same request; empty: the first page
     *
     * @generated from field: bytes page = 3;
     */
    page: Uint8Array;
    /**
     * at most 200; 0: 50
     *
     * @generated from field: uint32 limit = 4;
     */
    limit: number;
};
/**
 * Describes the message folkmoot.v1.GetDirectory.
 * Use `create(GetDirectorySchema)` to create a new message.
 */
export declare const GetDirectorySchema: GenMessage<GetDirectory>;
/**
 * @generated from message folkmoot.v1.Directory
 */
export type Directory = Message<"folkmoot.v1.Directory"> & {
    /**
     * @generated from field: repeated folkmoot.v1.DirectoryEntry entries = 1;
     */
    entries: DirectoryEntry[];
    /**
     * empty after the last page
     *
     * @generated from field: bytes next = 2;
     */
    next: Uint8Array;
    /**
     * on all pages
     *
     * @generated from field: uint32 total = 3;
     */
    total: number;
};
/**
 * Describes the message folkmoot.v1.Directory.
 * Use `create(DirectorySchema)` to create a new message.
 */
export declare const DirectorySchema: GenMessage<Directory>;
/**
 * @generated from message folkmoot.v1.DirectoryEntry
 */
export type DirectoryEntry = Message<"folkmoot.v1.DirectoryEntry"> & {
    /**
     * of the user or the group
     *
     * @generated from field: bytes id = 1;
     */
    id: Uint8Array;
    /**
     * @generated from field: string name = 2;
     */
    name: string;
    /**
     * as in PersonValue or GroupValue
     *
     * @generated from field: bytes picture = 3;
     */
    picture: Uint8Array;
    /**
     * of a user
     *
     * @generated from field: string status = 4;
     */
    status: string;
    /**
     * of a group
     *
     * @generated from field: uint32 members = 5;
     */
    members: number;
    /**
     * of a group: its beginning
     *
     * @generated from field: string topic = 6;
     */
    topic: string;
};
/**
 * Describes the message folkmoot.v1.DirectoryEntry.
 * Use `create(DirectoryEntrySchema)` to create a new message.
 */
export declare const DirectoryEntrySchema: GenMessage<DirectoryEntry>;
