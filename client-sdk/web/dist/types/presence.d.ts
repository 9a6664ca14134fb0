/** The presence of one user. */
export interface Presence {
    readonly user: string;
    /** Whether the user is connected, or was a few seconds ago. */
    readonly online: boolean;
    /** Whether the user is typing in this group. */
    readonly typing: boolean;
}
export declare class PresenceWatch {
    #private;
    /** Use `Group.presence` instead. */
    constructor(group: Uint8Array, random: () => number, changed: () => void);
    /** The watched users who are online, by user id. Empty while disconnected. */
    get people(): ReadonlyMap<string, Presence>;
    /**
     * Watches these members, and no longer the previous ones. Watch the members on screen: at most 500 in all groups
     * together. Ids after the first 500, and those of other users, are ignored. A user who was added by a moderator, or
     * who was sent a direct message, shows as online only after their first message in the group.
     */
    watch(users: Iterable<string>): void;
    /**
     * Shows others that this user is typing, for six seconds. Call it about every four seconds while the user types.
     * Rejects in groups with more than 200 members. You need not await or catch it.
     */
    typing(): Promise<void>;
    /** Shows others that this user has stopped typing. After a message, this is not necessary. */
    stopped(): Promise<void>;
}
