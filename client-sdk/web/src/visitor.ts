/** The requests that a visitor's session may send. The client refuses all others itself, without asking a server. */
import { Code, type FolkmootError, refusalError } from "./errors.ts";

const ALLOWED =
  /^(ping|findEdges|findGroup|(de)?activate|history|get(Messages|Group|Settings|Profile|Responses|People|StreamText)|sendSignal)$/;

export function refusalForVisitor(request: string): FolkmootError | undefined {
  if (ALLOWED.test(request)) return undefined;
  return refusalError(Code.Forbidden, "a visitor only watches: connect with a user's token");
}
