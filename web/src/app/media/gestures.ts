/** Zooms and moves the picture of the viewer: with the wheel, the mouse, fingers and keys. */
import { type KeyboardEvent, type PointerEvent, useEffect, useRef, useState } from "react";
import { Frame, type Point, type Size, type Zoom } from "./zoom.ts";

/** Distance beyond which a pointer's movement is no longer a tap, and its direction is decided. */
const TAP_PX = 10;
const DOUBLE_TAP = { ms: 350, px: 40 };
/** Minimum length of a swipe that steps to another picture, and of one that closes the viewer. */
const SWIPE_PX = { step: 56, close: 96 };
/** After a drag, the picture glides as far as the finger would have moved in this time. */
const GLIDE_MS = 240;
/** If the finger has rested this long before it lifts, the picture does not glide. */
const NO_GLIDE_AFTER_MS = 80;
const KEY_STEP = { px: 120, factor: 1.5 };
const MIDDLE: Point = { x: 0, y: 0 };

/** What the pointers on the picture are doing. */
interface Drag {
  kind: "tap" | "move" | "step" | "close";
  readonly start: Point;
  readonly isOnPicture: boolean;
  /** In pixels per millisecond. */
  speed: Point;
  movedAt: number;
}

const distance = (a: Point, b: Point): number => Math.hypot(a.x - b.x, a.y - b.y);

function pointIn(element: Element, { clientX, clientY }: { clientX: number; clientY: number }): Point {
  const { left, top, width, height } = element.getBoundingClientRect();
  return { x: clientX - left - width / 2, y: clientY - top - height / 2 };
}

/** Handles the viewer's gestures. The zoom resets when `object` changes, and when the user rotates the phone. */
export function useGestures(object: string, picture: Size, onStep: (by: number) => void, onClose: () => void) {
  const place = useRef<HTMLDivElement>(null);
  const [size, setSize] = useState<Size>();
  const id = `${object} ${size?.width}`;
  const [changed, setChanged] = useState<{ id: string; zoom: Zoom; glides: boolean }>();
  /** How far a swipe has pulled the picture from its place. */
  const [pull, setPull] = useState<Point>();
  const frame = new Frame(picture, size ?? picture);
  if (changed !== undefined && changed.id !== id) setChanged(undefined);
  const zoom = changed === undefined ? frame.opening : frame.limit(changed.zoom);
  const update = (change: (now: Zoom) => Zoom, glides = false): void =>
    setChanged((now) => ({ id, glides, zoom: change(now?.id === id ? frame.limit(now.zoom) : frame.opening) }));
  const enlarge = (factor: number): void => update((now) => frame.enlarge(now, factor, MIDDLE), true);

  useEffect(() => {
    const watch = new ResizeObserver(([entry]) => entry && entry.contentRect.width > 0 && setSize(entry.contentRect));
    if (place.current !== null) watch.observe(place.current);
    return () => watch.disconnect();
  }, []);
  // Adds a native listener, because React's is passive and could not stop the browser from zooming the page too.
  useEffect(() => {
    const element = place.current;
    if (element === null) return;
    const wheel = (event: WheelEvent): void => {
      event.preventDefault();
      const unit = event.deltaMode === WheelEvent.DOM_DELTA_PIXEL ? 1 : 32;
      const [x, y] = [event.deltaX * unit, event.deltaY * unit];
      // A pinch on a touchpad arrives as small wheel events with Ctrl.
      const zooms = event.ctrlKey || event.metaKey;
      if (!zooms && (frame.isTall || Math.abs(x) > Math.abs(y))) update((now) => frame.move(now, -x, -y));
      else
        update((now) =>
          frame.enlarge(
            now,
            Math.exp(-Math.max(-0.3, Math.min(0.3, y / (zooms ? 100 : 400)))),
            pointIn(element, event),
          ),
        );
    };
    element.addEventListener("wheel", wheel, { passive: false });
    return () => element.removeEventListener("wheel", wheel);
  });

  const pointers = useRef(new Map<number, Point>()).current;
  const drag = useRef<Drag>(undefined);
  const lastTap = useRef<Point & { time: number }>(undefined);
  const onPointerDown = (event: PointerEvent): void => {
    if (event.button !== 0) return;
    if (event.isPrimary) pointers.clear();
    const start = pointIn(event.currentTarget, event);
    pointers.set(event.pointerId, start);
    const isOnPicture = event.target !== event.currentTarget;
    event.currentTarget.setPointerCapture(event.pointerId);
    drag.current = {
      kind: pointers.size > 1 ? "move" : "tap",
      start,
      isOnPicture,
      speed: MIDDLE,
      movedAt: event.timeStamp,
    };
    setPull(undefined);
  };
  /**
   * Classifies a drag. It steps to another picture or closes the viewer only if the picture itself cannot move that
   * way.
   */
  const kindOf = (x: number, y: number): Drag["kind"] => {
    const room = frame.room(zoom.scale);
    if (room.x > 1) return "move";
    if (Math.abs(x) > Math.abs(y)) return "step";
    return y > 0 && zoom.y >= room.y - 1 ? "close" : "move";
  };
  const onPointerMove = (event: PointerEvent): void => {
    const [before, now] = [pointers.get(event.pointerId), drag.current];
    if (before === undefined || now === undefined) return;
    const point = pointIn(event.currentTarget, event);
    pointers.set(event.pointerId, point);
    const [x, y] = [point.x - before.x, point.y - before.y];
    const other = [...pointers.values()].find((one) => one !== point);
    if (other !== undefined) {
      const factor = Math.max(1, distance(point, other)) / Math.max(1, distance(before, other));
      const middle = { x: (before.x + other.x) / 2, y: (before.y + other.y) / 2 };
      update((last) => frame.move(frame.enlarge(last, factor, middle), x / 2, y / 2));
      return;
    }
    const whole = { x: point.x - now.start.x, y: point.y - now.start.y };
    if (now.kind === "tap" && distance(point, now.start) > TAP_PX)
      now.kind = event.pointerType === "mouse" ? "move" : kindOf(whole.x, whole.y);
    const passed = Math.max(8, event.timeStamp - now.movedAt);
    [now.speed, now.movedAt] = [{ x: x / passed, y: y / passed }, event.timeStamp];
    if (now.kind === "move") update((last) => frame.move(last, x, y));
    else if (now.kind === "step") setPull({ x: whole.x, y: 0 });
    else if (now.kind === "close") setPull({ x: whole.x, y: Math.max(0, whole.y) });
  };
  const onPointerUp = (event: PointerEvent): void => {
    const [point, now] = [pointers.get(event.pointerId), drag.current];
    pointers.delete(event.pointerId);
    if (point === undefined || now === undefined || pointers.size > 0) return;
    const isLifted = event.type === "pointerup";
    if (isLifted && now.kind === "close" && point.y - now.start.y >= SWIPE_PX.close) {
      onClose();
      return;
    }
    setPull(undefined);
    if (!isLifted) return;
    if (now.kind === "step" && Math.abs(point.x - now.start.x) >= SWIPE_PX.step) onStep(point.x < now.start.x ? 1 : -1);
    else if (now.kind !== "tap") {
      const time =
        now.kind === "move" && event.pointerType !== "mouse" && event.timeStamp - now.movedAt < NO_GLIDE_AFTER_MS
          ? GLIDE_MS
          : 0;
      update((last) => frame.move(last, now.speed.x * time, now.speed.y * time), true);
    } else if (now.isOnPicture) {
      const first = lastTap.current;
      const isSecond =
        first !== undefined && event.timeStamp - first.time < DOUBLE_TAP.ms && distance(first, point) < DOUBLE_TAP.px;
      lastTap.current = isSecond ? undefined : { ...point, time: event.timeStamp };
      if (isSecond) update((last) => frame.toggle(last, point), true);
    }
  };
  // Closes on the click, not when the finger lifts: the click would then reach what is behind the viewer.
  const onClick = (): void => {
    if (drag.current?.kind === "tap" && !drag.current.isOnPicture) onClose();
  };

  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const move = (x: number, y: number) => () => update((now) => frame.move(now, x, y), true);
    const sideways = (by: number) => (frame.room(zoom.scale).x > 1 ? move(-by * KEY_STEP.px, 0) : () => onStep(by));
    const page = 0.9 * (size?.height ?? 0);
    const commands: Record<string, () => void> = {
      "+": () => enlarge(KEY_STEP.factor),
      "=": () => enlarge(KEY_STEP.factor),
      "-": () => enlarge(1 / KEY_STEP.factor),
      "0": () => update(() => frame.opening, true),
      ArrowLeft: sideways(-1),
      ArrowRight: sideways(1),
      ArrowUp: move(0, KEY_STEP.px),
      ArrowDown: move(0, -KEY_STEP.px),
      PageUp: move(0, page),
      PageDown: move(0, -page),
      Home: move(0, Infinity),
      End: move(0, -Infinity),
    };
    const command = commands[event.key];
    if (command === undefined) return;
    event.preventDefault();
    command();
  };

  return {
    /** The size of the picture at scale 1. Undefined until the viewer has a size. */
    fitted: size && frame.fitted,
    zoom,
    pull,
    glides: pull === undefined && changed?.glides === true,
    zoomIn: () => enlarge(KEY_STEP.factor),
    zoomOut: () => enlarge(1 / KEY_STEP.factor),
    onKeyDown,
    placeProps: { ref: place, onPointerDown, onPointerMove, onPointerUp, onPointerCancel: onPointerUp, onClick },
  };
}
