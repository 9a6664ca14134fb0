/** Where a picture stands in the viewer, and how large it is. All lengths are in pixels of the page. */

export interface Size {
  readonly width: number;
  readonly height: number;
}

/** A position, measured from the centre of the viewer. */
export interface Point {
  readonly x: number;
  readonly y: number;
}

/** The position of the picture's centre, and its scale. At scale 1, the whole picture is visible. */
export interface Zoom extends Point {
  readonly scale: number;
}

/** Ratio of height to width from which a picture is scrolled like a page. */
const TALL = 2.5;
/** Maximum width at which a tall picture opens, because wider lines are hard to read on a large screen. */
const READING_WIDTH = 900;
const ENLARGED_MOST = 4;

/** A picture in a viewer. */
export class Frame {
  /** The size of the picture at the scale 1. */
  readonly fitted: Size;
  readonly isTall: boolean;
  readonly #place: Size;
  /** The scale at which the picture has its original size. */
  readonly #natural: number;

  constructor(picture: Size, place: Size) {
    this.#place = place;
    this.#natural = Math.max(1, picture.width / Math.max(1, place.width), picture.height / Math.max(1, place.height));
    this.fitted = { width: picture.width / this.#natural, height: picture.height / this.#natural };
    this.isTall = picture.height >= TALL * picture.width && picture.height > place.height;
  }

  /** The zoom with which the picture opens. A tall picture fills the width and starts at its top. */
  get opening(): Zoom {
    const filling = Math.min(this.#natural, Math.min(this.#place.width, READING_WIDTH) / this.fitted.width);
    return this.limit({ scale: this.isTall ? filling : 1, x: 0, y: Infinity });
  }

  /** How far the picture can move from the middle to each side. */
  room(scale: number): Point {
    const half = (side: keyof Size): number => Math.max(0, (this.fitted[side] * scale - this.#place[side]) / 2);
    return { x: half("width"), y: half("height") };
  }

  /** Clamps a zoom to the allowed scales, and so that it leaves no needless gap at an edge. */
  limit({ scale: wanted, x, y }: Zoom): Zoom {
    const scale = Math.min(Math.max(1, wanted), ENLARGED_MOST * this.#natural);
    const room = this.room(scale);
    const within = (value: number, most: number): number => Math.min(most, Math.max(-most, value)) || 0;
    return { scale, x: within(x, room.x), y: within(y, room.y) };
  }

  move(zoom: Zoom, x: number, y: number): Zoom {
    return this.limit({ scale: zoom.scale, x: zoom.x + x, y: zoom.y + y });
  }

  /** Scales the picture by `factor`, keeping the part under `point` in place. */
  enlarge(zoom: Zoom, factor: number, point: Point): Zoom {
    const { scale } = this.limit({ ...zoom, scale: zoom.scale * factor });
    const grown = scale / zoom.scale;
    return this.limit({ scale, x: point.x + (zoom.x - point.x) * grown, y: point.y + (zoom.y - point.y) * grown });
  }

  /** A double tap enlarges a picture that has the size with which it opened, and otherwise returns to that size. */
  toggle(zoom: Zoom, point: Point): Zoom {
    const back = this.opening.scale / zoom.scale;
    return this.enlarge(zoom, Math.abs(back - 1) < 0.05 ? 2.5 : back, point);
  }
}
