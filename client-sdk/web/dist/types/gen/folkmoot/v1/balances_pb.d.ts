import type { GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/balances.proto.
 */
export declare const file_folkmoot_v1_balances: GenFile;
/**
 * The account of a user in the built-in ledger. Stored in the user's self group. The value with the
 * higher `change` wins.
 *
 * @generated from message folkmoot.v1.AccountValue
 */
export type AccountValue = Message<"folkmoot.v1.AccountValue"> & {
    /**
     * number of this change of the row
     *
     * @generated from field: uint64 change = 1;
     */
    change: bigint;
    /**
     * without the money in `holds`
     *
     * @generated from field: uint64 cents = 2;
     */
    cents: bigint;
    /**
     * @generated from field: repeated folkmoot.v1.Hold holds = 3;
     */
    holds: Hold[];
};
/**
 * Describes the message folkmoot.v1.AccountValue.
 * Use `create(AccountValueSchema)` to create a new message.
 */
export declare const AccountValueSchema: GenMessage<AccountValue>;
/**
 * Money reserved for a red packet that is not confirmed yet. Without a confirmation, it returns to
 * the account automatically.
 *
 * @generated from message folkmoot.v1.Hold
 */
export type Hold = Message<"folkmoot.v1.Hold"> & {
    /**
     * id of the payment
     *
     * @generated from field: bytes packet = 1;
     */
    packet: Uint8Array;
    /**
     * @generated from field: uint64 cents = 2;
     */
    cents: bigint;
    /**
     * milliseconds since 1970
     *
     * @generated from field: uint64 ends_at_ms = 3;
     */
    endsAtMs: bigint;
};
/**
 * Describes the message folkmoot.v1.Hold.
 * Use `create(HoldSchema)` to create a new message.
 */
export declare const HoldSchema: GenMessage<Hold>;
/**
 * Records a payment that was already applied to the account, so that it is never applied twice.
 *
 * @generated from message folkmoot.v1.PaymentValue
 */
export type PaymentValue = Message<"folkmoot.v1.PaymentValue"> & {
    /**
     * @generated from field: uint64 cents = 1;
     */
    cents: bigint;
    /**
     * milliseconds since 1970
     *
     * @generated from field: uint64 at_ms = 2;
     */
    atMs: bigint;
};
/**
 * Describes the message folkmoot.v1.PaymentValue.
 * Use `create(PaymentValueSchema)` to create a new message.
 */
export declare const PaymentValueSchema: GenMessage<PaymentValue>;
