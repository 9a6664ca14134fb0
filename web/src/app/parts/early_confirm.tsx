/** A question in the start of the app. Dialogs and their styles load later. */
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
