/** Imports words from a file saved by a spreadsheet. The node parses the file, as it does for the command line. */
import { useState } from "react";
import type { WordFile, WordsOfFile } from "../answers.ts";
import { ask, useWork } from "../api.ts";
import { bytes } from "../format.ts";
import { type Body, Refusal } from "../http.ts";
import { Button, Field } from "../parts/controls.tsx";
import { Failure } from "../parts/page.tsx";
import { filters as words } from "../texts/filters.ts";

const FILE_BYTES_MOST = 1 << 20;
/**
 * The hints that the user may have to give. If the node cannot tell one from the file, its error begins with that name.
 */
const QUESTIONS = ["column", "encoding"] as const;
type Hints = Partial<Record<(typeof QUESTIONS)[number], string>>;

async function wordsIn(file: File, { column, encoding }: Hints): Promise<WordsOfFile> {
  if (file.size > FILE_BYTES_MOST) throw new Error(words.fileTooLarge(bytes(FILE_BYTES_MOST)));
  const content = Array.from(new Uint8Array(await file.arrayBuffer()), (byte) => String.fromCharCode(byte)).join("");
  return ask("/word-lists/read", {
    file: btoa(content),
    column: column?.trim() || undefined,
    encoding: encoding?.trim() || undefined,
  } satisfies Body<WordFile>);
}

export function WordImport({ onWords }: { onWords: (words: string[]) => void }) {
  const { isBusy, error, run } = useWork();
  const [unclear, setUnclear] = useState<{ file: File; hints: Hints }>();
  const [found, setFound] = useState<WordsOfFile>();
  const read = (file: File, hints: Hints) =>
    run(async () => {
      setFound(undefined);
      try {
        const answer = await wordsIn(file, hints);
        onWords(answer.words);
        setFound(answer);
        setUnclear(undefined);
      } catch (refusal) {
        const question = QUESTIONS.find(
          (name) => refusal instanceof Refusal && refusal.original.startsWith(`${name}:`),
        );
        setUnclear({ file, hints: question === undefined ? hints : { [question]: "", ...hints } });
        throw refusal;
      }
    });
  const choose = (input: HTMLInputElement): void => {
    if (input.files?.[0]) read(input.files[0], {});
    // Reset the input, so that the user can choose the same file again after fixing it.
    input.value = "";
  };
  return (
    <>
      <Field
        label={words.import}
        help={words.importHelp}
        type="file"
        disabled={isBusy}
        onChange={(event) => choose(event.target)}
      />
      {(isBusy || unclear !== undefined) && <input type="hidden" name="unread_file" />}
      <Failure error={error} />
      {unclear !== undefined && (
        <div className="filters">
          {QUESTIONS.filter((name) => name in unclear.hints).map((name) => (
            <Field
              key={name}
              label={words.questions[name]}
              name={name}
              value={unclear.hints[name]}
              onChange={(event) => setUnclear({ ...unclear, hints: { ...unclear.hints, [name]: event.target.value } })}
              onKeyDown={(event) => {
                if (event.key !== "Enter" || event.nativeEvent.isComposing) return;
                event.preventDefault();
                read(unclear.file, unclear.hints);
              }}
            />
          ))}
          <Button isBusy={isBusy} onClick={() => read(unclear.file, unclear.hints)}>
            {words.readAgain}
          </Button>
          <Button onClick={() => run(async () => setUnclear(undefined))}>{words.withoutFile}</Button>
        </div>
      )}
      {found !== undefined && (
        <p className="said" role="status">
          {words.imported(found.words.length)} {found.skipped.length > 0 && words.skipped(found.skipped.join(" · "))}
        </p>
      )}
    </>
  );
}
