import type { GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/stickers.proto.
 */
export declare const file_folkmoot_v1_stickers: GenFile;
/**
 * The row with a group's stickers and emoji, and the answer to GetStickers. The value with the
 * higher `change` wins.
 *
 * @generated from message folkmoot.v1.StickersValue
 */
export type StickersValue = Message<"folkmoot.v1.StickersValue"> & {
    /**
     * number of this change of the row
     *
     * @generated from field: uint64 change = 1;
     */
    change: bigint;
    /**
     * @generated from field: repeated folkmoot.v1.Sticker stickers = 2;
     */
    stickers: Sticker[];
};
/**
 * Describes the message folkmoot.v1.StickersValue.
 * Use `create(StickersValueSchema)` to create a new message.
 */
export declare const StickersValueSchema: GenMessage<StickersValue>;
/**
 * @generated from message folkmoot.v1.Sticker
 */
export type Sticker = Message<"folkmoot.v1.Sticker"> & {
    /**
     * 1 to 32 lowercase letters, digits, "_" or "-"
     *
     * @generated from field: string name = 1;
     */
    name: string;
    /**
     * `:name:` stands for it in texts and reactions; otherwise it is sent alone
     *
     * @generated from field: bool emoji = 2;
     */
    emoji: boolean;
    /**
     * the member who added it
     *
     * @generated from field: bytes by = 3;
     */
    by: Uint8Array;
    /**
     * applying sets it, from apply version 17 on
     *
     * @generated from field: uint64 added_ms = 19;
     */
    addedMs: bigint;
    /**
     * The remaining fields are as in the Attachment of a picture that was uploaded to the group.
     *
     * @generated from field: bytes object = 4;
     */
    object: Uint8Array;
    /**
     * @generated from field: string type = 5;
     */
    type: string;
    /**
     * @generated from field: uint64 size = 6;
     */
    size: bigint;
    /**
     * @generated from field: uint32 width = 7;
     */
    width: number;
    /**
     * @generated from field: uint32 height = 8;
     */
    height: number;
};
/**
 * Describes the message folkmoot.v1.Sticker.
 * Use `create(StickerSchema)` to create a new message.
 */
export declare const StickerSchema: GenMessage<Sticker>;
/**
 * @generated from message folkmoot.v1.GetStickers
 */
export type GetStickers = Message<"folkmoot.v1.GetStickers"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.GetStickers.
 * Use `create(GetStickersSchema)` to create a new message.
 */
export declare const GetStickersSchema: GenMessage<GetStickers>;
/**
 * Adds a sticker or emoji to a group. Fails with `already_exists` if another picture has the name.
 *
 * @generated from message folkmoot.v1.AddSticker
 */
export type AddSticker = Message<"folkmoot.v1.AddSticker"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: folkmoot.v1.Sticker sticker = 2;
     */
    sticker?: Sticker | undefined;
};
/**
 * Describes the message folkmoot.v1.AddSticker.
 * Use `create(AddStickerSchema)` to create a new message.
 */
export declare const AddStickerSchema: GenMessage<AddSticker>;
/**
 * Removes a sticker or emoji. Allowed only for the member who added it, admins, and both members of
 * a direct chat.
 *
 * @generated from message folkmoot.v1.RemoveSticker
 */
export type RemoveSticker = Message<"folkmoot.v1.RemoveSticker"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: string name = 2;
     */
    name: string;
};
/**
 * Describes the message folkmoot.v1.RemoveSticker.
 * Use `create(RemoveStickerSchema)` to create a new message.
 */
export declare const RemoveStickerSchema: GenMessage<RemoveSticker>;
