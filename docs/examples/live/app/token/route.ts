import { STREAM, signToken } from "../chat";

export function POST(request: Request) {
  // This believes the address. In your application, take the user from its own session.
  const user = new URL(request.url).searchParams.get("user");
  const visitor = { folkmoot_watch: [`key:${STREAM.key}`] };
  return new Response(signToken(user ? { sub: `live:${user}`, name: user } : visitor));
}
