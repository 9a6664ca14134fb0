/** How the app tells the user about new messages. */

import { useChat } from "../chat.ts";
import { useNames } from "../names.ts";
import { setNotifications } from "../notifications.ts";
import { attempt } from "../parts/attempt.ts";
import { Icon } from "../parts/icon.tsx";
import { Switch } from "../parts/switch.tsx";
import { clock, setPreferences, t, usePreferences } from "../preferences.ts";
import { canNotify } from "../push_subscription.ts";
import type { QuietTime } from "../sdk.ts";
import { useSession } from "../session.ts";
import { hasQuietHours } from "./quiet_time.ts";
import { playSound } from "./sound.ts";
import { words } from "./texts.ts";

const DEFAULT_QUIET_MINUTES = { from: 22 * 60, to: 7 * 60 };
const SNOOZE_MS = 3_600_000;

export function AlertSettings() {
  const session = useSession();
  const { notifications, isPushRefused, sound, banners } = usePreferences();
  const w = words();
  const setSound = (isOn: boolean): void => {
    void setPreferences({ sound: isOn });
    if (isOn) playSound().catch(() => {});
  };
  return (
    <>
      {canNotify && (
        <Switch
          name="notifications"
          label={t.notifications}
          help={notifications && isPushRefused ? t.notificationsOnlyOpen : t.notificationsHelp}
          isOn={notifications}
          onChange={(isOn) => void setNotifications(session, isOn)}
        />
      )}
      <Switch name="sound" label={w.sound} help={w.soundHelp} isOn={sound} onChange={setSound} />
      <Switch
        name="banners"
        label={w.banners}
        help={w.bannersHelp}
        isOn={banners}
        onChange={(isOn) => void setPreferences({ banners: isOn })}
      />
      <QuietSettings />
    </>
  );
}

const asClock = (minute: number): string => new Date(minute * 60_000).toISOString().slice(11, 16);

function QuietSettings() {
  const { client } = useChat();
  const names = useNames();
  const w = words();
  const quiet = names.quietTime ?? { from: 0, to: 0, until: 0, zone: "" };
  const set = (change: Partial<QuietTime>): void =>
    attempt(async () => {
      const quietTime = { ...quiet, ...change, zone: Intl.DateTimeFormat().resolvedOptions().timeZone };
      await client.people.setQuietTime(quietTime);
      names.setOwn({ quietTime });
    });
  const setEnd = (end: "from" | "to", minute: number): void => {
    // While the user types, the field can briefly be empty, or equal the other field.
    if (!Number.isNaN(minute) && minute !== quiet.from && minute !== quiet.to) set({ [end]: minute });
  };
  const isPaused = quiet.until > Date.now();
  return (
    <>
      <Switch
        name="quiet"
        label={w.quiet}
        help={w.quietHelp}
        isOn={hasQuietHours(quiet)}
        onChange={(isOn) => set(isOn ? DEFAULT_QUIET_MINUTES : { from: 0, to: 0 })}
      />
      {hasQuietHours(quiet) && (
        <div className="form">
          <div className="pair">
            {(["from", "to"] as const).map((end) => (
              <label key={end}>
                {w[end]}
                <input
                  className="field"
                  type="time"
                  name={end}
                  defaultValue={asClock(quiet[end])}
                  onChange={({ target }) => setEnd(end, target.valueAsNumber / 60_000)}
                />
              </label>
            ))}
          </div>
        </div>
      )}
      <button
        type="button"
        className="button is-quiet"
        onClick={() => set({ until: isPaused ? 0 : Date.now() + SNOOZE_MS })}
      >
        <Icon name="moon" size={18} />
        {isPaused ? w.resume(clock(quiet.until)) : w.pause}
      </button>
    </>
  );
}
