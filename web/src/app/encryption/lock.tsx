import { Icon } from "../parts/icon.tsx";
import { t } from "../preferences.ts";
import { isEncrypted } from "../sdk.ts";

/** Stands beside the name of a conversation if that is encrypted. */
export function Lock({ group }: { group: string }) {
  return (
    isEncrypted(group) && (
      <span className="lock" role="img" aria-label={t.encrypted} title={t.encrypted}>
        <Icon name="lock" size={12} />
      </span>
    )
  );
}
