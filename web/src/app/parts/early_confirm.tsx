/** A question in the start of the app. It waits for the styles of dialogs, which load later. */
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
