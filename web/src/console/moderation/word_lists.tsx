/** The lists of words, their form, and the field that tries a text against them. */
import { useEffect, useState } from "react";
import type { ModerationRules, SampleText, WordList, WordTest } from "../answers.ts";
import { type Answer, ask, change, path } from "../api.ts";
import { bytes, number } from "../format.ts";
import { messageOf, statusOf } from "../http.ts";
import { Field, Lines, Select, textOf } from "../parts/controls.tsx";
import { FormButton } from "../parts/dialog.tsx";
import { Card, Failure, Notice } from "../parts/page.tsx";
import { Picker } from "../parts/picker.tsx";
import { Table } from "../parts/table.tsx";
import { keys } from "../texts/access.ts";
import { t } from "../texts/common.ts";
import { filters as words } from "../texts/filters.ts";
import { WordImport } from "./word_import.tsx";

const NEW_LIST: WordList = {
  name: "",
  action: "refuse",
  words: [],
  parts: [],
  exceptions: [],
  groups: [],
  message: "",
};
const TONES = { refuse: "critical", report: "warning", count: "plain", allow: "good" } as const;
const TYPING_PAUSE_MS = 250;

/**
 * Splits text into distinct entries at line breaks and at tabs, which separate cells pasted from a spreadsheet. Commas
 * do not split, because a phrase may contain them.
 */
const linesOf = (written: string): string[] => [
  ...new Set(
    written
      .split(/[\n\t]/)
      .map((line) => line.trim())
      .filter(Boolean),
  ),
];
const contentOf = (list: WordList): string => JSON.stringify(list, Object.keys(NEW_LIST));

async function save(form: FormData): Promise<string> {
  if (form.has("unread_file")) throw new Error(words.fileUnread);
  const [name, before] = [textOf(form, "name"), textOf(form, "before")];
  const lines = (field: string) => linesOf(textOf(form, field));
  await change("/word-lists", {
    name,
    action: textOf(form, "action"),
    words: lines("words"),
    parts: lines("parts"),
    exceptions: lines("exceptions"),
    groups: form.getAll("groups").map(String),
    message: textOf(form, "message"),
    // The node refuses to replace what somebody else has saved since the form opened.
    before: JSON.parse(before) as WordList,
  }).catch((error: unknown) => {
    if (statusOf(error) !== 409) throw error;
    throw new Error(before === contentOf(NEW_LIST) ? words.nameTaken : words.changedMeanwhile);
  });
  return words.saved;
}

function ListFields({ stored }: { stored: WordList }) {
  const [list] = useState(stored);
  const [written, setWritten] = useState(list.words.join("\n"));
  const hasDetails = [list.parts, list.exceptions, list.groups, list.message].some(({ length }) => length > 0);
  return (
    <>
      <input type="hidden" name="before" value={contentOf(list)} />
      <Field
        label={t.name}
        help={words.nameHelp}
        name="name"
        defaultValue={list.name}
        readOnly={list !== NEW_LIST}
        pattern="[a-z0-9_\-]+"
        maxLength={32}
        required
      />
      <Select label={words.action} name="action" options={Object.entries(words.actions)} defaultValue={list.action} />
      <Lines
        label={words.words}
        help={words.wordsHelp}
        name="words"
        rows={5}
        value={written}
        onChange={(event) => setWritten(event.target.value)}
      />
      <WordImport onWords={(found) => setWritten((before) => linesOf([before, ...found].join("\n")).join("\n"))} />
      <details open={hasDetails}>
        <summary>{words.details}</summary>
        <div className="stack">
          <Lines label={words.parts} help={words.partsHelp} name="parts" defaultValue={list.parts.join("\n")} />
          <Lines
            label={words.exceptions}
            help={words.exceptionsHelp}
            name="exceptions"
            defaultValue={list.exceptions.join("\n")}
          />
          <Picker
            of="group"
            label={keys.groups}
            help={keys.groupsHelp}
            name="groups"
            defaultIds={list.groups}
            multiple
          />
          <Field label={words.message} name="message" maxLength={300} defaultValue={list.message} />
        </div>
      </details>
    </>
  );
}

function buttons(list: WordList) {
  const remove = () => change(path`/word-lists/${list.name}/remove`).then(() => words.removed);
  return (
    <>
      <FormButton label={words.edit} title={words.editList} action={t.save} submit={save}>
        <ListFields stored={list} />
      </FormButton>
      <FormButton
        label={t.remove}
        look="risky"
        title={words.removeTitle(list.name)}
        help={words.removeHelp}
        submit={remove}
      />
    </>
  );
}

function Verdict({ text }: { text: string }) {
  const [{ value, error }, setAnswer] = useState<Answer<WordTest>>({});
  useEffect(() => {
    const test = () =>
      ask<WordTest>("/word-lists/test", { text } satisfies SampleText).then(
        (value) => setAnswer({ value }),
        (refusal) => setAnswer({ error: messageOf(refusal) }),
      );
    const timer = setTimeout(test, TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [text]);
  if (value === undefined) return <Failure error={error} />;
  return (
    <Notice tone={TONES[value.action]} title={words.verdicts[value.action]}>
      <p>{value.matches.map(({ list, word }) => `${list}: ${word}`).join("\n")}</p>
    </Notice>
  );
}

export function WordLists({ filters }: { filters: ModerationRules }) {
  const { lists } = filters;
  const [tried, setTried] = useState("");
  const add = (
    <FormButton label={words.addList} action={t.save} submit={save}>
      <ListFields stored={NEW_LIST} />
    </FormButton>
  );
  return (
    <>
      <Card
        title={words.lists}
        help={lists.length > 0 && words.room(bytes(filters.bytes), bytes(filters.bytes_max))}
        actions={add}
      >
        <Table
          rows={lists}
          keyOf={(list) => list.name}
          empty={words.noLists}
          columns={[
            {
              title: t.name,
              cell: (list) => (
                <>
                  {list.name}
                  {list.groups.length > 0 && <small>{keys.inGroups(list.groups.length)}</small>}
                </>
              ),
            },
            { title: words.action, cell: (list) => words.actions[list.action] },
            { title: words.words, kind: "number", cell: (list) => number(list.words.length + list.parts.length) },
            { title: words.matches, kind: "number", cell: (list) => number(list.matches) },
            { title: t.actions, kind: "buttons", cell: buttons },
          ]}
        />
      </Card>
      {lists.length > 0 && (
        <div className="card">
          <Lines
            label={words.test}
            help={words.testHelp}
            name="test"
            maxLength={4_000}
            value={tried}
            onChange={(event) => setTried(event.target.value)}
          />
          <div role="status">
            {tried.trim() !== "" && <Verdict key={tried + lists.map(contentOf).join()} text={tried} />}
          </div>
        </div>
      )}
    </>
  );
}
