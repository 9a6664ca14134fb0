/** How the last calls to another system went, and tests of it. */
import type { PushTest, RecentRequests, TestResult } from "../answers.ts";
import { change, path } from "../api.ts";
import { UNKNOWN } from "../format.ts";
import { ActionButton } from "../parts/controls.tsx";
import { NodeError, Tag, When } from "../parts/page.tsx";
import type { Column } from "../parts/table.tsx";
import { connections as words } from "../texts/cluster.ts";
import { t } from "../texts/common.ts";
import { errorText } from "../texts/errors.ts";

export const CALL_COLUMNS: readonly Column<RecentRequests>[] = [
  { title: t.lastSuccess, cell: (calls) => <When time={calls.last_success_ms} /> },
  { title: t.lastError, cell: (calls) => (calls.last_error === null ? UNKNOWN : <><When time={calls.last_error_ms} /><small><NodeError error={calls.last_error} /></small></>) },
];

export function stateOf(calls: RecentRequests) {
  if (calls.failing === true) return <Tag tone="critical">{words.failing}</Tag>;
  return calls.last_success_ms === null ? <Tag>{words.unused}</Tag> : <Tag tone="good">{words.working}</Tag>;
}

const describeTest = ({ ok, error }: TestResult): string => (ok ? t.testArrived : t.testFailed(errorText(error ?? "")));

export const TestButton = ({ route }: { route: string }) => <ActionButton act={() => change<TestResult>(route).then(describeTest)}>{t.sendTest}</ActionButton>;

/** Sends a notification to each device of a person. Returns what happened, in words. */
export async function testPush(user: string): Promise<string> {
  const { devices } = await change<PushTest>(path`/people/${user}/push-test`);
  const worst = devices.find((device) => !device.ok) ?? devices[0];
  return worst === undefined ? t.noPushDevice : describeTest(worst);
}
