/** A passkey in software, which answers as a browser does. */
import { createHash, generateKeyPairSync, randomBytes, sign } from "node:crypto";
import type { Api } from "./api.ts";

const FLAGS = { verified: 0x05, withCredential: 0x45 };
const sha256 = (data: string | Buffer) => createHash("sha256").update(data).digest();
const hex = (text: string) => Buffer.from(text, "hex");
const text = (bytes: Buffer) => bytes.toString("base64url");

/** Adds a passkey to the account that is signed in at `app`. Returns a function that makes a proof with it. */
export async function addPasskey(app: Api, origin: string, label: string): Promise<() => Promise<object>> {
  const [id, { privateKey, publicKey }] = [randomBytes(16), generateKeyPairSync("ec", { namedCurve: "P-256" })];
  const clientData = (type: string, challenge: string) => Buffer.from(JSON.stringify({ type, challenge, origin }));
  const header = (flags: number) => Buffer.concat([sha256(new URL(origin).hostname), Buffer.of(flags, 0, 0, 0, 0)]);

  const { user, challenge } = (await app.prepare("/sign-in/passkeys/new")).publicKey;
  const point = publicKey.export({ format: "der", type: "spki" }).subarray(-64);
  // CBOR: a COSE key for ES256, and a map with `authData`.
  const key = [hex("a5010203262001215820"), point.subarray(0, 32), hex("225820"), point.subarray(32)];
  const data = Buffer.concat([header(FLAGS.withCredential), Buffer.alloc(16), Buffer.of(0, id.length), id, ...key]);
  const attestation = Buffer.concat([hex("a168"), Buffer.from("authData"), Buffer.of(0x58, data.length), data]);
  const response = {
    clientDataJSON: text(clientData("webauthn.create", challenge)),
    attestationObject: text(attestation),
  };
  await app.prepare("/sign-in/passkeys", { label, credential: { id: text(id), response } });

  return async () => {
    const asked = (await app.prepare("/sign-in/passkeys/challenge")).publicKey;
    const [client, authenticator] = [clientData("webauthn.get", asked.challenge), header(FLAGS.verified)];
    const signature = sign("sha256", Buffer.concat([authenticator, sha256(client)]), privateKey);
    return {
      id: text(id),
      response: {
        clientDataJSON: text(client),
        authenticatorData: text(authenticator),
        signature: text(signature),
        userHandle: user.id,
      },
    };
  };
}
