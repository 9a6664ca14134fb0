/** Lets the picture of the viewer grow from its place on the page, and shrink back to it. */

/**
 * The rectangle of the picture's visible thumbnail, if any. Of several it takes the last, which is in a panel that may
 * cover the timeline.
 */
function smallPicture(root: ParentNode, object: string): DOMRect | undefined {
  return [...root.querySelectorAll(`.picture[data-object="${CSS.escape(object)}"]`)]
    .map((element) => element.getBoundingClientRect())
    .findLast(({ width, top, bottom }) => width > 0 && bottom > 0 && top < innerHeight);
}

/** Animates the opening or closing of the viewer. Resolves when the animation has ended. */
export async function growOrShrink(
  root: ParentNode,
  viewer: HTMLElement,
  object: string,
  opens: boolean,
): Promise<void> {
  const figure = viewer.querySelector("figure");
  const place = figure?.parentElement?.getBoundingClientRect();
  if (figure === null || place === undefined || matchMedia("(prefers-reduced-motion: reduce)").matches) return;
  const style = getComputedStyle(figure);
  const timing: KeyframeAnimationOptions = {
    duration: Number.parseFloat(style.transitionDuration) * 1_000,
    easing: style.transitionTimingFunction,
    fill: opens ? "none" : "forwards",
  };
  const offset = opens ? 0 : 1;
  const small = smallPicture(root, object);
  let keyframe: Keyframe = { opacity: 0 };
  if (small !== undefined) {
    // The thumbnail is cropped to fill its box.
    const { offsetWidth: width, offsetHeight: height } = figure;
    const scale = Math.max(small.width / width, small.height / height);
    const x = small.left + small.width / 2 - place.left - place.width / 2;
    const y = small.top + small.height / 2 - place.top - place.height / 2;
    const cut = `${(height - small.height / scale) / 2}px ${(width - small.width / scale) / 2}px`;
    keyframe = { transform: `translate(${x}px, ${y}px) scale(${scale})`, clipPath: `inset(${cut})` };
  }
  viewer.animate([{ offset, backgroundColor: "transparent" }], timing);
  for (const control of viewer.querySelectorAll("header, .viewer-step"))
    control.animate([{ offset, opacity: 0 }], timing);
  await figure.animate([{ offset, ...keyframe }], timing).finished.catch(() => {});
}
