/**
 * Tells the user who is still signed in after a provider's response that this tab did not request, as after the Back
 * button. Such a response signs nobody in.
 */
import { useEffect } from "react";
import { useChat } from "../chat.ts";
import { useMe, useName } from "../names.ts";
import { tell } from "../parts/popover.tsx";
import { t } from "../preferences.ts";

/** Maximum time to wait for the user's name, because a user may have none. */
const NAME_WAIT_MS = 3_000;

/** Says whose account is open, as soon as the name is known. */
export function StillSignedIn({ onTold }: { onTold: () => void }): null {
  const [{ subject }, shown] = [useChat(), useName(useMe())];
  const name = subject || shown;
  useEffect(() => {
    const say = (): void => {
      tell(t.stillSignedIn(name ?? t.unknownPerson), undefined, t.close);
      onTold();
    };
    const timer = setTimeout(say, name === undefined ? NAME_WAIT_MS : 0);
    return () => clearTimeout(timer);
  }, [name, onTold]);
  return null;
}
