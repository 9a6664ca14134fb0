/** The uploads of a media service, in place of `fetch`. */
import type { TestContext } from "node:test";
import { Code } from "../../src/errors.ts";
import { objectIdText, randomBytes } from "../../src/ids.ts";

export class FakeMedia {
  /** The uploads by their object ids. */
  readonly files = new Map<string, { readonly name: string; content: string }>();
  /** The names of files that the server refuses, and of those whose pieces get no answer. */
  readonly refused = new Set<string>();
  readonly stalled = new Set<string>();
  /** Number of the next requests that take effect, and whose answers are lost. */
  loseAnswers = 0;

  constructor(t: TestContext) {
    t.mock.method(globalThis, "fetch", async (url: string, request: RequestInit) => {
      const answer = await this.#answer(url.split("/").at(-1) ?? "", request);
      if (this.loseAnswers === 0) return answer;
      this.loseAnswers--;
      throw new TypeError("fetch failed");
    });
  }

  async #answer(object: string, { method, headers, body, signal }: RequestInit): Promise<Response> {
    const { "upload-metadata": metadata, "upload-offset": offset } = headers as Record<string, string>;
    if (metadata !== undefined) return this.#create(atob(metadata.split(/[ ,]/)[1] ?? ""));
    const file = this.files.get(object);
    if (file === undefined) return new Response("", { status: 404 });
    if (method === "POST") return Response.json({ object, name: file.name, type: "", size: file.content.length });
    if (method === "DELETE") this.files.delete(object);
    if (method === "PATCH") {
      if (this.stalled.has(file.name)) await new Promise((_, reject) => signal?.addEventListener("abort", reject));
      file.content = file.content.slice(0, Number(offset)) + (await (body as Blob).text());
    }
    return new Response("", { headers: { "upload-offset": `${file.content.length}` } });
  }

  #create(name: string): Response {
    if (this.refused.has(name)) return Response.json({ code: Code.TooLarge, name: "too_large" }, { status: 413 });
    const object = objectIdText(randomBytes(20));
    this.files.set(object, { name, content: "" });
    return new Response("", { headers: { location: `/uploads/${object}` } });
  }
}
