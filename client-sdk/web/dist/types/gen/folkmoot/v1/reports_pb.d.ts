import type { GenEnum, GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/reports.proto.
 */
export declare const file_folkmoot_v1_reports: GenFile;
/**
 * Reports a message (`group` and `seq`), a group (`group`) or a person (`user`) to the moderators.
 * An identical repetition changes nothing; one with another reason or comment fails with
 * `already_exists`.
 *
 * @generated from message folkmoot.v1.SendReport
 */
export type SendReport = Message<"folkmoot.v1.SendReport"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: uint64 seq = 2;
     */
    seq: bigint;
    /**
     * @generated from field: bytes user = 3;
     */
    user: Uint8Array;
    /**
     * @generated from field: folkmoot.v1.ReportReason reason = 4;
     */
    reason: ReportReason;
    /**
     * at most 300 characters
     *
     * @generated from field: string text = 5;
     */
    text: string;
    /**
     * in a direct chat: moderators also get five entries before and after
     *
     * @generated from field: bool with_context = 6;
     */
    withContext: boolean;
    /**
     * The text as the reporter saw it, at most 4,000 characters. Moderators get it only if nodes cannot
     * read the message: it is encrypted, or was recalled meanwhile.
     *
     * @generated from field: string quote = 7;
     */
    quote: string;
    /**
     * For an encrypted message: the content that the device decrypted, with its signature; at most 64
     * KiB. Nodes store it without checking it.
     *
     * @generated from field: bytes proof = 180;
     */
    proof: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.SendReport.
 * Use `create(SendReportSchema)` to create a new message.
 */
export declare const SendReportSchema: GenMessage<SendReport>;
/**
 * Marks a notice of the moderators as seen. With `text`, also objects to the decision.
 *
 * @generated from message folkmoot.v1.AnswerNotice
 */
export type AnswerNotice = Message<"folkmoot.v1.AnswerNotice"> & {
    /**
     * PrivateNotice.id
     *
     * @generated from field: bytes id = 1;
     */
    id: Uint8Array;
    /**
     * at most 300 characters; needs CaseNotice.may_answer
     *
     * @generated from field: string text = 2;
     */
    text: string;
};
/**
 * Describes the message folkmoot.v1.AnswerNotice.
 * Use `create(AnswerNoticeSchema)` to create a new message.
 */
export declare const AnswerNoticeSchema: GenMessage<AnswerNotice>;
/**
 * The case that a PrivateNotice from the moderators is about. The notice's `text` has the
 * moderators' explanation, and may be empty.
 *
 * @generated from message folkmoot.v1.CaseNotice
 */
export type CaseNotice = Message<"folkmoot.v1.CaseNotice"> & {
    /**
     * for a person: their self group
     *
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * 0: the group or the person
     *
     * @generated from field: uint64 seq = 2;
     */
    seq: bigint;
    /**
     * of the group; empty for a direct chat and for a person
     *
     * @generated from field: string name = 3;
     */
    name: string;
    /**
     * otherwise the user has reported it
     *
     * @generated from field: bool is_author = 4;
     */
    isAuthor: boolean;
    /**
     * @generated from field: folkmoot.v1.CaseDecision decision = 5;
     */
    decision: CaseDecision;
    /**
     * only for the author: the most frequent one
     *
     * @generated from field: folkmoot.v1.ReportReason reason = 6;
     */
    reason: ReportReason;
    /**
     * the end of a mute or ban; 0: none
     *
     * @generated from field: uint64 until_ms = 7;
     */
    untilMs: bigint;
    /**
     * @generated from field: bool may_answer = 8;
     */
    mayAnswer: boolean;
    /**
     * @generated from field: bool seen = 9;
     */
    seen: boolean;
};
/**
 * Describes the message folkmoot.v1.CaseNotice.
 * Use `create(CaseNoticeSchema)` to create a new message.
 */
export declare const CaseNoticeSchema: GenMessage<CaseNotice>;
/**
 * Identifies a case by what was reported. The fields are as in CaseNotice.
 *
 * @generated from message folkmoot.v1.CaseId
 */
export type CaseId = Message<"folkmoot.v1.CaseId"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: uint64 seq = 2;
     */
    seq: bigint;
};
/**
 * Describes the message folkmoot.v1.CaseId.
 * Use `create(CaseIdSchema)` to create a new message.
 */
export declare const CaseIdSchema: GenMessage<CaseId>;
/**
 * @generated from message folkmoot.v1.CaseReport
 */
export type CaseReport = Message<"folkmoot.v1.CaseReport"> & {
    /**
     * empty: a rule
     *
     * @generated from field: bytes reporter = 1;
     */
    reporter: Uint8Array;
    /**
     * @generated from field: folkmoot.v1.ReportReason reason = 2;
     */
    reason: ReportReason;
    /**
     * @generated from field: string text = 3;
     */
    text: string;
    /**
     * applying sets it
     *
     * @generated from field: uint64 at_ms = 4;
     */
    atMs: bigint;
};
/**
 * Describes the message folkmoot.v1.CaseReport.
 * Use `create(CaseReportSchema)` to create a new message.
 */
export declare const CaseReportSchema: GenMessage<CaseReport>;
/**
 * @generated from message folkmoot.v1.CaseVerdict
 */
export type CaseVerdict = Message<"folkmoot.v1.CaseVerdict"> & {
    /**
     * a timestamp of the deciding node; the same in all regions
     *
     * @generated from field: fixed64 id = 1;
     */
    id: bigint;
    /**
     * @generated from field: folkmoot.v1.CaseDecision decision = 2;
     */
    decision: CaseDecision;
    /**
     * for the author
     *
     * @generated from field: string text = 3;
     */
    text: string;
    /**
     * the id of the moderator, or the name of a key
     *
     * @generated from field: string by = 4;
     */
    by: string;
    /**
     * @generated from field: uint64 until_ms = 5;
     */
    untilMs: bigint;
    /**
     * the author was disabled
     *
     * @generated from field: bool disables = 6;
     */
    disables: boolean;
};
/**
 * Describes the message folkmoot.v1.CaseVerdict.
 * Use `create(CaseVerdictSchema)` to create a new message.
 */
export declare const CaseVerdictSchema: GenMessage<CaseVerdict>;
/**
 * The row of a case. The value with the higher `changed` wins, as in CasePlaceValue,
 * AuthorCasesValue and CaseCountValue.
 *
 * @generated from message folkmoot.v1.CaseValue
 */
export type CaseValue = Message<"folkmoot.v1.CaseValue"> & {
    /**
     * @generated from field: fixed64 changed = 1;
     */
    changed: bigint;
    /**
     * @generated from field: bool open = 2;
     */
    open: boolean;
    /**
     * of a group: its owner. Of a webhook's post: its creator. Empty: an application
     *
     * @generated from field: bytes author = 3;
     */
    author: Uint8Array;
    /**
     * @generated from field: string author_name = 4;
     */
    authorName: string;
    /**
     * as in CaseNotice
     *
     * @generated from field: string name = 5;
     */
    name: string;
    /**
     * the entries of the record with the evidence, the oldest first
     *
     * @generated from field: repeated uint64 copies = 6;
     */
    copies: bigint[];
    /**
     * when the last one was made
     *
     * @generated from field: uint64 copied_ms = 7;
     */
    copiedMs: bigint;
    /**
     * the seq of the newest edit in them
     *
     * @generated from field: uint64 copied_edit = 8;
     */
    copiedEdit: bigint;
    /**
     * the number of reports for each ReportReason
     *
     * @generated from field: repeated uint32 by_reason = 9;
     */
    byReason: number[];
    /**
     * some of them, preferably those with a text
     *
     * @generated from field: repeated folkmoot.v1.CaseReport reports = 10;
     */
    reports: CaseReport[];
    /**
     * @generated from field: repeated bytes reporters = 11;
     */
    reporters: Uint8Array[];
    /**
     * so many of `reporters` know of a decision
     *
     * @generated from field: uint32 told = 12;
     */
    told: number;
    /**
     * the oldest first
     *
     * @generated from field: repeated folkmoot.v1.CaseVerdict verdicts = 13;
     */
    verdicts: CaseVerdict[];
    /**
     * @generated from field: bool may_answer = 14;
     */
    mayAnswer: boolean;
    /**
     * @generated from field: string answer = 15;
     */
    answer: string;
    /**
     * @generated from field: uint64 answered_ms = 16;
     */
    answeredMs: bigint;
    /**
     * the time of the last copy, answer or verdict; rises with each
     *
     * @generated from field: uint64 news_ms = 17;
     */
    newsMs: bigint;
    /**
     * the lowest seqs of the versions that were copied with their text
     *
     * @generated from field: repeated uint64 texts = 18;
     */
    texts: bigint[];
    /**
     * from apply version 18 on
     *
     * @generated from field: repeated folkmoot.v1.CaseOrigin origins = 19;
     */
    origins: CaseOrigin[];
};
/**
 * Describes the message folkmoot.v1.CaseValue.
 * Use `create(CaseValueSchema)` to create a new message.
 */
export declare const CaseValueSchema: GenMessage<CaseValue>;
/**
 * What a case has imported from the record of another region, so that a repetition can replace it.
 *
 * @generated from message folkmoot.v1.CaseOrigin
 */
export type CaseOrigin = Message<"folkmoot.v1.CaseOrigin"> & {
    /**
     * @generated from field: uint32 region = 1;
     */
    region: number;
    /**
     * the seq of the case's first evidence there
     *
     * @generated from field: uint64 first_copy = 2;
     */
    firstCopy: bigint;
    /**
     * of the case there
     *
     * @generated from field: fixed64 changed = 3;
     */
    changed: bigint;
    /**
     * in this record
     *
     * @generated from field: repeated uint64 copies = 4;
     */
    copies: bigint[];
    /**
     * as in CaseValue
     *
     * @generated from field: repeated uint32 by_reason = 5;
     */
    byReason: number[];
};
/**
 * Describes the message folkmoot.v1.CaseOrigin.
 * Use `create(CaseOriginSchema)` to create a new message.
 */
export declare const CaseOriginSchema: GenMessage<CaseOrigin>;
/**
 * An index row that lists a case among the open or the decided ones.
 *
 * @generated from message folkmoot.v1.CasePlaceValue
 */
export type CasePlaceValue = Message<"folkmoot.v1.CasePlaceValue"> & {
    /**
     * @generated from field: fixed64 changed = 1;
     */
    changed: bigint;
    /**
     * @generated from field: folkmoot.v1.CaseId id = 2;
     */
    id?: CaseId | undefined;
};
/**
 * Describes the message folkmoot.v1.CasePlaceValue.
 * Use `create(CasePlaceValueSchema)` to create a new message.
 */
export declare const CasePlaceValueSchema: GenMessage<CasePlaceValue>;
/**
 * The latest decided cases of one author, the oldest first.
 *
 * @generated from message folkmoot.v1.AuthorCasesValue
 */
export type AuthorCasesValue = Message<"folkmoot.v1.AuthorCasesValue"> & {
    /**
     * @generated from field: fixed64 changed = 1;
     */
    changed: bigint;
    /**
     * @generated from field: repeated folkmoot.v1.CaseId cases = 2;
     */
    cases: CaseId[];
};
/**
 * Describes the message folkmoot.v1.AuthorCasesValue.
 * Use `create(AuthorCasesValueSchema)` to create a new message.
 */
export declare const AuthorCasesValueSchema: GenMessage<AuthorCasesValue>;
/**
 * @generated from message folkmoot.v1.CaseCountValue
 */
export type CaseCountValue = Message<"folkmoot.v1.CaseCountValue"> & {
    /**
     * @generated from field: fixed64 changed = 1;
     */
    changed: bigint;
    /**
     * @generated from field: uint32 open = 2;
     */
    open: number;
};
/**
 * Describes the message folkmoot.v1.CaseCountValue.
 * Use `create(CaseCountValueSchema)` to create a new message.
 */
export declare const CaseCountValueSchema: GenMessage<CaseCountValue>;
/**
 * A file that must not be deleted yet, because moderators have no copy of it.
 *
 * @generated from message folkmoot.v1.AwaitedFileValue
 */
export type AwaitedFileValue = Message<"folkmoot.v1.AwaitedFileValue"> & {
    /**
     * @generated from field: fixed64 changed = 1;
     */
    changed: bigint;
    /**
     * of the file
     *
     * @generated from field: bytes group = 2;
     */
    group: Uint8Array;
    /**
     * in a record: of the cases. In the group: of the entries whose reports wait
     *
     * @generated from field: repeated uint64 seqs = 3;
     */
    seqs: bigint[];
};
/**
 * Describes the message folkmoot.v1.AwaitedFileValue.
 * Use `create(AwaitedFileValueSchema)` to create a new message.
 */
export declare const AwaitedFileValueSchema: GenMessage<AwaitedFileValue>;
/**
 * @generated from enum folkmoot.v1.ReportReason
 */
export declare enum ReportReason {
    /**
     * @generated from enum value: REPORT_REASON_UNSPECIFIED = 0;
     */
    UNSPECIFIED = 0,
    /**
     * @generated from enum value: REPORT_REASON_SPAM = 1;
     */
    SPAM = 1,
    /**
     * @generated from enum value: REPORT_REASON_HARASSMENT = 2;
     */
    HARASSMENT = 2,
    /**
     * @generated from enum value: REPORT_REASON_HATE = 3;
     */
    HATE = 3,
    /**
     * @generated from enum value: REPORT_REASON_VIOLENCE = 4;
     */
    VIOLENCE = 4,
    /**
     * @generated from enum value: REPORT_REASON_SEXUAL = 5;
     */
    SEXUAL = 5,
    /**
     * @generated from enum value: REPORT_REASON_ILLEGAL = 6;
     */
    ILLEGAL = 6,
    /**
     * @generated from enum value: REPORT_REASON_OTHER = 7;
     */
    OTHER = 7,
    /**
     * a word list or the check has reported it; clients cannot send this
     *
     * @generated from enum value: REPORT_REASON_RULE = 8;
     */
    RULE = 8
}
/**
 * Describes the enum folkmoot.v1.ReportReason.
 */
export declare const ReportReasonSchema: GenEnum<ReportReason>;
/**
 * @generated from enum folkmoot.v1.CaseDecision
 */
export declare enum CaseDecision {
    /**
     * @generated from enum value: CASE_DECISION_UNSPECIFIED = 0;
     */
    UNSPECIFIED = 0,
    /**
     * nothing changes. After an answer: the earlier decision stands
     *
     * @generated from enum value: CASE_DECISION_DISMISS = 1;
     */
    DISMISS = 1,
    /**
     * the message, or the picture and status of a person
     *
     * @generated from enum value: CASE_DECISION_REMOVE = 2;
     */
    REMOVE = 2,
    /**
     * also removes the reported message
     *
     * @generated from enum value: CASE_DECISION_MUTE = 3;
     */
    MUTE = 3,
    /**
     * also removes the reported message
     *
     * @generated from enum value: CASE_DECISION_BAN = 4;
     */
    BAN = 4,
    /**
     * also removes the reported message
     *
     * @generated from enum value: CASE_DECISION_DISABLE = 5;
     */
    DISABLE = 5,
    /**
     * also removes the reported message
     *
     * @generated from enum value: CASE_DECISION_REMOVE_ALL = 6;
     */
    REMOVE_ALL = 6,
    /**
     * @generated from enum value: CASE_DECISION_FREEZE = 7;
     */
    FREEZE = 7,
    /**
     * @generated from enum value: CASE_DECISION_DISSOLVE = 8;
     */
    DISSOLVE = 8,
    /**
     * ends the mute, ban, disabling or freeze of this case
     *
     * @generated from enum value: CASE_DECISION_LIFT = 9;
     */
    LIFT = 9,
    /**
     * only for reporters, who do not learn the measure
     *
     * @generated from enum value: CASE_DECISION_ACTED = 10;
     */
    ACTED = 10
}
/**
 * Describes the enum folkmoot.v1.CaseDecision.
 */
export declare const CaseDecisionSchema: GenEnum<CaseDecision>;
