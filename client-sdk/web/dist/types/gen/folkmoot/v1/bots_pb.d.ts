import type { GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { IncomingWebhook } from "./entry_pb.js";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/bots.proto.
 */
export declare const file_folkmoot_v1_bots: GenFile;
/**
 * Asks which bots serve a group.
 *
 * @generated from message folkmoot.v1.GetBots
 */
export type GetBots = Message<"folkmoot.v1.GetBots"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.GetBots.
 * Use `create(GetBotsSchema)` to create a new message.
 */
export declare const GetBotsSchema: GenMessage<GetBots>;
/**
 * @generated from message folkmoot.v1.GroupBots
 */
export type GroupBots = Message<"folkmoot.v1.GroupBots"> & {
    /**
     * @generated from field: repeated folkmoot.v1.Bot bots = 1;
     */
    bots: Bot[];
    /**
     * only for admins
     *
     * @generated from field: repeated folkmoot.v1.IncomingWebhook webhooks = 2;
     */
    webhooks: IncomingWebhook[];
};
/**
 * Describes the message folkmoot.v1.GroupBots.
 * Use `create(GroupBotsSchema)` to create a new message.
 */
export declare const GroupBotsSchema: GenMessage<GroupBots>;
/**
 * A bot and its commands. A member runs a command by sending a message that begins with a slash and
 * the command's name. The group does not get that message, and the answer is Sent with seq 0.
 *
 * @generated from message folkmoot.v1.Bot
 */
export type Bot = Message<"folkmoot.v1.Bot"> & {
    /**
     * @generated from field: string name = 1;
     */
    name: string;
    /**
     * @generated from field: repeated folkmoot.v1.BotCommand commands = 2;
     */
    commands: BotCommand[];
};
/**
 * Describes the message folkmoot.v1.Bot.
 * Use `create(BotSchema)` to create a new message.
 */
export declare const BotSchema: GenMessage<Bot>;
/**
 * @generated from message folkmoot.v1.BotCommand
 */
export type BotCommand = Message<"folkmoot.v1.BotCommand"> & {
    /**
     * without the slash
     *
     * @generated from field: string name = 1;
     */
    name: string;
    /**
     * what the command does, or what to write after its name
     *
     * @generated from field: string hint = 2;
     */
    hint: string;
};
/**
 * Describes the message folkmoot.v1.BotCommand.
 * Use `create(BotCommandSchema)` to create a new message.
 */
export declare const BotCommandSchema: GenMessage<BotCommand>;
/**
 * Creates a URL with which another system posts into the group. Only admins can do this.
 *
 * @generated from message folkmoot.v1.CreateWebhook
 */
export type CreateWebhook = Message<"folkmoot.v1.CreateWebhook"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * 16 random bytes from the client
     *
     * @generated from field: bytes secret = 2;
     */
    secret: Uint8Array;
    /**
     * under which the messages appear, at most 64 characters
     *
     * @generated from field: string name = 3;
     */
    name: string;
};
/**
 * Describes the message folkmoot.v1.CreateWebhook.
 * Use `create(CreateWebhookSchema)` to create a new message.
 */
export declare const CreateWebhookSchema: GenMessage<CreateWebhook>;
/**
 * @generated from message folkmoot.v1.NewWebhook
 */
export type NewWebhook = Message<"folkmoot.v1.NewWebhook"> & {
    /**
     * of the URL, at every node
     *
     * @generated from field: string path = 1;
     */
    path: string;
};
/**
 * Describes the message folkmoot.v1.NewWebhook.
 * Use `create(NewWebhookSchema)` to create a new message.
 */
export declare const NewWebhookSchema: GenMessage<NewWebhook>;
/**
 * @generated from message folkmoot.v1.RevokeWebhook
 */
export type RevokeWebhook = Message<"folkmoot.v1.RevokeWebhook"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * IncomingWebhook.hash
     *
     * @generated from field: bytes hash = 2;
     */
    hash: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.RevokeWebhook.
 * Use `create(RevokeWebhookSchema)` to create a new message.
 */
export declare const RevokeWebhookSchema: GenMessage<RevokeWebhook>;
