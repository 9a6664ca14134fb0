/** "Test calls" in the settings. */
import { useState } from "react";
import { useChat } from "../chat.ts";
import { reason, t } from "../preferences.ts";
import { CallIcon } from "./icon.tsx";
import { useHasCalls } from "./may_call.ts";
import { words } from "./texts.ts";

export function CallSetting() {
  const { client } = useChat();
  const w = words();
  const [result, setResult] = useState("");
  const test = async (): Promise<void> => {
    if (result === w.testing) return;
    setResult(w.testing);
    try {
      const { testCalls } = await import("../../../../client-sdk/web/src/calls/network_test.ts");
      setResult(w.ways[await testCalls(client)]);
    } catch (error) {
      setResult(t.somethingFailed(reason(error)));
    }
  };
  if (!useHasCalls()) return null;
  return (
    <div className="account-rows">
      <button type="button" className="menu-item" onClick={() => void test()}>
        <CallIcon name="phone" />
        {w.test}
      </button>
      <p className="call-tested quiet" role="status">
        {result}
      </p>
    </div>
  );
}
