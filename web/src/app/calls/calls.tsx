/**
 * Shows incoming and current calls, and the playback bar of a voice message. The screens of calls load at the first
 * ring or click.
 */
import { Component, type ReactNode, Suspense } from "react";
import { VoiceBar } from "../media/voice.tsx";
import { lazyPart } from "../parts/lazy.ts";
import { tell } from "../parts/popover.tsx";
import { t } from "../preferences.ts";
import { useHasCalls } from "./may_call.ts";
import { usePhone } from "./phone.ts";

const Incoming = lazyPart(() => import("./incoming.tsx"), "Incoming");
const Preview = lazyPart(() => import("./preview.tsx"), "Preview");
const CallScreen = lazyPart(() => import("./screen.tsx"), "CallScreen");

/**
 * An error boundary that calls `onFailed` to end what the failed part showed: no microphone may stay on without its
 * buttons.
 */
class CallBoundary extends Component<{ onFailed: () => void; children: ReactNode }, { hasFailed: boolean }> {
  override state = { hasFailed: false };

  static getDerivedStateFromError(): { hasFailed: boolean } {
    return { hasFailed: true };
  }

  override componentDidCatch(): void {
    this.props.onFailed();
    tell(t.broken, { text: t.reload, run: () => location.reload() }, t.close);
  }

  override render(): ReactNode {
    return this.state.hasFailed ? null : <Suspense>{this.props.children}</Suspense>;
  }
}

export function Calls() {
  const phone = usePhone();
  const { ringing, preview, current } = phone;
  const hasCalls = useHasCalls();
  return (
    <>
      {current && (
        <CallBoundary key={`in ${current.group.id}`} onFailed={() => current.hangUp()}>
          <CallScreen own={current} />
        </CallBoundary>
      )}
      <VoiceBar />
      {preview && (
        <CallBoundary key={`before ${preview.group}`} onFailed={() => phone.setPreview(undefined)}>
          <Preview id={preview.group} camera={preview.camera} />
        </CallBoundary>
      )}
      {hasCalls && ringing && (
        <CallBoundary key={`ring ${ringing.group} ${ringing.seq}`} onFailed={() => phone.rings.ignore(ringing)}>
          <Incoming call={ringing} />
        </CallBoundary>
      )}
    </>
  );
}
