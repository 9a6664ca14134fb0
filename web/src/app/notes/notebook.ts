/** The notebook of a client. */
import { tell } from "../parts/toasts.tsx";
import { t } from "../preferences.ts";
import type { Folkmoot } from "../sdk.ts";
import { Notebook, type Automerge } from "../sdk_extras.ts";
import { words } from "./texts.ts";

const notebooks = new WeakMap<Folkmoot, Notebook>();
let automerge: Promise<Automerge> | undefined;

function loadAutomerge(): Promise<Automerge> {
  automerge ??= import("./automerge.ts").then(({ startAutomerge }) => startAutomerge());
  automerge.catch(() => (automerge = undefined)); // the next attempt may have a connection
  return automerge;
}

export function notebookOf(client: Folkmoot): Notebook {
  const known = notebooks.get(client);
  if (known !== undefined) return known;
  const notebook = new Notebook(client, loadAutomerge);
  notebook.on("returned", () => tell(words().returned, undefined, t.close));
  notebooks.set(client, notebook);
  return notebook;
}
