/** The requests that a visitor's session may send. The client refuses all others itself, without asking a server. */
import { Code, FolkmootError } from "./errors.ts";

const ALLOWED =
  /^(ping|findEdges|findGroup|(de)?activate|history|get(Messages|Group|Settings|Profile|Responses|People|StreamText)|sendSignal)$/;

export function refusalForVisitor(request: string): FolkmootError | undefined {
  if (ALLOWED.test(request)) return undefined;
  return new FolkmootError(Code.Forbidden, "forbidden", "a visitor only watches: connect with a user's token", false);
}
