/** The buttons that lead to the providers, and what to say when a provider fails. */
import { Button } from "../parts/button.tsx";
import { call, type Methods, Refusal, type SignedIn } from "./api.ts";
import { problemOf, useAccountWork } from "./form.tsx";
import { goToProvider } from "./providers.ts";
import { words } from "./texts.ts";

/**
 * Returns the text for a failed sign-in at an identity provider. Except for well-known errors it quotes the node's
 * message, which alone says what went wrong.
 */
export function providerProblem(error: unknown): string {
  const known = ["no_answer", "user_disabled", "too_many_requests", "link_ended"];
  const isKnown = !(error instanceof Refusal) || known.includes(error.name);
  return isKnown ? problemOf(error) : words().providerFailed(error.message);
}

/**
 * Finishes a sign-in at an identity provider. If the URL contains an invitation link, a new account gets that link's
 * kind of user and its expiry.
 */
export function finishAtProvider(proof: object): Promise<SignedIn> {
  const link = /^#(?:\/|join=)?([^/=]*\.[^/=]*)(?:\/|$)/.exec(location.hash)?.[1];
  return call("sign-in/providers/finish", { ...proof, link });
}

export function ProviderButtons({ providers }: Pick<Methods, "providers">) {
  const { run, isBusy, problem } = useAccountWork(providerProblem);
  if (providers.length === 0) return null;
  return (
    <div className="other-ways">
      {providers.map(({ name, label }) => (
        <Button
          key={name}
          label={words().signInWith(label || name)}
          aria-disabled={isBusy}
          onClick={() => run(() => goToProvider(name, "app"))}
        />
      ))}
      {problem}
    </div>
  );
}
