/** The number with which two people check that they have each other's keys. */
import { useState } from "react";
import { useLoaded } from "../hooks.ts";
import { isolated, useNamesIn } from "../names.ts";
import { Icon } from "../parts/icon.tsx";
import { Dialog } from "../parts/popover.tsx";
import { Problem } from "../parts/work.tsx";
import { reason, t } from "../preferences.ts";
import type { Group } from "../sdk.ts";
import { useEncryption } from "./hooks.ts";
import { words } from "./texts.ts";

export function SafetyDialog({ group, user, onClose }: { group: Group; user: string; onClose: () => void }) {
  const w = words();
  const encryption = useEncryption();
  const name = isolated(useNamesIn(group)(user));
  const [turn, setTurn] = useState(0);
  const [refusal, setRefusal] = useState<unknown>();
  const { value, error } = useLoaded(
    async () => encryption && { safety: await encryption.safetyNumber(user) },
    `${encryption?.state} ${turn}`,
  );
  const safety = value?.safety;
  const problem = refusal ?? error;
  const choice = (text: string, compared: boolean, digits: string) => {
    const set = async (): Promise<void> => {
      setRefusal(undefined);
      await encryption?.setCompared(user, digits, compared).catch(setRefusal);
      setTurn(turn + 1);
    };
    return (
      <button type="button" className={compared ? "button" : "button is-quiet"} onClick={set}>
        {text}
      </button>
    );
  };
  return (
    <Dialog title={w.safetyNumber} onClose={onClose}>
      {safety === undefined ? (
        error === undefined && <p className="quiet">{value === undefined ? t.loading : w.safetyUnknown(name)}</p>
      ) : (
        <>
          {safety.changed && <p className="notice">{w.safetyChanged(name)}</p>}
          <p className="quiet">{w.safetyHelp(name)}</p>
          <p className="key-text is-safety" translate="no">
            {safety.digits.match(/\d{5}/g)?.join(" ")}
          </p>
          {safety.compared && !safety.changed ? (
            <>
              <p className="key-done" role="status">
                <Icon name="check" /> {w.compared}
              </p>
              {choice(w.forgetCompared, false, safety.digits)}
            </>
          ) : (
            choice(w.same, true, safety.digits)
          )}
          {safety.changed && choice(w.accept, false, safety.digits)}
        </>
      )}
      {problem !== undefined && <Problem text={reason(problem)} />}
    </Dialog>
  );
}
