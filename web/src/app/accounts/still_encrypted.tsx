/** Shown in place of the chat while the keys and unsent messages in the user's store cannot be decrypted. */
import { t } from "../preferences.ts";
import { Page } from "./page.tsx";
import { words } from "./texts.ts";

export function StillEncrypted({ onSkip }: { onSkip: () => void }) {
  return (
    <Page title={words().stillEncrypted}>
      <p>{words().stillEncryptedHelp}</p>
      <button type="button" className="button" onClick={() => location.reload()}>
        {t.tryAgain}
      </button>
      <button type="button" className="link-button" onClick={onSkip}>
        {words().skipStore}
      </button>
    </Page>
  );
}
