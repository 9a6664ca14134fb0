/** The notebook of a client. */
import type { Folkmoot } from "../sdk.ts";
import { Notebook, type Automerge } from "../sdk_extras.ts";

const notebooks = new WeakMap<Folkmoot, Notebook>();
let automerge: Promise<Automerge> | undefined;

function loadAutomerge(): Promise<Automerge> {
  automerge ??= import("./automerge.ts").then(({ startAutomerge }) => startAutomerge());
  automerge.catch(() => (automerge = undefined)); // the next attempt may have a connection
  return automerge;
}

export function notebookOf(client: Folkmoot): Notebook {
  const notebook = notebooks.get(client) ?? new Notebook(client, loadAutomerge);
  notebooks.set(client, notebook);
  return notebook;
}
