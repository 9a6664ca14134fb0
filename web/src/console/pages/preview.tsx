/** Shows what an action would do to the cluster, and then does it. */
import { useEffect, useState, type ReactNode } from "react";
import type { PlanConfirmation, PlannedChange, Preview } from "../answers.ts";
import { ask, change, useWork, type Answer } from "../api.ts";
import { bytes, list } from "../format.ts";
import { messageOf, statusOf } from "../http.ts";
import { Button } from "../parts/controls.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { showNote } from "../parts/notes.tsx";
import { Failure, Loaded, NodeError, Notice, NotReached, Tag } from "../parts/page.tsx";
import { Table } from "../parts/table.tsx";
import { language } from "../preferences.ts";
import { cluster, preview as words } from "../texts/cluster.ts";
import { t } from "../texts/common.ts";

/** The node's summary is English. In Chinese the console writes one from the numbers, if there are any. */
function sentences({ summary, moves, survival }: Preview): string[] {
  const targets = [...new Set(moves.flatMap((move) => move.to))];
  if (language === "en" || targets.length + survival.length === 0) return summary;
  const size = bytes(moves.reduce((sum, move) => sum + (move.bytes ?? 0), 0));
  return [
    ...(targets.length > 0 ? [words.moves(moves.length, size, list(targets))] : []),
    ...survival.map(({ region, after }) => words.survival(region, cluster.survives[after])),
  ];
}

function Outcome({ preview, advice }: { preview: Preview; advice: ReactNode }) {
  if (!preview.allowed) {
    return <><Notice tone="critical" title={words.refused}>{preview.refusals.map((refusal) => <p key={refusal}><NodeError error={refusal} /></p>)}</Notice>{advice}</>;
  }
  return (
    <>
      <p className="quiet">{words.intro}</p>
      <ul className="sentences">{sentences(preview).map((sentence) => <li key={sentence}>{sentence}</li>)}</ul>
      {preview.warnings.map((warning) => <Notice key={warning} tone="warning" text={<NodeError error={warning} />} />)}
      {preview.disks.length > 0 && (
        <Table rows={preview.disks} keyOf={(disk) => disk.node} empty="" isNarrow columns={[
          { title: cluster.node, cell: (disk) => <span className="row">{disk.name}{disk.has_room === false && <Tag tone="critical">{words.noRoom}</Tag>}</span> },
          { title: words.gains, kind: "number", cell: (disk) => bytes(disk.gains_bytes) },
          { title: cluster.diskFree, kind: "number", cell: (disk) => bytes(disk.free_bytes) },
        ]} />
      )}
      <NotReached answer={preview} />
    </>
  );
}

export function PreviewDialog({ title, plan, note, advice, onClose, onDone, children }: {
  title: string; plan: PlannedChange;
  /** What to say when the cluster has accepted the action. */
  note: string;
  /** What to show if the cluster would refuse it. */
  advice?: ReactNode;
  onClose: () => void; onDone?: () => void;
  /** The fields that choose the plan. */
  children?: ReactNode;
}) {
  const [round, setRound] = useState(0);
  const [newest, setNewest] = useState<Answer<Preview> & { question?: string }>({});
  const { isBusy, error, run } = useWork();
  const question = JSON.stringify([plan, round]);
  useEffect(() => {
    let isWanted = true;
    void ask<Preview>("/preview", plan)
      .then((value) => ({ value }), (failure: unknown) => ({ error: messageOf(failure) }))
      .then((answer) => isWanted && setNewest({ ...answer, question }));
    return () => void (isWanted = false);
  }, [question]);
  // The button must never confirm the preview of another plan.
  const answer = newest.question === question ? newest : {};
  const confirm = answer.value?.confirm;
  const act = async ({ path, body }: PlanConfirmation): Promise<void> => {
    try {
      await change(path.replace(/^\/v1/, ""), body);
    } catch (failure) {
      if (statusOf(failure) !== 409) throw failure;
      setRound(round + 1);
      throw new Error(words.changed);
    }
    onClose();
    showNote(note);
    onDone?.();
  };
  const isFinal = plan.action === "remove" || plan.action === "split";
  return (
    <Dialog title={title} onClose={onClose}>
      {children}
      <div className="stack" aria-live="polite"><Loaded answer={answer}>{(preview) => <Outcome preview={preview} advice={advice} />}</Loaded></div>
      <Failure error={error} />
      <div className="dialog-buttons">
        <Button onClick={onClose}>{t.cancel}</Button>
        {(answer.error !== undefined || answer.value?.allowed === false) && <Button onClick={() => setRound(round + 1)}>{words.checkAgain}</Button>}
        {confirm && <Button look={isFinal ? "danger" : "main"} isBusy={isBusy} onClick={() => run(() => act(confirm))}>{words.doIt}</Button>}
      </div>
    </Dialog>
  );
}
