/** The return from a provider while a user is signed in: they attach it, or it signs somebody in. */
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
