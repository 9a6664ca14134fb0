import { Icon } from "../parts/icon.tsx";
import { t } from "../preferences.ts";
import { isEncrypted } from "../sdk.ts";

/** The lock icon beside the name of an encrypted conversation. */
export function Lock({ group }: { group: string }) {
  return (
    isEncrypted(group) && (
      <span className="lock" role="img" aria-label={t.encrypted} title={t.encrypted}>
        <Icon name="lock" size={12} />
      </span>
    )
  );
}
