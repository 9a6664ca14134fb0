/** The end of an erasure: the nodes that still have to clear their files, and then the certificate. */
import { saveFile } from "../../app/save_file.ts";
import type { Erasure } from "../answers.ts";
import { path, useAnswer } from "../api.ts";
import { moment } from "../format.ts";
import { Button } from "../parts/controls.tsx";
import { Card, Facts, Loaded, NodeError, Notice } from "../parts/page.tsx";
import { erasure as words } from "../texts/erasure.ts";

function PendingPurges({ erasure: { state, nodes, backup_error } }: { erasure: Erasure }) {
  if (state !== "purging") return <p className="nothing">{words.afterRemoval}</p>;
  return (
    <>
      <Notice tone="plain" title={words.purging} />
      {backup_error && <Notice tone="warning" title={words.backupLacks} text={<NodeError error={backup_error} />} />}
      <Facts
        facts={Object.entries(nodes).map(([node, { purged_ms, detail }]) => [
          words.node(node),
          purged_ms === null ? detail || words.states.waiting : moment(purged_ms),
        ])}
      />
    </>
  );
}

function IssuedCertificate({ user, certificate }: { user: string; certificate: NonNullable<Erasure["certificate"]> }) {
  const { region, seq, hash, purged_ms, stays } = certificate;
  const times = typeof purged_ms === "string" ? [] : Object.entries(purged_ms);
  const save = () =>
    saveFile(
      `erasure-${user}.json`,
      new Blob([JSON.stringify({ user, ...certificate }, null, 2)], { type: "application/json" }),
    );
  return (
    <>
      <Notice tone="good" title={words.certified} action={<Button onClick={save}>{words.download}</Button>}>
        <p>
          {words.inLog(seq, region)} <code>{hash}</code>
        </p>
      </Notice>
      <Facts facts={times.map(([node, time]) => [words.node(node), moment(time)])} />
      <strong>{words.stays}</strong>
      <ul className="sentences" lang="en">
        {stays.map((what) => (
          <li key={what}>{what}</li>
        ))}
      </ul>
    </>
  );
}

export function Certificate({ user }: { user: string }) {
  const answer = useAnswer<Erasure>(path`/people/${user}/erasure`);
  return (
    <Card title={words.certificate} help={words.keepAddress}>
      <Loaded answer={answer}>
        {(erasure) =>
          erasure.certificate === null ? (
            <PendingPurges erasure={erasure} />
          ) : (
            <IssuedCertificate user={user} certificate={erasure.certificate} />
          )
        }
      </Loaded>
    </Card>
  );
}
