/** Makes the recovery key of a backup in the browser, so that no node ever has its secret half. Both halves are keys of `age`. */

export interface RecoveryKey {
  readonly secret: string;
  readonly publicKey: string;
}

const ALPHABET = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";
const GENERATOR = [0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3];

/** Bech32, as BIP 173 defines it. */
function bech32(prefix: string, bytes: Uint8Array): string {
  const bits = [...bytes].map((byte) => byte.toString(2).padStart(8, "0")).join("");
  const data = (bits.match(/.{1,5}/g) ?? []).map((group) => Number.parseInt(group.padEnd(5, "0"), 2));
  const codes = [...prefix].map((letter) => letter.charCodeAt(0));
  let sum = 1;
  for (const value of [
    ...codes.map((code) => code >> 5),
    0,
    ...codes.map((code) => code & 31),
    ...data,
    0,
    0,
    0,
    0,
    0,
    0,
  ]) {
    const top = sum >> 25;
    sum = GENERATOR.reduce(
      (next, term, bit) => ((top >> bit) & 1 ? next ^ term : next),
      ((sum & 0x1ffffff) << 5) ^ value,
    );
  }
  const checksum = [25, 20, 15, 10, 5, 0].map((shift) => ((sum ^ 1) >> shift) & 31);
  return `${prefix}1${[...data, ...checksum].map((value) => ALPHABET[value]).join("")}`;
}

/** Fails in a browser without X25519, and on a page without HTTPS. */
export async function newRecoveryKey(): Promise<RecoveryKey> {
  const pair = (await crypto.subtle.generateKey("X25519", true, ["deriveBits"])) as CryptoKeyPair;
  const { d = "" } = await crypto.subtle.exportKey("jwk", pair.privateKey);
  const secret = Uint8Array.from(atob(d.replaceAll("-", "+").replaceAll("_", "/")), (byte) => byte.charCodeAt(0));
  const publicKey = new Uint8Array(await crypto.subtle.exportKey("raw", pair.publicKey));
  return { secret: bech32("age-secret-key-", secret).toUpperCase(), publicKey: bech32("age", publicKey) };
}

/** The content of a file for `folkmoot restore --key`. */
export const keyFile = (key: RecoveryKey, url: string): string =>
  `# The recovery key of the Folkmoot backup in ${url}\n${key.secret}\n`;
