/** A link as a picture, for the cameras of phones. */
import { encode } from "uqr";
import { IconButton } from "../parts/button.tsx";
import { copy, Dialog } from "../parts/popover.tsx";
import { words } from "./texts.ts";

export function QrCode({ address, label = address }: { address: string; label?: string }) {
  const { data, size } = encode(address, { border: 2 });
  const dark = data.flatMap((row, y) => row.flatMap((isDark, x) => (isDark ? [`M${x} ${y}h1v1h-1z`] : [])));
  return (
    <svg className="qr" viewBox={`0 0 ${size} ${size}`} role="img" aria-label={label} shapeRendering="crispEdges">
      <rect width={size} height={size} fill="#fff" /><path d={dark.join("")} fill="#000" />
    </svg>
  );
}

export function QrDialog({ address, onClose }: { address: string; onClose: () => void }) {
  const w = words();
  return (
    <Dialog title={w.qr} onClose={onClose} focusField={false}>
      <QrCode address={address} /><p className="quiet">{w.qrHelp}</p>
      <div className="find-form">
        <input className="field" readOnly value={address} aria-label={w.links} onFocus={(event) => event.target.select()} />
        <IconButton icon="copy" label={w.copyLink} className="is-accent" onClick={() => void copy(address)} />
        {"share" in navigator && <IconButton icon="forward" label={w.share} className="is-accent" onClick={() => void navigator.share({ url: address }).catch(() => {})} />}
      </div>
    </Dialog>
  );
}
