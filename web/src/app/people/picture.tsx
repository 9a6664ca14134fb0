/** Lets the user choose a picture for themselves or a group, and the square of it that others see. */
import { useEffect, useRef, useState, type KeyboardEvent, type PointerEvent } from "react";
import { Button } from "../parts/button.tsx";
import { Dialog, tell } from "../parts/popover.tsx";
import { useAction } from "../parts/work.tsx";
import { reason, t } from "../preferences.ts";
import { FolkmootError } from "../sdk.ts";
import { words } from "./texts.ts";

/** The side of the finished picture, in pixels. */
const SIDE = 512;
const ZOOM_MOST = 4;
/** The part of the square by which an arrow key moves the picture. */
const STEP = 0.05;

/** `onChange` gets the new picture, or null for none. */
export function PictureChoice({ hasPicture, isGroup = false, onChange }: {
  hasPicture: boolean; isGroup?: boolean; onChange: (picture: File | null) => Promise<unknown>;
}) {
  const picker = useRef<HTMLInputElement>(null);
  const [source, setSource] = useState<ImageBitmap>();
  const { isBusy, run } = useAction((error) => tell((error instanceof FolkmootError && t.fileErrors[error.name]) || t.somethingFailed(reason(error))));
  const change = (picture: File | null): void => {
    setSource(undefined);
    run(() => onChange(picture));
  };
  return (
    <div className="picture-choice">
      <Button label={isBusy ? t.loading : t.group.choosePicture} look="link" disabled={isBusy} onClick={() => picker.current?.click()} />
      {hasPicture && !isBusy && <Button label={t.group.removePicture} look="link" onClick={() => change(null)} />}
      <input
        ref={picker} type="file" accept="image/*" hidden
        onChange={({ target }) => {
          const file = target.files?.[0];
          if (file !== undefined) createImageBitmap(file).then(setSource, () => tell(words().noPicture));
          target.value = ""; // the same file can be chosen again
        }}
      />
      {source !== undefined && <Crop source={source} isGroup={isGroup} onDone={(picture) => change(picture)} onClose={() => setSource(undefined)} />}
    </div>
  );
}

/** The square: its centre in pixels of the source, and how much smaller it is than the largest one. */
interface Square {
  readonly x: number;
  readonly y: number;
  readonly zoom: number;
}

const between = (least: number, value: number, most: number): number => Math.max(least, Math.min(value, most));

function Crop({ source, isGroup, onDone, onClose }: { source: ImageBitmap; isGroup: boolean; onDone: (picture: File) => void; onClose: () => void }) {
  const { width, height } = source;
  const w = words();
  const canvas = useRef<HTMLCanvasElement>(null);
  const fingers = useRef(new Map<number, { x: number; y: number }>()).current;
  const [square, setSquare] = useState<Square>({ x: width / 2, y: height / 2, zoom: 1 });
  const sideAt = (zoom: number): number => Math.min(width, height) / zoom;
  /** Moves the picture by parts of the square, and keeps the square inside it. */
  const move = (right: number, down: number, zoomed: (zoom: number) => number = (zoom) => zoom): void => setSquare((now) => {
    const zoom = between(1, zoomed(now.zoom), ZOOM_MOST);
    const side = sideAt(zoom);
    return { x: between(side / 2, now.x - right * side, width - side / 2), y: between(side / 2, now.y - down * side, height - side / 2), zoom };
  });
  useEffect(() => {
    const context = canvas.current?.getContext("2d");
    if (!context) return;
    const side = sideAt(square.zoom);
    context.fillStyle = "#fff"; // JPEG has no transparency
    context.fillRect(0, 0, SIDE, SIDE);
    context.imageSmoothingQuality = "high";
    context.drawImage(source, square.x - side / 2, square.y - side / 2, side, side, 0, 0, SIDE, SIDE);
  }, [source, square]);
  const drag = ({ pointerId, clientX: x, clientY: y, currentTarget: { clientWidth } }: PointerEvent): void => {
    const before = fingers.get(pointerId);
    if (before === undefined) return;
    const other = [...fingers].find(([id]) => id !== pointerId)?.[1];
    fingers.set(pointerId, { x, y });
    if (other === undefined) return move((x - before.x) / clientWidth, (y - before.y) / clientWidth);
    const spread = Math.hypot(x - other.x, y - other.y) / (Math.hypot(before.x - other.x, before.y - other.y) || 1);
    move(0, 0, (zoom) => zoom * spread);
  };
  const keys = (event: KeyboardEvent): void => {
    const by = ({ ArrowLeft: [-STEP, 0], ArrowRight: [STEP, 0], ArrowUp: [0, -STEP], ArrowDown: [0, STEP] } as const)[event.key as "ArrowUp"];
    if (by === undefined) return;
    event.preventDefault();
    move(by[0], by[1]);
  };
  const finish = (): void => canvas.current?.toBlob((jpeg) => {
    if (jpeg === null) tell(w.noPicture);
    else onDone(new File([jpeg], "picture.jpg", { type: jpeg.type }));
  }, "image/jpeg", 0.85);
  return (
    <Dialog title={w.crop} onClose={onClose} focusField={false}>
      <div
        className={isGroup ? "crop is-group" : "crop"} tabIndex={0} role="application" aria-label={w.cropHelp} onKeyDown={keys} onPointerMove={drag}
        onPointerDown={({ pointerId, clientX: x, clientY: y, currentTarget }) => {
          currentTarget.setPointerCapture(pointerId);
          fingers.set(pointerId, { x, y });
        }}
        onLostPointerCapture={({ pointerId }) => fingers.delete(pointerId)} onWheel={({ deltaY }) => move(0, 0, (zoom) => zoom * (deltaY < 0 ? 1.1 : 0.9))}
      >
        <canvas ref={canvas} width={SIDE} height={SIDE} />
      </div>
      <label className="crop-zoom">
        {w.zoom}
        <input type="range" min={1} max={ZOOM_MOST} step={0.05} value={square.zoom} onChange={({ target: { valueAsNumber } }) => move(0, 0, () => valueAsNumber)} />
      </label>
      <div className="dialog-buttons">
        <Button label={t.cancel} look="quiet" onClick={onClose} />
        <Button label={w.usePicture} onClick={finish} />
      </div>
    </Dialog>
  );
}
