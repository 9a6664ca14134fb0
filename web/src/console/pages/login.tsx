/** Confirms the code of `folkmoot login`. The person types it: a link with the code would let a stranger ask for the click. */
import { useState } from "react";
import type { LaptopKey, LoginRequest } from "../answers.ts";
import { ask, change, path, useWork } from "../api.ts";
import { date } from "../format.ts";
import { statusOf } from "../http.ts";
import { Button, Copyable, Field, textOf } from "../parts/controls.tsx";
import { Card, Facts, Failure, Notice, Page, When } from "../parts/page.tsx";
import { login as words } from "../texts/access.ts";
import { t } from "../texts/common.ts";

function explain(error: unknown): never {
  throw statusOf(error) === 404 ? new Error(words.unknownCode) : error;
}

export function LoginPage() {
  const [request, setRequest] = useState<LoginRequest>();
  const [key, setKey] = useState<LaptopKey>();
  const { isBusy, error, run } = useWork();
  const lookUp = (form: FormData): void => run(() => ask<LoginRequest>(path`/logins/${textOf(form, "code").replace(/\s/g, "")}`).then(setRequest, explain));
  const confirm = (code: string): void => run(() => change<LaptopKey>(path`/logins/${code}/confirm`).then(setKey, explain));
  return (
    <Page title={t.pages.login} help={words.help}>
      <div className="narrow" aria-live="polite">
        {key !== undefined ? <Notice tone="good" title={words.confirmed} text={words.confirmedHelp(key.name, date(key.expires_ms))} />
          : request !== undefined ? (
            <Card title={words.question}>
              <Facts facts={[[words.device, <bdi>{request.device}</bdi>], [t.address, request.address], [words.asked, <When time={request.asked_ms} />], [t.role, t.roles[request.role]]]} />
              <Notice tone="warning" text={words.warning} />
              <Failure error={error} />
              <div className="row is-end">
                <Button autoFocus onClick={() => setRequest(undefined)}>{t.cancel}</Button>
                <Button look="main" isBusy={isBusy} onClick={() => confirm(request.code)}>{words.confirm}</Button>
              </div>
            </Card>
          ) : (
            <form className="card" onSubmit={(event) => { event.preventDefault(); lookUp(new FormData(event.currentTarget)); }}>
              <div><p>{words.run}</p><Copyable value={`folkmoot login ${location.protocol === "https:" ? location.host : location.origin}`} /></div>
              <Field label={words.code} name="code" className="field is-code" placeholder="XXXXX-XXXXX" maxLength={16} pattern=".*\w.*" required />
              <Failure error={error} />
              <Button type="submit" look="main" isBusy={isBusy}>{words.next}</Button>
            </form>
          )}
      </div>
    </Page>
  );
}
