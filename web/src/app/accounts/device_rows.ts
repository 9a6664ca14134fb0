/** Joins the sessions of an account with the devices that have the user's keys. */
import type { KeyDevice } from "../sdk.ts";

/** A session of the account, as the node lists it. */
export interface SignedInDevice {
  readonly id: string;
  readonly device: string;
  readonly createdAt: number;
  readonly usedAt: number;
  readonly current: boolean;
}

/** A row in the list of devices. It has a session, encryption keys, or both. */
export interface DeviceRow {
  readonly key: string;
  readonly name: string;
  /** Tells rows with the same name apart; it starts at 1. Undefined if no other row has this name. */
  readonly number: number | undefined;
  readonly isThis: boolean;
  readonly session: SignedInDevice | undefined;
  readonly keys: KeyDevice | undefined;
}

/**
 * Pairs sessions with the devices that have keys. Each such device gets a row of its own, whatever session the node
 * reports for it.
 */
export function deviceRows(sessions: readonly SignedInDevice[], devices: readonly KeyDevice[]): DeviceRow[] {
  const belongs = ({ isThis, session }: KeyDevice, { id, current }: SignedInDevice): boolean =>
    isThis || current ? isThis && current : session === BigInt(`0x${id}`);
  const rows = sessions.map((session) => {
    const keys = devices.findLast((device) => belongs(device, session));
    return { key: session.id, name: session.device, isThis: session.current, session, keys };
  });
  const others = devices
    .filter((device) => !rows.some(({ keys }) => keys === device))
    .map((keys) => ({ key: `keys ${keys.id}`, name: keys.name, isThis: keys.isThis, session: undefined, keys }));
  const all = [...rows, ...others];
  return all.map((row) => {
    const namesakes = all.filter(({ name }) => name === row.name);
    return { ...row, number: namesakes.length > 1 ? namesakes.indexOf(row) + 1 : undefined };
  });
}
