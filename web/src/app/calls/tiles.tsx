/** The people of a call and their pictures: in a grid, or around the one who speaks. */
import { type CSSProperties, type ReactNode, useEffect, useRef, useState } from "react";
import type { Call } from "../../../../client-sdk/web/src/calls/call.ts";
import { useConversation } from "../chat.ts";
import { useMe, useNamesIn } from "../names.ts";
import { Avatar } from "../parts/avatar.tsx";
import { CallIcon } from "./icon.tsx";
import { columnsFor, type Tile, tilesOf } from "./layout.ts";
import type { OwnCall } from "./own_call.ts";
import { facesUser, Video } from "./own_devices.tsx";
import { words } from "./texts.ts";

/** Maximum number of other participants' tiles beside the large one. */
const STRIP_MOST = 3;
/** Number of most recent speakers who keep their tiles. */
const RECENT_SPEAKERS_MOST = 4;
/** People who are being rung get tiles only until the other participants' tiles and theirs reach this number. */
const RINGING_TILES_MOST = 8;

interface ParticipantTileProps {
  user: string;
  name: string;
  label: string;
  track: MediaStreamTrack | undefined;
  className: string;
  isMirrored?: boolean;
  isMuted?: boolean;
  hasHand?: boolean;
  note?: ReactNode;
}

function ParticipantTile({
  user,
  name,
  label,
  track,
  className,
  isMirrored = false,
  isMuted,
  hasHand,
  note,
}: ParticipantTileProps) {
  const w = words();
  return (
    <li className={`call-tile ${className}`}>
      <Avatar id={user} name={name} size={72} />
      {track !== undefined && <Video key={track.id} track={track} isMirrored={isMirrored} />}
      <span className="call-name">
        {isMuted && (
          <span role="img" aria-label={w.isMuted}>
            <CallIcon name="microphoneOff" size={15} />
          </span>
        )}
        <bdi>{label}</bdi>
        {note && <span>· {note}</span>}
      </span>
      {hasHand && (
        <span className="call-hand" role="img" aria-label={w.hasHand}>
          <CallIcon name="hand" />
        </span>
      )}
    </li>
  );
}

/** The seats of others that have spoken, the latest first. */
function useRecentSpeakers(call: Call | undefined): readonly bigint[] {
  const [spoken, setSpoken] = useState<readonly bigint[]>([]);
  const loudest = call?.speaking.find((seat) => seat !== call.seat);
  if (loudest !== undefined && loudest !== spoken[0]) {
    setSpoken([loudest, ...spoken.filter((seat) => seat !== loudest)].slice(0, RECENT_SPEAKERS_MOST));
  }
  return spoken;
}

/**
 * Asks the node for the video of `tiles`, each at the size of its element. These elements are the first children of
 * `list`.
 */
function askForPictures(call: Call, list: HTMLElement, tiles: readonly Tile[], speaker: bigint | undefined): void {
  const wanted = tiles.flatMap(({ person, screen }, at) => {
    const height = (list.children[at]?.clientHeight ?? 0) * devicePixelRatio;
    return (screen || person.camera) && !document.hidden ? [{ seat: person.seat, screen, height }] : [];
  });
  const weight = ({ seat, screen }: (typeof wanted)[number]): number => (screen ? 2 : seat === speaker ? 1 : 0);
  call.want(wanted.sort((a, b) => weight(b) - weight(a)));
}

export function Tiles({ own, showsSpeaker }: { own: OwnCall; showsSpeaker: boolean }) {
  const { call, devices, group, isDirect } = own;
  const w = words();
  const me = useMe() ?? "";
  const nameOf = useNamesIn(group);
  const peer = useConversation(group.id)?.peer;
  const list = useRef<HTMLUListElement>(null);
  const [room, setRoom] = useState({ width: 0, height: 0 });
  const spoken = useRecentSpeakers(call);
  const others = call?.people.filter(({ seat }) => seat !== call.seat) ?? [];
  const all = tilesOf(others, spoken, showsSpeaker ? 1 + STRIP_MOST : own.pictures - 1);
  const main = all.find(({ screen }) => screen) ?? all.find(({ person }) => person.seat === spoken[0]) ?? all[0];
  const tiles = showsSpeaker && main !== undefined ? [main, ...all.filter((tile) => tile !== main)] : all;
  // The peer of a direct call has a tile even before they join.
  const expected = peer === undefined ? own.rung : [peer];
  const most = isDirect ? 1 : showsSpeaker ? 1 + STRIP_MOST : RINGING_TILES_MOST;
  const awaited = expected.slice(0, Math.max(0, most - tiles.length));
  const count = tiles.length + awaited.length + 1;
  const hidden = (call?.seats ?? 0) - 1 - tiles.filter(({ screen }) => !screen).length;

  useEffect(() => {
    const element = list.current;
    if (element === null) return;
    const measure = (): void => setRoom({ width: element.clientWidth, height: element.clientHeight });
    const watch = new ResizeObserver(measure);
    watch.observe(element);
    document.addEventListener("visibilitychange", measure);
    return () => {
      watch.disconnect();
      document.removeEventListener("visibilitychange", measure);
    };
  }, []);
  useEffect(() => {
    if (call !== undefined && list.current !== null) askForPictures(call, list.current, tiles, spoken[0]);
  });

  const layout = isDirect && count === 2 ? "is-pair" : showsSpeaker && count > 1 ? "is-speaker" : "is-grid";
  const columns = columnsFor(count, room.width, room.height);
  const style = { "--columns": columns, "--rows": Math.ceil(count / columns), "--others": count - 1 } as CSSProperties;
  const speaks = (seat: bigint | undefined): string => (call?.speaking.includes(seat ?? 0n) ? "is-speaking" : "");
  const { camera, microphone } = devices.tracks;
  return (
    <div className="call-room">
      <ul ref={list} className={`call-tiles ${layout}`} style={style}>
        {tiles.map(({ person, screen }) => {
          const name = nameOf(person.user, person.name);
          return (
            <ParticipantTile
              key={`${person.seat} ${screen}`}
              user={person.user}
              name={name}
              label={screen ? w.screenOf(name) : name}
              track={screen || person.camera ? call?.picture(person.seat, screen) : undefined}
              className={screen ? "is-screen" : speaks(person.seat)}
              isMuted={!screen && !person.microphone}
              hasHand={!screen && person.hand}
              note={person.reconnecting && w.connecting}
            />
          );
        })}
        {awaited.map((user) => (
          <ParticipantTile
            key={user}
            user={user}
            name={nameOf(user)}
            label={nameOf(user)}
            track={undefined}
            className="is-awaited"
          />
        ))}
        <ParticipantTile
          user={me}
          name={nameOf(me)}
          label={w.you(nameOf(me))}
          track={camera}
          className={`is-own ${speaks(call?.seat)}`}
          isMirrored={camera !== undefined && facesUser(camera)}
          isMuted={devices.isMuted || microphone === undefined}
          hasHand={call?.hand === true}
        />
      </ul>
      {hidden > 0 && <span className="call-more">{w.more(hidden)}</span>}
    </div>
  );
}
