"""A person in a call, with aiortc: sends a tone of the pitch in its argument, and listens for beeps.

It prints its offer, reads the answer, and prints the loudness of each beep. Each is one line of JSON.
"""

import asyncio
import json
import math
import sys
from array import array
from fractions import Fraction

from aiortc import AudioStreamTrack, RTCConfiguration, RTCPeerConnection, RTCSessionDescription
from av import AudioFrame

RATE = 48_000
SAMPLES = 960
# Of 32,767.
LOUD = 2_000
QUIET = 200


class Tone(AudioStreamTrack):
    def __init__(self, hertz):
        super().__init__()
        self.hertz = hertz
        self.sent = 0

    async def recv(self):
        await super().recv()  # It waits for the next 20 ms.
        times = range(self.sent, self.sent + SAMPLES)
        samples = array("h", (int(10_000 * math.sin(math.tau * self.hertz * time / RATE)) for time in times))
        frame = AudioFrame(format="s16", layout="mono", samples=SAMPLES)
        frame.planes[0].update(samples.tobytes())
        frame.pts, frame.sample_rate, frame.time_base = self.sent, RATE, Fraction(1, RATE)
        self.sent += SAMPLES
        return frame


async def main():
    peer = RTCPeerConnection(RTCConfiguration(iceServers=[]))
    peer.addTrack(Tone(int(sys.argv[1])))
    await peer.setLocalDescription(await peer.createOffer())
    print(json.dumps(peer.localDescription.sdp), flush=True)
    answer = json.loads(await asyncio.to_thread(sys.stdin.readline))
    await peer.setRemoteDescription(RTCSessionDescription(answer, "answer"))

    # A beep ends with silence, so an echo of the tone would not count.
    loudest = 0
    while True:
        frame = await peer.getReceivers()[0].track.recv()
        samples = array("h", bytes(frame.planes[0]))[: frame.samples * len(frame.layout.channels)]
        peak = max(map(abs, samples))
        loudest = max(loudest, peak)
        if peak < QUIET and loudest > LOUD:
            print(loudest, flush=True)
            loudest = 0


asyncio.run(main())
