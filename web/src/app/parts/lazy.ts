/** Parts of the app that load when somebody opens them, so that the app starts sooner. */
import { lazy, type ComponentType, type ReactNode } from "react";

let styles: Promise<unknown> | undefined;

/** Loads the styles of these parts. The demo and the components have them from their start. */
export function loadLaterStyles(href: string): void {
  styles = new Promise((resolve) => {
    document.head.append(Object.assign(document.createElement("link"), { rel: "stylesheet", href, onload: resolve, onerror: resolve }));
  });
}

/** The component `name` of a module. Show it inside a `Suspense`. */
export function lazyPart<Name extends string, Module extends Record<Name, ComponentType<never>>>(load: () => Promise<Module>, name: Name): Module[Name] {
  const part = lazy(async () => {
    const [module] = await Promise.all([load(), styles]);
    return { default: module[name] as unknown as ComponentType };
  });
  return part as unknown as Module[Name];
}

type WithFallback<Part> = Part extends ComponentType<infer Props> ? ComponentType<Props & { fallback?: ReactNode }> : never;

const Fallback = ({ fallback }: { fallback?: ReactNode }): ReactNode => fallback;

/** The same for a part that appears by itself. If it cannot load, the chat goes on, and shows its `fallback` if it has one. */
export function optionalPart<Name extends string, Module extends Record<Name, ComponentType<never>>>(load: () => Promise<Module>, name: Name): WithFallback<Module[Name]> {
  return lazyPart(() => load().catch(() => ({ [name]: Fallback }) as unknown as Module), name) as unknown as WithFallback<Module[Name]>;
}
