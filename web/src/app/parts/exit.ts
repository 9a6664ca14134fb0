/** Lets an element move out of sight after React has removed it. */

/** The longest time that an element stays, if its animation never ends. */
const STAY_MOST_MS = 1_000;
const SCROLLERS = ".timeline, .thread, .found, .member-list, .group-settings, .friends-body, .popover";

const copies = new WeakMap<CSSStyleSheet, CSSStyleSheet>();

function stylesOf(root: Document | ShadowRoot): CSSStyleSheet[] {
  const copied = [...root.styleSheets].map((sheet) => {
    let copy = copies.get(sheet);
    if (copy === undefined) {
      copy = new CSSStyleSheet();
      copy.replaceSync([...sheet.cssRules].map(({ cssText }) => cssText).join(""));
      copies.set(sheet, copy);
    }
    return copy;
  });
  return [...copied, ...root.adoptedStyleSheets];
}

/**
 * Plays an element's exit animation; call it just before the element is removed. The element is then shown again inside
 * `.leaving`, whose styles animate it. A closed shadow root hides it from scripts, the keyboard and screen readers.
 */
export function showExit(element: HTMLElement | null, place: HTMLElement): void {
  if (element === null || !matchMedia("(max-width: 720px) and (prefers-reduced-motion: no-preference)").matches) return;
  const scrolled = [element, ...element.querySelectorAll(SCROLLERS)].map((one) => [one, one.scrollTop] as const);
  const { translate } = getComputedStyle(element);
  requestAnimationFrame(() => {
    if (element.isConnected) return;
    const [holder, frame] = [document.createElement("div"), document.createElement("div")];
    holder.inert = true;
    const shadow = holder.attachShadow({ mode: "closed" });
    shadow.adoptedStyleSheets = stylesOf(place.getRootNode() as Document | ShadowRoot);
    frame.className = "leaving";
    if (place.closest('[data-theme="dark"]') !== null) frame.setAttribute("data-theme", "dark");
    element.style.translate = translate;
    frame.append(element);
    shadow.append(frame);
    place.append(holder);
    for (const [one, top] of scrolled) one.scrollTop = top;
    element.addEventListener("animationend", ({ target }) => target === element && holder.remove());
    setTimeout(() => holder.remove(), STAY_MOST_MS);
  });
}
