import type { GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/nearby.proto.
 */
export declare const file_folkmoot_v1_nearby: GenFile;
/**
 * Finds the people nearby who typed the same four digits. The client repeats this every two
 * seconds. A person whose client stops is soon no longer shown to the others.
 *
 * @generated from message folkmoot.v1.Meet
 */
export type Meet = Message<"folkmoot.v1.Meet"> & {
    /**
     * @generated from field: string digits = 1;
     */
    digits: string;
    /**
     * @generated from field: folkmoot.v1.Place place = 2;
     */
    place?: Place | undefined;
};
/**
 * Describes the message folkmoot.v1.Meet.
 * Use `create(MeetSchema)` to create a new message.
 */
export declare const MeetSchema: GenMessage<Meet>;
/**
 * The position of a device. Nodes keep it in memory while the meeting lasts, and send it to
 * no client.
 *
 * @generated from message folkmoot.v1.Place
 */
export type Place = Message<"folkmoot.v1.Place"> & {
    /**
     * degrees
     *
     * @generated from field: double latitude = 1;
     */
    latitude: number;
    /**
     * degrees
     *
     * @generated from field: double longitude = 2;
     */
    longitude: number;
    /**
     * metres
     *
     * @generated from field: double accuracy = 3;
     */
    accuracy: number;
};
/**
 * Describes the message folkmoot.v1.Place.
 * Use `create(PlaceSchema)` to create a new message.
 */
export declare const PlaceSchema: GenMessage<Place>;
/**
 * Enters the group of the people who meet. The first one to enter creates it. A repeated request
 * changes nothing.
 *
 * @generated from message folkmoot.v1.EnterMeeting
 */
export type EnterMeeting = Message<"folkmoot.v1.EnterMeeting"> & {
    /**
     * @generated from field: string digits = 1;
     */
    digits: string;
    /**
     * @generated from field: folkmoot.v1.Place place = 2;
     */
    place?: Place | undefined;
};
/**
 * Describes the message folkmoot.v1.EnterMeeting.
 * Use `create(EnterMeetingSchema)` to create a new message.
 */
export declare const EnterMeetingSchema: GenMessage<EnterMeeting>;
/**
 * Tells the others at once that this person has gone.
 *
 * @generated from message folkmoot.v1.LeaveMeeting
 */
export type LeaveMeeting = Message<"folkmoot.v1.LeaveMeeting"> & {
    /**
     * @generated from field: string digits = 1;
     */
    digits: string;
    /**
     * @generated from field: folkmoot.v1.Place place = 2;
     */
    place?: Place | undefined;
};
/**
 * Describes the message folkmoot.v1.LeaveMeeting.
 * Use `create(LeaveMeetingSchema)` to create a new message.
 */
export declare const LeaveMeetingSchema: GenMessage<LeaveMeeting>;
/**
 * @generated from message folkmoot.v1.Meeting
 */
export type Meeting = Message<"folkmoot.v1.Meeting"> & {
    /**
     * at most 100 others, in the order in which they came
     *
     * @generated from field: repeated folkmoot.v1.Attendee people = 1;
     */
    people: Attendee[];
    /**
     * all people, with the one who asks
     *
     * @generated from field: uint32 count = 2;
     */
    count: number;
};
/**
 * Describes the message folkmoot.v1.Meeting.
 * Use `create(MeetingSchema)` to create a new message.
 */
export declare const MeetingSchema: GenMessage<Meeting>;
/**
 * @generated from message folkmoot.v1.Attendee
 */
export type Attendee = Message<"folkmoot.v1.Attendee"> & {
    /**
     * @generated from field: bytes user = 1;
     */
    user: Uint8Array;
    /**
     * @generated from field: string name = 2;
     */
    name: string;
    /**
     * this person has entered the group
     *
     * @generated from field: bool entered = 3;
     */
    entered: boolean;
};
/**
 * Describes the message folkmoot.v1.Attendee.
 * Use `create(AttendeeSchema)` to create a new message.
 */
export declare const AttendeeSchema: GenMessage<Attendee>;
