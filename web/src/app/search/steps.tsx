/**
 * The bar above the messages after the user has opened a search result on a phone. It leads to the other results, and
 * back to their list.
 */
import { useEffect } from "react";
import { useHost } from "../host.ts";
import { IconButton } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import type { Group } from "../sdk.ts";
import { useFound } from "./found.ts";
import { words } from "./texts.ts";

export interface OpenHit {
  /** What the user has searched for. */
  readonly text: string;
  readonly seq: number;
}

/** Maximum number of results that the bar loads to find the open one. */
const LOADED_MOST = 600;

export function SearchSteps({
  group,
  hit: { text, seq },
  onHit,
}: {
  group: Group;
  hit: OpenHit;
  onHit: (hit: OpenHit | undefined) => void;
}) {
  const { go } = useHost();
  const { found, loadMore } = useFound(text, group.id);
  const { hits, next, error } = found;
  const at = hits.findIndex((one) => one.seq === seq);
  const needsMore = at < 0 ? hits.length < LOADED_MOST : at === hits.length - 1;
  useEffect(() => {
    if (needsMore && next !== undefined && error === undefined) loadMore();
  });
  const w = words();
  const step = (icon: "up" | "down", label: string, to: number) => {
    const target = at < 0 ? undefined : hits[to];
    const open = () => target && onHit({ text, seq: target.seq });
    return <IconButton icon={icon} label={label} disabled={target === undefined} onClick={open} />;
  };
  return (
    <div className="above search-steps">
      <button type="button" className="above-text" onClick={() => go({ group: group.id, panel: "search" })}>
        <Icon name="search" size={18} />
        <span className="two-lines">
          <strong className="above-line" dir="auto">
            {text}
          </strong>
          <small className="quiet" role="status">
            {at < 0 ? w.searching : w.position(at + 1, hits.length, next !== undefined)}
          </small>
        </span>
      </button>
      {step("up", w.nextHit, at + 1)}
      {step("down", w.previousHit, at - 1)}
      <IconButton icon="close" label={w.endSearch} onClick={() => onHit(undefined)} />
    </div>
  );
}
