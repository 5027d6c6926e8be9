/** The client's side of SCRAM-SHA-256 (RFC 5802, RFC 7677). */
import { createHash, createHmac, pbkdf2, randomBytes } from "node:crypto";
import { promisify } from "node:util";

/** Fewer would let the server guess the password cheaply; more would occupy the agent. */
const ITERATIONS = { min: 4096, max: 1_000_000 };

/** Deriving the key costs more than the rest of a probe. */
let lastKey: { readonly of: string; readonly key: Buffer } | null = null;

/** `exchange` sends a message and returns the server's. Throws unless the server proves that it knows the password too. */
export async function proveWithScram(
  user: string,
  password: string,
  exchange: (message: string) => Promise<string>,
  nonce: string = randomBytes(24).toString("base64"),
): Promise<void> {
  const first = `n=${user.replaceAll("=", "=3D").replaceAll(",", "=2C")},r=${nonce}`;
  const challenge = await exchange(`n,,${first}`);
  const [, nonces = "", salt = "", count] = /^r=([^,]+),s=([^,]+),i=(\d+)/.exec(challenge) ?? [];
  const iterations = Number(count);
  if (!nonces.startsWith(nonce)) throw new Error("its login challenge is invalid");
  if (iterations < ITERATIONS.min || iterations > ITERATIONS.max)
    throw new Error(`it asks for ${iterations} SCRAM iterations, not ${ITERATIONS.min} to ${ITERATIONS.max}`);

  const key = await deriveKey(preparePassword(password), salt, iterations);
  const final = `c=biws,r=${nonces}`;
  const transcript = `${first},${challenge},${final}`;
  const clientKey = sign(key, "Client Key");
  const signature = sign(createHash("sha256").update(clientKey).digest(), transcript);
  const proof = Buffer.from(clientKey.map((byte, i) => byte ^ signature.readUInt8(i)));
  const [verifier] = (await exchange(`${final},p=${proof.toString("base64")}`)).split(",", 1);
  if (verifier !== `v=${sign(sign(key, "Server Key"), transcript).toString("base64")}`)
    throw new Error("it did not prove that it knows the password");
}

const sign = (key: Buffer, text: string): Buffer => createHmac("sha256", key).update(text).digest();

/** The mappings of SASLprep. What SASLprep prohibits is in no password that a server has accepted. */
const preparePassword = (password: string): string =>
  password
    .replaceAll(/[\u1680\u200b]/g, " ")
    .replaceAll(/[\u00ad\u1806\u2060\ufeff]|\u034f|[\u180b-\u180d]|\u200c|\u200d|[\ufe00-\ufe0f]/g, "")
    .normalize("NFKC");

async function deriveKey(password: string, salt: string, iterations: number): Promise<Buffer> {
  const of = `${iterations},${salt},${password}`;
  if (lastKey?.of !== of)
    lastKey = { of, key: await promisify(pbkdf2)(password, Buffer.from(salt, "base64"), iterations, 32, "sha256") };
  return lastKey.key;
}
