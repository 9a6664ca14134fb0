// How the timeline shows long and moving pictures. It needs no browser.
import assert from "node:assert/strict";
import test from "node:test";
import { appModule } from "./bundle.mjs";

test("a long picture shows its beginning, unless that would load too much", async () => {
  const { showsBeginning, sizeInTimeline } = await appModule("media/pictures.ts");
  const picture = (width, height, more) => ({
    type: "image/png",
    size: 900_000,
    thumbnail: "a",
    width,
    height,
    ...more,
  });
  assert.deepEqual(sizeInTimeline(picture(1179, 20_000)), { width: 240, height: 320 });
  assert.deepEqual([picture(1179, 20_000), picture(3800, 150)].map(showsBeginning), [true, true]);
  const others = [
    { size: 9_000_000 },
    { type: "video/mp4" },
    { thumbnail: undefined },
    { height: 2556 },
    { height: 60_000 },
  ];
  for (const more of others) assert.equal(showsBeginning(picture(1179, 20_000, more)), false, JSON.stringify(more));
});

test("the header of a WebP says whether it moves", async () => {
  const { isAnimatedWebp } = await appModule("media/animation.ts");
  const starts = ["WEBPVP8X\n\0\0\0\x12", "WEBPVP8X\n\0\0\0\x10", "WEBPVP8 \n\0\0\0\x02", "WEBPVP8X"];
  assert.deepEqual(
    starts.map((start) => isAnimatedWebp(Buffer.from(`RIFF1234${start}`))),
    [true, false, false, false],
  );
});
