/**
 * Renders the host page's own message components. They are mounted outside the shadow root, so that the page's CSS
 * applies, and are shown through slots.
 */
import { Component, type ComponentType, type ReactNode, Suspense, useId } from "react";
import { createPortal } from "react-dom";
import type { Body } from "../app/host.ts";
import type { RendererProps, Renderers } from "./props.ts";

interface Drawing {
  readonly Renderer: ComponentType<RendererProps>;
  readonly body: Body;
  /** The element that has the shadow root. */
  readonly outside: Element;
  readonly usual: ReactNode;
}

const NO_DATA = {};

export const drawWith =
  (renderers: Renderers, outside: Element) =>
  (body: Body, usual: ReactNode): ReactNode => {
    const kind = body.contentKind;
    // The sender chooses the kind, so it could be the name of an inherited property, such as "constructor".
    const Renderer = kind && Object.hasOwn(renderers, kind) && renderers[kind];
    return Renderer ? <Guarded Renderer={Renderer} body={body} outside={outside} usual={usual} /> : usual;
  };

/**
 * Error boundary that shows the message's text while the renderer loads or after it has thrown. It retries when the
 * message is edited or the renderer changes.
 */
class Guarded extends Component<Drawing, { hasFailed: boolean }> {
  override state = { hasFailed: false };

  static getDerivedStateFromError(): { hasFailed: boolean } {
    return { hasFailed: true };
  }

  override componentDidUpdate(before: Drawing, { hasFailed }: { hasFailed: boolean }): void {
    const { Renderer, body } = this.props;
    const hasChanged = Renderer !== before.Renderer || body.data !== before.body.data || body.text !== before.body.text;
    if (hasFailed && hasChanged) this.setState({ hasFailed: false });
  }

  override render(): ReactNode {
    if (this.state.hasFailed) return this.props.usual;
    return (
      <Suspense fallback={this.props.usual}>
        <Slotted {...this.props} />
      </Suspense>
    );
  }
}

function Slotted({ Renderer, body: { group, sender, text, data = NO_DATA, message }, outside }: Drawing) {
  // The slot needs a unique name, because a message can be on the screen twice: in the timeline and in its thread.
  const name = useId();
  const drawn = <Renderer group={group} sender={sender} text={text} data={data} message={message} />;
  return <slot name={name}>{createPortal(<div slot={name}>{drawn}</div>, outside)}</slot>;
}
