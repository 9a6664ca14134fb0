/** Lazy wrappers for the components of `lines.tsx`. Short placeholders are shown until it has loaded. */
import { type ComponentProps, Suspense } from "react";
import { optionalPart } from "../parts/lazy.ts";
import { t } from "../preferences.ts";
import type { Signer, Unreadable } from "../sdk.ts";

const lines = () => import("./lines.tsx");
const LoadedKeyLine = optionalPart(lines, "KeyLine");
const LoadedUnreadableLine = optionalPart(lines, "UnreadableLine");
const LoadedDoubt = optionalPart(lines, "Doubt");

export const KeyLine = (props: ComponentProps<typeof LoadedKeyLine>) => (
  <Suspense>
    <LoadedKeyLine {...props} />
  </Suspense>
);

export function UnreadableLine(props: { unreadable: Unreadable; isOwn: boolean }) {
  const withoutReason = <p className="is-recalled">{t.unreadable}</p>;
  return (
    <Suspense fallback={withoutReason}>
      <LoadedUnreadableLine {...props} fallback={withoutReason} />
    </Suspense>
  );
}

export const Doubt = ({ signer = "current" }: { signer: Signer | undefined }) =>
  signer !== "current" && (
    <Suspense fallback="⚠">
      <LoadedDoubt signer={signer} fallback="⚠" />
    </Suspense>
  );
