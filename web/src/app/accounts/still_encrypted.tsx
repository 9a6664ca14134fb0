/** Shown in place of the chat while the keys and unsent messages in the user's store cannot be decrypted. */
import { Button } from "../parts/button.tsx";
import { t } from "../preferences.ts";
import { Page } from "./page.tsx";
import { words } from "./texts.ts";

export function StillEncrypted({ onSkip }: { onSkip: () => void }) {
  return (
    <Page title={words().stillEncrypted}>
      <p>{words().stillEncryptedHelp}</p>
      <Button label={t.tryAgain} onClick={() => location.reload()} />
      <Button label={words().skipStore} look="link" onClick={onSkip} />
    </Page>
  );
}
