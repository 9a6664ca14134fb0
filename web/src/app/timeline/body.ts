import type { ReactNode } from "react";
import { type Body, useHost } from "../host.ts";

/** The text of a message, or what the host page renders for its kind. */
export function MessageBody({ children, ...body }: Body & { children: ReactNode }): ReactNode {
  return useHost().drawBody?.(body, children) ?? children;
}
