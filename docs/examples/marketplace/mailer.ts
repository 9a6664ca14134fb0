// Receives the events of a hook, and queues an e-mail for each conversation that stays unread.
import { createHmac, timingSafeEqual } from "node:crypto";
import { createServer, type IncomingHttpHeaders, type IncomingMessage } from "node:http";
import { DatabaseSync } from "node:sqlite";
import { buffer } from "node:stream/consumers";

const BODY_MAX = 1_000_000;
const AGE_MAX_SECONDS = 300;

/** Checks the signature as Standard Webhooks specifies it: over the body's bytes, before any parsing. */
function isSigned(secret: string, headers: IncomingHttpHeaders, body: Buffer): boolean {
  const { "webhook-id": id, "webhook-timestamp": time, "webhook-signature": signatures = "" } = headers;
  const isRecent = Math.abs(Date.now() / 1000 - Number(time)) <= AGE_MAX_SECONDS;
  const hmac = createHmac("sha256", Buffer.from(secret.replace("whsec_", ""), "base64"));
  const expected = Buffer.from(`v1,${hmac.update(`${id}.${time}.`).update(body).digest("base64")}`);
  const matches = (given: Buffer) => given.length === expected.length && timingSafeEqual(given, expected);
  const given = String(signatures).split(" ");
  return isRecent && given.some((signature) => matches(Buffer.from(signature)));
}

export class Mailer {
  readonly #secret: string;
  readonly #database: DatabaseSync;

  /** `secret` is what `folkmoot hook add` has printed, and `file` is the SQLite database. */
  constructor(secret: string, file: string) {
    if (!secret.startsWith("whsec_")) throw new Error("the mailer needs the secret of its hook");
    this.#secret = secret;
    this.#database = new DatabaseSync(file);
    this.#database.exec(
      "CREATE TABLE IF NOT EXISTS mails (event TEXT PRIMARY KEY, user TEXT, subject TEXT, text TEXT)",
    );
  }

  /** Handles a request of the hook, and returns the status for the answer. */
  async receive(request: IncomingMessage): Promise<number> {
    if (!(Number(request.headers["content-length"]) <= BODY_MAX)) return 413;
    const body = await buffer(request);
    if (!isSigned(this.#secret, request.headers, body)) return 401;
    const { id, type, data } = JSON.parse(body.toString());
    // Accept what you do not need, too: the node repeats every event that gets an error.
    if (type !== "folkmoot.unread" || !data.sub) return 204;
    // A repeated event has the same id, so the primary key prevents a second e-mail, also after a restart.
    const insert = this.#database.prepare("INSERT OR IGNORE INTO mails VALUES (?, ?, ?, ?)");
    insert.run(id, data.sub, `${data.unread} unread about ${data.group_name}`, data.message.text ?? "");
    return 204;
  }

  /** The queue for your mail service. The texts come from users, so escape them in HTML. */
  mails(): object[] {
    const rows = this.#database.prepare("SELECT user, subject, text FROM mails ORDER BY rowid").all();
    return rows.map((row) => ({ ...row }));
  }
}

if (import.meta.main) {
  const { CHAT_HOOK_SECRET = "", PORT = "8000" } = process.env;
  const mailer = new Mailer(CHAT_HOOK_SECRET, "mails.db");
  createServer(async (request, response) => {
    try {
      response.writeHead(await mailer.receive(request)).end();
      console.table(mailer.mails());
    } catch (error) {
      console.error(error);
      response.writeHead(500).end();
    }
  }).listen(Number(PORT), "127.0.0.1");
}
