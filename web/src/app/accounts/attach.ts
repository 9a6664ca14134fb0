/**
 * Handles the redirect back from an identity provider: `finishAttaching` links the provider to the signed-in user's
 * account, and `finishSignIn` signs somebody in.
 */
import { tell } from "../parts/popover.tsx";
import { t } from "../preferences.ts";
import { call, type SignedIn } from "./api.ts";
import { finishAtProvider, providerProblem } from "./provider_buttons.tsx";
import { words } from "./texts.ts";

export async function finishAttaching(proof: object): Promise<void> {
  tell(
    await call("sign-in/providers/attach", proof).then(() => words().providerAttached, providerProblem),
    undefined,
    t.close,
  );
}

export async function finishSignIn(proof: object, onSignedIn: (answer: SignedIn) => Promise<void>): Promise<void> {
  await finishAtProvider(proof).then(onSignedIn, (error: unknown) => tell(providerProblem(error), undefined, t.close));
}
