/** Shown in place of the chat while the unsent messages in the user's store cannot be decrypted. */
import { useState } from "react";
import { t } from "../preferences.ts";
import { problemOf } from "./form.tsx";
import { Page } from "./page.tsx";
import { words } from "./texts.ts";
import { discardEncrypted } from "./unsent.ts";

export function StillEncrypted({ store }: { store: string }) {
  const [error, setError] = useState<unknown>();
  const reload = (): void => location.reload();
  return (
    <Page title={words().stillEncrypted}>
      <p>{words().stillEncryptedHelp}</p>
      {error !== undefined && (
        <p className="problem" role="alert">
          {problemOf(error)}
        </p>
      )}
      <button type="button" className="button" onClick={reload}>
        {t.tryAgain}
      </button>
      <button type="button" className="link-button" onClick={() => void discardEncrypted(store).then(reload, setError)}>
        {words().discardUnsent}
      </button>
    </Page>
  );
}
