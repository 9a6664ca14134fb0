// A reporter for Node's test runner: one line of JSON for each test that failed.
export default async function* failures(events) {
  for await (const { type, data } of events) {
    if (type !== "test:fail") continue;
    const cause = data.details.error.cause ?? data.details.error;
    yield `${JSON.stringify({ name: data.name, error: String(cause.stack ?? cause) })}\n`;
  }
}
