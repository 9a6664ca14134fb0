/** The form that begins the backup, continues it, or changes its place or its access key. */
import { useState } from "react";
import { saveFile } from "../../app/save_file.ts";
import type { BackupPlace, BackupStatus, NewBackup, RegionList } from "../answers.ts";
import { change, useAnswer, useWork } from "../api.ts";
import { type Body, messageOf, statusOf } from "../http.ts";
import { Button, Checkbox, Choice, Field, textOf } from "../parts/controls.tsx";
import { FormButton } from "../parts/dialog.tsx";
import { Failure, Notice } from "../parts/page.tsx";
import { backup as words } from "../texts/backup.ts";
import { t } from "../texts/common.ts";
import { keyFile, newRecoveryKey, type RecoveryKey } from "./recovery_key.ts";

const placeOf = (written: string): string => written.trim().replace(/^(\/.*[^/])\/+$/, "$1");
const needsAccessKey = (url: string): boolean => url.startsWith("s3://") && !/[?&]credentials=role(&|$)/.test(url);
/** The name of the recovery file. The end of the public key tells several attempts apart. */
const fileName = (publicKey: string): string => `folkmoot-recovery-${publicKey.slice(-6)}.txt`;

/** Makes a recovery key. The form gets it only after its download, so no backup begins whose key is lost. */
function NewKey({ url }: { url: string }) {
  const [saved, setSaved] = useState<{ key: RecoveryKey; url: string }>();
  const { isBusy, error, run } = useWork();
  const download = async (): Promise<void> => {
    const made = saved?.key ?? (await newRecoveryKey().catch(() => undefined));
    if (made === undefined) throw new Error(words.cannotMakeKey);
    saveFile(fileName(made.publicKey), new Blob([keyFile(made, url)], { type: "text/plain" }));
    setSaved({ key: made, url });
  };
  const publicKey = saved?.key.publicKey;
  return (
    <>
      <p className="quiet">{words.keyHelp}</p>
      <div className="row">
        <Button isBusy={isBusy} onClick={() => run(download)}>
          {words.download}
        </Button>
      </div>
      <Failure error={error} />
      {saved !== undefined && saved.url !== url && <p className="quiet">{words.otherPlace}</p>}
      {publicKey !== undefined && (
        <Choice
          type="checkbox"
          name="public_key"
          value={publicKey}
          label={words.haveFile(fileName(publicKey))}
          required
        />
      )}
    </>
  );
}

/**
 * The checkbox by which the owner states the backup's jurisdiction, which the node cannot check. With several
 * jurisdictions there is none, because the node refuses every place.
 */
function Residency({ url }: { url: string }) {
  const regions = useAnswer<RegionList>("/regions", false).value?.regions ?? [];
  const [name, ...others] = new Set(regions.flatMap(({ jurisdiction }) => jurisdiction ?? []));
  if (name === undefined || others.length > 0) return null;
  // Another place needs a new tick.
  return (
    <Choice
      key={url}
      type="checkbox"
      name="jurisdiction"
      value={name}
      label={words.liesIn(name)}
      help={words.liesInHelp}
      required
    />
  );
}

function PlaceFields({ current }: { current: string | null }) {
  const [written, setWritten] = useState(current ?? "");
  const [keepsKey, setKeepsKey] = useState(false);
  // If the answer to Save is lost, `current` becomes the new place. The form must then keep the new key for a retry.
  const [atOpening] = useState(current);
  const url = placeOf(written);
  const isCurrent = current !== null && url === placeOf(current);
  const isUnchanged = isCurrent && current === atOpening;
  const needsKey = !isUnchanged && !keepsKey;
  return (
    <>
      <Field
        label={words.place}
        help={words.placeHelp}
        name="url"
        pattern="\s*(/|s3://).+"
        title={words.placeFormat}
        required
        value={written}
        onChange={(event) => setWritten(event.target.value)}
      />
      {needsAccessKey(url) && (
        <>
          <Field label={words.keyId} name="key_id" required />
          <Field
            label={words.secret}
            help={words.secretHelp}
            name="secret"
            type="password"
            autoComplete="new-password"
            required
          />
        </>
      )}
      <Residency url={url} />
      {isUnchanged && <p className="quiet">{words.keyStays}</p>}
      {!isUnchanged && current !== null && (
        <Checkbox label={words.keepKey} help={words.keepKeyHelp} checked={keepsKey} onToggle={setKeepsKey} />
      )}
      {isCurrent && <input type="hidden" name="is_current" />}
      {needsKey && <input type="hidden" name="needs_key" />}
      {needsKey && <NewKey url={url} />}
    </>
  );
}

async function save(form: FormData) {
  const publicKey = textOf(form, "public_key") || undefined;
  if (form.has("needs_key") && publicKey === undefined) throw new Error(words.downloadFirst);
  const request: Body<NewBackup> = {
    url: placeOf(textOf(form, "url")),
    key_id: textOf(form, "key_id"),
    secret: textOf(form, "secret"),
    public_key: publicKey,
    jurisdiction: textOf(form, "jurisdiction") || undefined,
    // Another URL can lead to the existing backup, which the new key would not open. A retry finds its own backup.
    if_known: publicKey === undefined || form.has("is_current") ? undefined : "refuse",
  };
  const place = await change<BackupPlace>("/backup", request).catch((error: unknown) => {
    const status = statusOf(error) ?? 0;
    if (publicKey === undefined || (status > 0 && status < 500)) throw error;
    throw new Error(`${words.mayHaveBegun(fileName(publicKey))} (${messageOf(error)})`);
  });
  const warnings = [place.in_data_folder && words.inDataFolder, place.keeps_versions && words.keepsVersions];
  return (
    <>
      <p>{place.known && publicKey === undefined ? words.continues : words.begun}</p>
      {publicKey !== undefined && <p>{words.keepFile(fileName(publicKey))}</p>}
      {warnings.map((warning) => warning && <Notice key={warning} tone="warning" text={warning} />)}
    </>
  );
}

export function SetUpButton({ backup: { url, on } }: { backup: BackupStatus }) {
  const label = on ? words.change : url === null ? words.setUp : words.turnOn;
  return (
    <FormButton label={label} look={on ? "quiet" : "main"} title={words.placeTitle} action={t.save} submit={save}>
      <PlaceFields current={url} />
    </FormButton>
  );
}
