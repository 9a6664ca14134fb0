/** A confirmation dialog for code that loads at startup. The dialog itself and its styles load lazily. */
import { type ComponentProps, Suspense } from "react";
import { lazyPart } from "./lazy.ts";

const Styled = lazyPart(() => import("./popover.tsx"), "Confirm");

export function Confirm(props: ComponentProps<typeof Styled>) {
  return (
    <Suspense>
      <Styled {...props} />
    </Suspense>
  );
}
