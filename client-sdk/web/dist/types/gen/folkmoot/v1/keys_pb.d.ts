import type { GenEnum, GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/keys.proto.
 */
export declare const file_folkmoot_v1_keys: GenFile;
/**
 * The body of a message, an action or an edit with CIPHER_MLS.
 *
 * @generated from message folkmoot.v1.EncryptedBody
 */
export type EncryptedBody = Message<"folkmoot.v1.EncryptedBody"> & {
    /**
     * 16 bytes
     *
     * @generated from field: bytes salt = 1;
     */
    salt: Uint8Array;
    /**
     * the signature of the device and the Content, padded and encrypted
     *
     * @generated from field: bytes box = 2;
     */
    box: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.EncryptedBody.
 * Use `create(EncryptedBodySchema)` to create a new message.
 */
export declare const EncryptedBodySchema: GenMessage<EncryptedBody>;
/**
 * The place of a device in the MLS tree.
 *
 * @generated from message folkmoot.v1.Leaf
 */
export type Leaf = Message<"folkmoot.v1.Leaf"> & {
    /**
     * @generated from field: bytes user = 1;
     */
    user: Uint8Array;
    /**
     * @generated from field: fixed64 device = 2;
     */
    device: bigint;
};
/**
 * Describes the message folkmoot.v1.Leaf.
 * Use `create(LeafSchema)` to create a new message.
 */
export declare const LeafSchema: GenMessage<Leaf>;
/**
 * The body of an entry of KIND_REKEY, which makes the next group key.
 *
 * @generated from message folkmoot.v1.RekeyBody
 */
export type RekeyBody = Message<"folkmoot.v1.RekeyBody"> & {
    /**
     * of the new key: the current one plus 1
     *
     * @generated from field: uint64 number = 1;
     */
    number: bigint;
    /**
     * @generated from field: bytes commit = 2;
     */
    commit: Uint8Array;
    /**
     * @generated from field: bytes welcome = 3;
     */
    welcome: Uint8Array;
    /**
     * a leaf that is replaced is in both lists
     *
     * @generated from field: repeated folkmoot.v1.Leaf added = 4;
     */
    added: Leaf[];
    /**
     * @generated from field: repeated folkmoot.v1.Leaf removed = 5;
     */
    removed: Leaf[];
    /**
     * of any member: earlier keys end
     *
     * @generated from field: bool new_history_key = 6;
     */
    newHistoryKey: boolean;
    /**
     * a new tree with exactly the leaves `added`. The first rekey is one
     *
     * @generated from field: bool restart = 7;
     */
    restart: boolean;
    /**
     * A check value derived from the new key. It distinguishes two keys with the same number, as can
     * occur after a backup is restored.
     *
     * @generated from field: fixed64 check = 8;
     */
    check: bigint;
    /**
     * that of the key before; ignored in a restart
     *
     * @generated from field: fixed64 previous_check = 9;
     */
    previousCheck: bigint;
};
/**
 * Describes the message folkmoot.v1.RekeyBody.
 * Use `create(RekeyBodySchema)` to create a new message.
 */
export declare const RekeyBodySchema: GenMessage<RekeyBody>;
/**
 * A group key, encrypted for the history key of a member.
 *
 * @generated from message folkmoot.v1.KeyCopy
 */
export type KeyCopy = Message<"folkmoot.v1.KeyCopy"> & {
    /**
     * @generated from field: bytes user = 1;
     */
    user: Uint8Array;
    /**
     * the number of that history key
     *
     * @generated from field: uint64 history = 2;
     */
    history: bigint;
    /**
     * @generated from field: bytes copy = 3;
     */
    copy: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.KeyCopy.
 * Use `create(KeyCopySchema)` to create a new message.
 */
export declare const KeyCopySchema: GenMessage<KeyCopy>;
/**
 * Appends a rekey. Answered with Sent. `conflict`: the keys or the members have changed meanwhile.
 *
 * @generated from message folkmoot.v1.Rekey
 */
export type Rekey = Message<"folkmoot.v1.Rekey"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: bytes client_msg_id = 2;
     */
    clientMsgId: Uint8Array;
    /**
     * @generated from field: folkmoot.v1.RekeyBody body = 3;
     */
    body?: RekeyBody | undefined;
    /**
     * the GroupInfo of MLS, for external commits
     *
     * @generated from field: bytes info = 4;
     */
    info: Uint8Array;
    /**
     * @generated from field: bytes tree = 5;
     */
    tree: Uint8Array;
    /**
     * one for each member who has a leaf afterwards
     *
     * @generated from field: repeated folkmoot.v1.KeyCopy copies = 6;
     */
    copies: KeyCopy[];
};
/**
 * Describes the message folkmoot.v1.Rekey.
 * Use `create(RekeySchema)` to create a new message.
 */
export declare const RekeySchema: GenMessage<Rekey>;
/**
 * Requests the removal of this user's leaves from a group's MLS tree, because the user has new own
 * keys. Answered with Ok.
 *
 * @generated from message folkmoot.v1.GiveUpLeaves
 */
export type GiveUpLeaves = Message<"folkmoot.v1.GiveUpLeaves"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * of the current key; with another one: `conflict`
     *
     * @generated from field: uint64 number = 2;
     */
    number: bigint;
};
/**
 * Describes the message folkmoot.v1.GiveUpLeaves.
 * Use `create(GiveUpLeavesSchema)` to create a new message.
 */
export declare const GiveUpLeavesSchema: GenMessage<GiveUpLeaves>;
/**
 * Asks who has the keys of a group. Members who are still waiting for the keys may ask too.
 *
 * @generated from message folkmoot.v1.GetGroupKeys
 */
export type GetGroupKeys = Message<"folkmoot.v1.GetGroupKeys"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: bool with_tree = 2;
     */
    withTree: boolean;
};
/**
 * Describes the message folkmoot.v1.GetGroupKeys.
 * Use `create(GetGroupKeysSchema)` to create a new message.
 */
export declare const GetGroupKeysSchema: GenMessage<GetGroupKeys>;
/**
 * @generated from message folkmoot.v1.GroupKeys
 */
export type GroupKeys = Message<"folkmoot.v1.GroupKeys"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: folkmoot.v1.GroupKeysValue value = 2;
     */
    value?: GroupKeysValue | undefined;
    /**
     * with `with_tree`, after the first rekey; has the number of `value`
     *
     * @generated from field: folkmoot.v1.KeyTreeValue tree = 3;
     */
    tree?: KeyTreeValue | undefined;
};
/**
 * Describes the message folkmoot.v1.GroupKeys.
 * Use `create(GroupKeysSchema)` to create a new message.
 */
export declare const GroupKeysSchema: GenMessage<GroupKeys>;
/**
 * Asks for this user's copies of the keys `from` to `to`.
 *
 * @generated from message folkmoot.v1.GetKeyCopies
 */
export type GetKeyCopies = Message<"folkmoot.v1.GetKeyCopies"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: uint64 from = 2;
     */
    from: bigint;
    /**
     * @generated from field: uint64 to = 3;
     */
    to: bigint;
};
/**
 * Describes the message folkmoot.v1.GetKeyCopies.
 * Use `create(GetKeyCopiesSchema)` to create a new message.
 */
export declare const GetKeyCopiesSchema: GenMessage<GetKeyCopies>;
/**
 * @generated from message folkmoot.v1.KeyCopies
 */
export type KeyCopies = Message<"folkmoot.v1.KeyCopies"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * ascending. A missing key was not for this user, or has expired
     *
     * @generated from field: repeated folkmoot.v1.OwnKeyCopy copies = 2;
     */
    copies: OwnKeyCopy[];
    /**
     * `from` of the next page; 0: this is the last one
     *
     * @generated from field: uint64 next = 3;
     */
    next: bigint;
};
/**
 * Describes the message folkmoot.v1.KeyCopies.
 * Use `create(KeyCopiesSchema)` to create a new message.
 */
export declare const KeyCopiesSchema: GenMessage<KeyCopies>;
/**
 * @generated from message folkmoot.v1.OwnKeyCopy
 */
export type OwnKeyCopy = Message<"folkmoot.v1.OwnKeyCopy"> & {
    /**
     * @generated from field: uint64 number = 1;
     */
    number: bigint;
    /**
     * of the rekey
     *
     * @generated from field: uint64 seq = 2;
     */
    seq: bigint;
    /**
     * as in RekeyBody
     *
     * @generated from field: fixed64 check = 3;
     */
    check: bigint;
    /**
     * as in KeyCopy
     *
     * @generated from field: uint64 history = 4;
     */
    history: bigint;
    /**
     * as in KeyCopy
     *
     * @generated from field: bytes copy = 5;
     */
    copy: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.OwnKeyCopy.
 * Use `create(OwnKeyCopySchema)` to create a new message.
 */
export declare const OwnKeyCopySchema: GenMessage<OwnKeyCopy>;
/**
 * A push for sessions with the feature "encrypted". The GroupKeysValue of an active group has
 * changed or, if `group` is the user's self group, the user's devices have.
 *
 * @generated from message folkmoot.v1.KeysChanged
 */
export type KeysChanged = Message<"folkmoot.v1.KeysChanged"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.KeysChanged.
 * Use `create(KeysChangedSchema)` to create a new message.
 */
export declare const KeysChangedSchema: GenMessage<KeysChanged>;
/**
 * The current key of an encrypted conversation, and who holds it. The value with the higher
 * `change` wins.
 *
 * @generated from message folkmoot.v1.GroupKeysValue
 */
export type GroupKeysValue = Message<"folkmoot.v1.GroupKeysValue"> & {
    /**
     * @generated from field: uint64 change = 1;
     */
    change: bigint;
    /**
     * of the current key; 0: there is none yet
     *
     * @generated from field: uint64 number = 2;
     */
    number: bigint;
    /**
     * the first key that new messages may use
     *
     * @generated from field: uint64 oldest = 3;
     */
    oldest: bigint;
    /**
     * of the latest rekey
     *
     * @generated from field: uint64 seq = 4;
     */
    seq: bigint;
    /**
     * as in that rekey
     *
     * @generated from field: fixed64 check = 5;
     */
    check: bigint;
    /**
     * ordered by user
     *
     * @generated from field: repeated folkmoot.v1.KeyHolder holders = 6;
     */
    holders: KeyHolder[];
    /**
     * holders whose leaves must go before the next message
     *
     * @generated from field: repeated bytes leaving = 7;
     */
    leaving: Uint8Array[];
    /**
     * members without a leaf, or only with leaving ones
     *
     * @generated from field: repeated bytes waiting = 8;
     */
    waiting: Uint8Array[];
    /**
     * the number of the first key of this tree
     *
     * @generated from field: uint64 restarted = 9;
     */
    restarted: bigint;
    /**
     * The joins of those waiting members who have had no leaf since they joined. From apply version
     * 17 on.
     *
     * @generated from field: repeated folkmoot.v1.WaitingJoin joins = 16;
     */
    joins: WaitingJoin[];
};
/**
 * Describes the message folkmoot.v1.GroupKeysValue.
 * Use `create(GroupKeysValueSchema)` to create a new message.
 */
export declare const GroupKeysValueSchema: GenMessage<GroupKeysValue>;
/**
 * Identifies how a membership began, so that a device cannot apply an approval to a different
 * membership.
 *
 * @generated from message folkmoot.v1.WaitingJoin
 */
export type WaitingJoin = Message<"folkmoot.v1.WaitingJoin"> & {
    /**
     * @generated from field: bytes user = 1;
     */
    user: Uint8Array;
    /**
     * GroupKeysValue.change after the join
     *
     * @generated from field: uint64 change = 2;
     */
    change: bigint;
    /**
     * the member who added the user, or whose invitation the join ended; empty: nobody
     *
     * @generated from field: bytes by = 3;
     */
    by: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.WaitingJoin.
 * Use `create(WaitingJoinSchema)` to create a new message.
 */
export declare const WaitingJoinSchema: GenMessage<WaitingJoin>;
/**
 * A user who has leaves in the MLS tree.
 *
 * @generated from message folkmoot.v1.KeyHolder
 */
export type KeyHolder = Message<"folkmoot.v1.KeyHolder"> & {
    /**
     * @generated from field: bytes user = 1;
     */
    user: Uint8Array;
    /**
     * @generated from field: repeated fixed64 devices = 2;
     */
    devices: bigint[];
    /**
     * as in their latest KeyCopy
     *
     * @generated from field: uint64 history = 3;
     */
    history: bigint;
};
/**
 * Describes the message folkmoot.v1.KeyHolder.
 * Use `create(KeyHolderSchema)` to create a new message.
 */
export declare const KeyHolderSchema: GenMessage<KeyHolder>;
/**
 * What a device needs to enter the tree. The value with the higher `number` wins.
 *
 * @generated from message folkmoot.v1.KeyTreeValue
 */
export type KeyTreeValue = Message<"folkmoot.v1.KeyTreeValue"> & {
    /**
     * @generated from field: uint64 number = 1;
     */
    number: bigint;
    /**
     * @generated from field: bytes info = 2;
     */
    info: Uint8Array;
    /**
     * @generated from field: bytes tree = 3;
     */
    tree: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.KeyTreeValue.
 * Use `create(KeyTreeValueSchema)` to create a new message.
 */
export declare const KeyTreeValueSchema: GenMessage<KeyTreeValue>;
/**
 * The encrypted copies of one group key. The row's key contains the number of the group key.
 *
 * @generated from message folkmoot.v1.KeyCopiesValue
 */
export type KeyCopiesValue = Message<"folkmoot.v1.KeyCopiesValue"> & {
    /**
     * as in GroupKeysValue after this rekey
     *
     * @generated from field: uint64 seq = 1;
     */
    seq: bigint;
    /**
     * as in GroupKeysValue after this rekey
     *
     * @generated from field: uint64 oldest = 2;
     */
    oldest: bigint;
    /**
     * as in GroupKeysValue after this rekey
     *
     * @generated from field: fixed64 check = 3;
     */
    check: bigint;
    /**
     * @generated from field: repeated folkmoot.v1.KeyCopy copies = 4;
     */
    copies: KeyCopy[];
};
/**
 * Describes the message folkmoot.v1.KeyCopiesValue.
 * Use `create(KeyCopiesValueSchema)` to create a new message.
 */
export declare const KeyCopiesValueSchema: GenMessage<KeyCopiesValue>;
/**
 * Asks for the devices of up to 200 users.
 *
 * @generated from message folkmoot.v1.GetDevices
 */
export type GetDevices = Message<"folkmoot.v1.GetDevices"> & {
    /**
     * @generated from field: repeated bytes users = 1;
     */
    users: Uint8Array[];
};
/**
 * Describes the message folkmoot.v1.GetDevices.
 * Use `create(GetDevicesSchema)` to create a new message.
 */
export declare const GetDevicesSchema: GenMessage<GetDevices>;
/**
 * @generated from message folkmoot.v1.Devices
 */
export type Devices = Message<"folkmoot.v1.Devices"> & {
    /**
     * @generated from field: repeated folkmoot.v1.UserDevices users = 1;
     */
    users: UserDevices[];
    /**
     * users whose home is unreachable
     *
     * @generated from field: repeated bytes unknown = 2;
     */
    unknown: Uint8Array[];
    /**
     * users who did not fit into this answer: ask again
     *
     * @generated from field: repeated bytes omitted = 3;
     */
    omitted: Uint8Array[];
};
/**
 * Describes the message folkmoot.v1.Devices.
 * Use `create(DevicesSchema)` to create a new message.
 */
export declare const DevicesSchema: GenMessage<Devices>;
/**
 * @generated from message folkmoot.v1.UserDevices
 */
export type UserDevices = Message<"folkmoot.v1.UserDevices"> & {
    /**
     * @generated from field: bytes user = 1;
     */
    user: Uint8Array;
    /**
     * missing: the user has no keys
     *
     * @generated from field: folkmoot.v1.DevicesValue value = 2;
     */
    value?: DevicesValue | undefined;
};
/**
 * Describes the message folkmoot.v1.UserDevices.
 * Use `create(UserDevicesSchema)` to create a new message.
 */
export declare const UserDevicesSchema: GenMessage<UserDevices>;
/**
 * Asks for the devices and the own keys of this user. Answered with OwnKeys.
 *
 * @generated from message folkmoot.v1.GetOwnKeys
 */
export type GetOwnKeys = Message<"folkmoot.v1.GetOwnKeys"> & {};
/**
 * Describes the message folkmoot.v1.GetOwnKeys.
 * Use `create(GetOwnKeysSchema)` to create a new message.
 */
export declare const GetOwnKeysSchema: GenMessage<GetOwnKeys>;
/**
 * @generated from message folkmoot.v1.OwnKeys
 */
export type OwnKeys = Message<"folkmoot.v1.OwnKeys"> & {
    /**
     * missing: the user has no keys
     *
     * @generated from field: folkmoot.v1.DevicesValue devices = 1;
     */
    devices?: DevicesValue | undefined;
    /**
     * @generated from field: bytes own_keys = 2;
     */
    ownKeys: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.OwnKeys.
 * Use `create(OwnKeysSchema)` to create a new message.
 */
export declare const OwnKeysSchema: GenMessage<OwnKeys>;
/**
 * Replaces the user's device list and own keys, and ties this device to the session of its account.
 * Answered with OwnKeys. Fails with `conflict` if another device changed them first. A repeated
 * request changes nothing.
 *
 * @generated from message folkmoot.v1.SetDevices
 */
export type SetDevices = Message<"folkmoot.v1.SetDevices"> & {
    /**
     * DevicesValue.change of the current value; 0: there is none
     *
     * @generated from field: uint64 replaces = 1;
     */
    replaces: bigint;
    /**
     * the home sets `change`, `written_ms`, and the sessions that it knows
     *
     * @generated from field: folkmoot.v1.DevicesValue devices = 2;
     */
    devices?: DevicesValue | undefined;
    /**
     * @generated from field: bytes own_keys = 3;
     */
    ownKeys: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.SetDevices.
 * Use `create(SetDevicesSchema)` to create a new message.
 */
export declare const SetDevicesSchema: GenMessage<SetDevices>;
/**
 * A user's devices and public keys. Stored in the user's self group, like OwnKeysValue. The value
 * with the higher `change` wins.
 *
 * @generated from message folkmoot.v1.DevicesValue
 */
export type DevicesValue = Message<"folkmoot.v1.DevicesValue"> & {
    /**
     * @generated from field: uint64 change = 1;
     */
    change: bigint;
    /**
     * public
     *
     * @generated from field: bytes identity_key = 2;
     */
    identityKey: Uint8Array;
    /**
     * the number of the history key; never falls for one identity key
     *
     * @generated from field: uint64 history = 3;
     */
    history: bigint;
    /**
     * the history key and the present and former devices, signed by the identity key
     *
     * @generated from field: bytes signed = 4;
     */
    signed: Uint8Array;
    /**
     * @generated from field: repeated folkmoot.v1.KeyDevice devices = 5;
     */
    devices: KeyDevice[];
};
/**
 * Describes the message folkmoot.v1.DevicesValue.
 * Use `create(DevicesValueSchema)` to create a new message.
 */
export declare const DevicesValueSchema: GenMessage<DevicesValue>;
/**
 * @generated from message folkmoot.v1.KeyDevice
 */
export type KeyDevice = Message<"folkmoot.v1.KeyDevice"> & {
    /**
     * as in Hello
     *
     * @generated from field: fixed64 device = 1;
     */
    device: bigint;
    /**
     * Despite its name, this is not the key package, which is in `signed`. For a device that was just
     * linked, it can hold the readers that the approving device has seen, encrypted, until the next
     * change.
     *
     * @generated from field: bytes key_package = 2;
     */
    keyPackage: Uint8Array;
    /**
     * as in PushDevice; other users do not see it
     *
     * @generated from field: fixed64 session = 3;
     */
    session: bigint;
    /**
     * when it was added, or last changed this row; milliseconds since 1970
     *
     * @generated from field: uint64 written_ms = 4;
     */
    writtenMs: bigint;
};
/**
 * Describes the message folkmoot.v1.KeyDevice.
 * Use `create(KeyDeviceSchema)` to create a new message.
 */
export declare const KeyDeviceSchema: GenMessage<KeyDevice>;
/**
 * @generated from message folkmoot.v1.OwnKeysValue
 */
export type OwnKeysValue = Message<"folkmoot.v1.OwnKeysValue"> & {
    /**
     * that of the DevicesValue
     *
     * @generated from field: uint64 change = 1;
     */
    change: bigint;
    /**
     * encrypted for each device and for the recovery key
     *
     * @generated from field: bytes own_keys = 2;
     */
    ownKeys: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.OwnKeysValue.
 * Use `create(OwnKeysValueSchema)` to create a new message.
 */
export declare const OwnKeysValueSchema: GenMessage<OwnKeysValue>;
/**
 * Reports, for a metric, messages that this device should be able to decrypt but cannot. Answered
 * with Ok.
 *
 * @generated from message folkmoot.v1.ReportUnreadable
 */
export type ReportUnreadable = Message<"folkmoot.v1.ReportUnreadable"> & {
    /**
     * @generated from field: folkmoot.v1.UnreadableReason reason = 1;
     */
    reason: UnreadableReason;
    /**
     * at most 1,000 are counted
     *
     * @generated from field: uint32 count = 2;
     */
    count: number;
};
/**
 * Describes the message folkmoot.v1.ReportUnreadable.
 * Use `create(ReportUnreadableSchema)` to create a new message.
 */
export declare const ReportUnreadableSchema: GenMessage<ReportUnreadable>;
/**
 * The fields that an Append has only in an encrypted conversation.
 *
 * @generated from message folkmoot.v1.EncryptedParts
 */
export type EncryptedParts = Message<"folkmoot.v1.EncryptedParts"> & {
    /**
     * as in Send
     *
     * @generated from field: uint64 key = 1;
     */
    key: bigint;
    /**
     * as in Send
     *
     * @generated from field: fixed64 key_check = 2;
     */
    keyCheck: bigint;
    /**
     * as in Send
     *
     * @generated from field: repeated bytes files = 3;
     */
    files: Uint8Array[];
    /**
     * as in Rekey
     *
     * @generated from field: bytes info = 4;
     */
    info: Uint8Array;
    /**
     * as in Rekey
     *
     * @generated from field: bytes tree = 5;
     */
    tree: Uint8Array;
    /**
     * as in Rekey
     *
     * @generated from field: repeated folkmoot.v1.KeyCopy copies = 6;
     */
    copies: KeyCopy[];
};
/**
 * Describes the message folkmoot.v1.EncryptedParts.
 * Use `create(EncryptedPartsSchema)` to create a new message.
 */
export declare const EncryptedPartsSchema: GenMessage<EncryptedParts>;
/**
 * The command for GiveUpLeaves.
 *
 * @generated from message folkmoot.v1.EndLeaves
 */
export type EndLeaves = Message<"folkmoot.v1.EndLeaves"> & {
    /**
     * @generated from field: bytes user = 1;
     */
    user: Uint8Array;
    /**
     * @generated from field: uint64 number = 2;
     */
    number: bigint;
};
/**
 * Describes the message folkmoot.v1.EndLeaves.
 * Use `create(EndLeavesSchema)` to create a new message.
 */
export declare const EndLeavesSchema: GenMessage<EndLeaves>;
/**
 * The command for SetDevices.
 *
 * @generated from message folkmoot.v1.ChangeDevices
 */
export type ChangeDevices = Message<"folkmoot.v1.ChangeDevices"> & {
    /**
     * @generated from field: folkmoot.v1.SetDevices set = 1;
     */
    set?: SetDevices | undefined;
    /**
     * the one that asks
     *
     * @generated from field: fixed64 device = 2;
     */
    device: bigint;
    /**
     * as in ChangePush
     *
     * @generated from field: fixed64 session = 3;
     */
    session: bigint;
};
/**
 * Describes the message folkmoot.v1.ChangeDevices.
 * Use `create(ChangeDevicesSchema)` to create a new message.
 */
export declare const ChangeDevicesSchema: GenMessage<ChangeDevices>;
/**
 * Which new conversations are encrypted. Existing ones work with every value.
 *
 * @generated from enum folkmoot.v1.EncryptionMode
 */
export declare enum EncryptionMode {
    /**
     * the node has named no mode
     *
     * @generated from enum value: ENCRYPTION_MODE_UNSPECIFIED = 0;
     */
    UNSPECIFIED = 0,
    /**
     * no new conversation is encrypted
     *
     * @generated from enum value: ENCRYPTION_MODE_OFF = 1;
     */
    OFF = 1,
    /**
     * the user chooses whether a new conversation is encrypted
     *
     * @generated from enum value: ENCRYPTION_MODE_OFFER = 2;
     */
    OFFER = 2,
    /**
     * the user chooses, and apps preselect encryption for direct chats
     *
     * @generated from enum value: ENCRYPTION_MODE_DIRECT = 3;
     */
    DIRECT = 3
}
/**
 * Describes the enum folkmoot.v1.EncryptionMode.
 */
export declare const EncryptionModeSchema: GenEnum<EncryptionMode>;
/**
 * @generated from enum folkmoot.v1.UnreadableReason
 */
export declare enum UnreadableReason {
    /**
     * @generated from enum value: UNREADABLE_REASON_UNSPECIFIED = 0;
     */
    UNSPECIFIED = 0,
    /**
     * the key has no copy that opens
     *
     * @generated from enum value: UNREADABLE_REASON_NO_KEY = 1;
     */
    NO_KEY = 1,
    /**
     * the key does not open the body
     *
     * @generated from enum value: UNREADABLE_REASON_DAMAGED = 2;
     */
    DAMAGED = 2,
    /**
     * no device of the sender has signed it
     *
     * @generated from enum value: UNREADABLE_REASON_SIGNATURE = 3;
     */
    SIGNATURE = 3
}
/**
 * Describes the enum folkmoot.v1.UnreadableReason.
 */
export declare const UnreadableReasonSchema: GenEnum<UnreadableReason>;
