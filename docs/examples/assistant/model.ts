// Asks any server that has the chat-completions API.
const { MODEL_URL, MODEL, MODEL_KEY } = process.env;
if (!MODEL_URL || !MODEL) throw new Error("set MODEL_URL and MODEL: see README.md");
const url = `${MODEL_URL.replace(/\/$/, "")}/chat/completions`;
const headers = { "content-type": "application/json", ...(MODEL_KEY && { authorization: `Bearer ${MODEL_KEY}` }) };

/** Gives the pieces of the answer. Throws if it is incomplete. */
export async function* complete(messages: { role: string; content: string }[], signal: AbortSignal) {
  const body = JSON.stringify({ model: MODEL, messages, stream: true });
  const response = await fetch(url, { method: "POST", headers, body, signal });
  if (!response.ok || !response.body) throw new Error(`the model's server answered ${response.status}`);
  let rest = "";
  for await (const chunk of response.body.pipeThrough(new TextDecoderStream())) {
    const lines = (rest + chunk).split("\n");
    rest = lines.pop() ?? ""; // a chunk can end within a line
    for (const line of lines.filter((line) => line.startsWith("data:"))) {
      const data = line.slice("data:".length).trim();
      if (data === "[DONE]") return;
      const { choices, error } = JSON.parse(data);
      if (error) throw new Error(`the model failed: ${error.message}`);
      if (choices?.[0]?.delta?.content) yield String(choices[0].delta.content);
      if (choices?.[0]?.finish_reason) return;
    }
  }
  throw new Error("the model's answer broke off");
}
