/** Things that open above the page: menus, the emoji and dialogs. They load later, so the start imports toasts.tsx. */
import {
  useEffect, useLayoutEffect, useRef, useState, type KeyboardEvent, type PointerEvent, type ReactNode, type RefObject,
} from "react";
import { createPortal } from "react-dom";
import { useHost } from "../host.ts";
import { consume, isComposing, moveFocus } from "../keys.ts";
import { t } from "../preferences.ts";
import { showExit } from "./exit.ts";
import { Icon, type IconName } from "./icon.tsx";
import type { Anchor } from "./toasts.tsx";

export { anchorOf, copy, pointOf, retract, tell, tellFailure, type Anchor } from "./toasts.tsx";

const EDGE = 8;

/** While the component is shown, the back button calls `onClose` and changes nothing else. */
export function useBackCloses(onClose: () => void): void {
  const { closeOnBack } = useHost();
  const close = useRef(onClose);
  close.current = onClose;
  useEffect(() => closeOnBack?.(() => close.current()), [closeOnBack]);
}

/** A sheet that is pulled down this far closes. */
const PULL_PX = 72;

/** The top of a sheet on a phone. It lets a finger pull the sheet down, and the sheet sink when it closes. */
function Handle({ onClose }: { onClose: () => void }) {
  const { overlays } = useHost();
  const handle = useRef<HTMLDivElement>(null);
  const start = useRef<number>(undefined);
  useLayoutEffect(() => {
    const element = handle.current;
    return () => void (element?.offsetParent && showExit(element.parentElement, overlays));
  }, [overlays]);
  const pulled = (event: PointerEvent): number => Math.max(0, event.clientY - (start.current ?? Infinity));
  const move = (by: number): void => handle.current?.parentElement?.style.setProperty("translate", by === 0 ? "" : `0 ${by}px`);
  const end = (isFar: boolean): void => {
    start.current = undefined;
    if (isFar) onClose();
    requestAnimationFrame(() => move(0));
  };
  return (
    <div
      ref={handle} className="sheet-handle" onPointerMove={(event) => move(pulled(event))} onPointerUp={(event) => end(pulled(event) >= PULL_PX)} onPointerCancel={() => end(false)}
      onPointerDown={(event) => { start.current = event.clientY; event.currentTarget.setPointerCapture(event.pointerId); }}
    />
  );
}

/** Shows its children beside the anchor, and closes with Escape, the back button or a click elsewhere. */
export function Popover({ anchor, onClose, children, className = "", label }: {
  anchor: Anchor; onClose: () => void; children: ReactNode; className?: string; label?: string;
}) {
  const { root, overlays } = useHost();
  const box = useRef<HTMLDivElement>(null);
  const [place, setPlace] = useState<{ left: number; top: number }>();
  useLayoutEffect(() => {
    const element = box.current;
    if (element === null) return;
    const put = (): void => {
      const { offsetWidth: width, offsetHeight: height } = element;
      const below = anchor.bottom + 4;
      const top = below + height + EDGE <= innerHeight ? below : Math.max(EDGE, anchor.top - height - 4);
      const isRight = anchor.left + width + EDGE > innerWidth;
      const left = isRight ? Math.max(EDGE, Math.min(anchor.right, innerWidth - EDGE) - width) : Math.max(EDGE, anchor.left);
      setPlace((now) => (now?.left === left && now.top === top ? now : { left, top: Math.min(top, Math.max(EDGE, innerHeight - height - EDGE)) }));
    };
    put();
    const watch = new ResizeObserver(put);
    watch.observe(element);
    return () => watch.disconnect();
  }, [anchor]);
  useBackCloses(onClose);
  const isPlaced = place !== undefined;
  useEffect(() => {
    if (!isPlaced) return; // what is hidden takes no focus
    const before = root.activeElement as HTMLElement | null;
    (box.current?.querySelector<HTMLElement>("[data-first], button, input") ?? box.current)?.focus({ preventScroll: true });
    return () => {
      // The focus returns to where it was, unless the user has moved it.
      if (document.activeElement === document.body || document.activeElement === null) before?.focus({ preventScroll: true });
    };
  }, [isPlaced]);
  const keys = (event: KeyboardEvent): void => {
    // React also passes on the keys of a dialog that the popover has opened.
    if (isComposing(event) || !event.currentTarget.contains(event.target as Node)) return;
    moveFocus(event, [...event.currentTarget.querySelectorAll<HTMLElement>(".menu-item")]);
    if (event.key !== "Escape") return;
    consume(event);
    onClose();
  };
  return createPortal(
    <div className="popover-back" onPointerDown={(event) => event.target === event.currentTarget && onClose()} onContextMenu={(event) => event.preventDefault()}>
      <div
        ref={box} className={`popover ${className}`} tabIndex={-1} onKeyDown={keys} role={label === undefined ? undefined : "dialog"} aria-label={label}
        style={{ left: place?.left ?? 0, top: place?.top ?? 0, visibility: place === undefined ? "hidden" : undefined }}
      >
        <Handle onClose={onClose} />
        {children}
      </div>
    </div>,
    overlays,
  );
}

export interface MenuItem {
  readonly icon: IconName;
  readonly text: string;
  readonly run: () => void;
  readonly danger?: boolean;
}

/** A list of commands. `head` is shown above them. */
export function Menu({ anchor, items, onClose, head, label }: {
  anchor: Anchor; items: readonly (MenuItem | "separator" | false | undefined)[]; onClose: () => void; head?: ReactNode; label: string;
}) {
  return (
    <Popover anchor={anchor} onClose={onClose} className="menu" label={label}>
      {head}
      <div role="menu" aria-label={label}>
        {items.map((item, at) => item === "separator" ? <hr key={at} /> : item && (
          <button
            key={item.text} role="menuitem" className={item.danger ? "menu-item is-danger" : "menu-item"}
            onClick={() => { onClose(); item.run(); }}
          >
            <Icon name={item.icon} />{item.text}
          </button>
        ))}
      </div>
    </Popover>
  );
}

/** Opens a `<dialog>` while the component is shown. Afterwards, the focus returns to where it was. */
export function useModal(onClose: () => void): RefObject<HTMLDialogElement | null> {
  const { root } = useHost();
  const dialog = useRef<HTMLDialogElement>(null);
  useBackCloses(onClose);
  useEffect(() => {
    const [element, before] = [dialog.current, root.activeElement as HTMLElement | null];
    element?.showModal();
    return () => {
      element?.close();
      if (document.activeElement === document.body) before?.focus({ preventScroll: true });
    };
  }, []);
  return dialog;
}

/** A dialog in the middle of the page; on phones, it comes from below. */
export function Dialog({ title, onClose, children, wide = false, focusField = true }: {
  title: string; onClose: () => void; children: ReactNode; wide?: boolean;
  /** Gives the first field the focus, which opens the keyboard of a phone. */
  focusField?: boolean;
}) {
  const { overlays } = useHost();
  const dialog = useModal(onClose);
  useEffect(() => {
    if (focusField) dialog.current?.querySelector<HTMLElement>("input.field")?.focus();
  }, []);
  return createPortal(
    <dialog
      ref={dialog} className={wide ? "dialog is-wide" : "dialog"} aria-label={title}
      // React would pass the event on to a dialog that has opened this one.
      onCancel={(event) => { event.preventDefault(); event.stopPropagation(); onClose(); }}
      onPointerDown={(event) => event.target === event.currentTarget && onClose()}
    >
      <Handle onClose={onClose} />
      <div className="dialog-body">
        <header className="dialog-head">
          <h2>{title}</h2>
          <button className="icon-button" onClick={onClose} aria-label={t.close} title={t.close}><Icon name="close" /></button>
        </header>
        {children}
      </div>
    </dialog>,
    overlays,
  );
}

/** Asks before something that cannot be undone. */
export function Confirm({ title, help, action, onClose, onConfirm }: {
  title: string; help?: string; action: string; onClose: () => void; onConfirm: () => void;
}) {
  return (
    <Dialog title={title} onClose={onClose}>
      {help !== undefined && <p className="quiet">{help}</p>}
      <div className="dialog-buttons">
        <button className="button is-quiet" onClick={onClose}>{t.cancel}</button>
        <button className="button is-danger" onClick={() => { onClose(); onConfirm(); }}>{action}</button>
      </div>
    </Dialog>
  );
}
