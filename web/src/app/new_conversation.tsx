/** Begins a conversation: with one person, in a new group, or in an existing one. */
import { Suspense, useState, type FormEvent, type ReactNode } from "react";
import { useChat } from "./chat.ts";
import { openDirect } from "./friends/contacts.ts";
import { useMe, useName } from "./names.ts";
import { NotesToSelf } from "./own/to_self.tsx";
import { lazyPart } from "./parts/lazy.ts";
import { Dialog } from "./parts/popover.tsx";
import { reason, t } from "./preferences.ts";
import { go, isGroupId } from "./route.ts";

const Nearby = lazyPart(() => import("./nearby/nearby.tsx"), "Nearby");

const LARGE = 100_000;
const USUAL = 500;

export function NewConversation({ onClose }: { onClose: () => void }) {
  const [kind, setKind] = useState<"direct" | "group" | "join" | "nearby">("direct");
  const kinds = { direct: t.newDirect, group: t.newGroup, join: t.joinGroup, nearby: t.nearby };
  const done = (group: string): void => {
    onClose();
    go({ group });
  };
  return (
    <Dialog title={t.newConversation} onClose={onClose}>
      <div className="choices" role="tablist">
        {(["direct", "group", "join", "nearby"] as const).map((one) => (
          <button key={one} role="tab" aria-selected={one === kind} onClick={() => setKind(one)}>{kinds[one]}</button>
        ))}
      </div>
      {kind === "direct" ? <Direct onDone={done} /> : kind === "group" ? <NewGroup onDone={done} /> : kind === "join" ? <JoinGroup onDone={done} onClose={onClose} />
        : <Suspense><Nearby onDone={done} /></Suspense>}
      {kind === "direct" && <NotesToSelf onDone={done} />}
    </Dialog>
  );
}

/** A form that shows why its work failed. */
function Form({ action, isReady, work, children }: { action: string; isReady: boolean; work: () => Promise<void>; children: ReactNode }) {
  const [isBusy, setBusy] = useState(false);
  const [problem, setProblem] = useState("");
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    setBusy(true);
    setProblem("");
    try {
      await work();
    } catch (error) {
      setProblem(reason(error));
      setBusy(false);
    }
  };
  return (
    <form className="form" onSubmit={(event) => void submit(event)}>
      {children}
      {problem !== "" && <p className="problem" role="alert">{problem}</p>}
      <button className="button" disabled={!isReady || isBusy}>{action}</button>
    </form>
  );
}

function Direct({ onDone }: { onDone: (group: string) => void }) {
  const { client, subject } = useChat();
  const [name, setName] = useState("");
  const wanted = name.trim();
  const open = async (): Promise<void> => {
    if (wanted === subject) throw new Error(t.notYourself);
    const found = await client.people.find(wanted);
    if (found === undefined) throw new Error(t.nobodyFound(wanted));
    onDone(await openDirect(client, found.user));
  };
  return (
    <Form action={t.openChat} isReady={wanted !== ""} work={open}>
      <label>{t.theirName}<input className="field" autoFocus value={name} autoCapitalize="none" onChange={(event) => setName(event.target.value)} /></label>
      <p className="quiet">{t.newDirectHelp}</p>
    </Form>
  );
}

function useNick(): string {
  const { subject } = useChat();
  return useName(useMe()) ?? subject;
}

function NewGroup({ onDone }: { onDone: (group: string) => void }) {
  const { client } = useChat();
  const nick = useNick();
  const [name, setName] = useState("");
  const [isOpen, setOpen] = useState(false);
  const [isLarge, setLarge] = useState(false);
  const create = async (): Promise<void> => {
    onDone((await client.createGroup({ name: name.trim(), nick, open: isOpen, memberCap: isLarge ? LARGE : USUAL })).id);
  };
  return (
    <Form action={t.create} isReady={name.trim() !== ""} work={create}>
      <label>{t.groupName}<input className="field" autoFocus value={name} maxLength={64} onChange={(event) => setName(event.target.value)} /></label>
      <label className="check"><input type="checkbox" checked={isOpen} onChange={(event) => setOpen(event.target.checked)} />{t.openGroup}</label>
      <label className="check"><input type="checkbox" checked={isLarge} onChange={(event) => setLarge(event.target.checked)} />{t.largeGroup}</label>
    </Form>
  );
}

function JoinGroup({ onDone, onClose }: { onDone: (group: string) => void; onClose: () => void }) {
  const { client } = useChat();
  const nick = useNick();
  const [text, setText] = useState("");
  const id = text.trim().replace(/^.*#\//, "").replace(/\/.*$/, "");
  const join = async (): Promise<void> => {
    if (id.includes(".")) {
      onClose();
      return go({ link: id });
    }
    if (!isGroupId(id)) throw new Error(t.wrongGroupId);
    onDone((await client.joinGroup(id, nick)).id);
  };
  return (
    <Form action={t.join} isReady={id !== ""} work={join}>
      <label>{t.groupId}<input className="field" autoFocus value={text} autoCapitalize="none" spellCheck={false} onChange={(event) => setText(event.target.value)} /></label>
    </Form>
  );
}
