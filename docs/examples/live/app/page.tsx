import { groupOfStream, STREAM, urls } from "./chat";
import { Room } from "./room";

export default async function Page({ searchParams }: { searchParams: Promise<{ user?: string }> }) {
  const { user = "" } = await searchParams;
  return (
    <main>
      <h1>{STREAM.title}</h1>
      <video src={process.env.STREAM_URL} controls autoPlay muted playsInline />
      <Room urls={urls} user={user} group={await groupOfStream()} />
    </main>
  );
}
