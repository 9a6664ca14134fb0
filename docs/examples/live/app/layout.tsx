import type { ReactNode } from "react";
import { STREAM } from "./chat";
import "./style.css";

export const metadata = { title: STREAM.title };

export default function Layout({ children }: { children: ReactNode }) {
  return (
    <html lang="en">
      <body>{children}</body>
    </html>
  );
}
