// Runs in a page: many people of the SDK, each with a session and a WebRTC connection, who send nothing.
import { Call } from "../../../client-sdk/web/src/calls/call.ts";
import { readCall } from "../../../client-sdk/web/src/calls/read.ts";
import { Folkmoot } from "../../../client-sdk/web/src/client.ts";

const people = [];

window.crowd = {
  /** With a `height`, the person watches the first camera. */
  async join(token, group, height) {
    const client = Folkmoot.connect({ urls: [`wss://${location.host}/v1/ws`], token, carriers: ["websocket"] });
    await client.ready;
    const person = {};
    class Peer extends RTCPeerConnection {
      constructor(configuration) {
        super(configuration);
        person.peer = this;
      }
    }
    const running = await readCall(client, group);
    person.call = Call.join(client, running, { RTCPeerConnection: Peer, pictures: height ? 1 : 0 });
    if (height) person.call.want([{ seat: running.people.find(({ camera }) => camera).seat, screen: false, height }]);
    people.push(person);
  },

  states: () => people.map(({ call }) => call.end ?? call.state),

  /** For each person, the sum of a counter over the tracks of this kind that arrive. */
  counters: (kind, counter) =>
    Promise.all(
      people.map(async ({ peer }) => {
        const tracks = [...(await peer.getStats()).values()].filter(
          (one) => one.type === "inbound-rtp" && one.kind === kind,
        );
        return tracks.reduce((sum, one) => sum + (one[counter] ?? 0), 0);
      }),
    ),

  leave() {
    for (const { call } of people) call.leave();
  },
};
