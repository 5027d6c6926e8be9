/**
 * Joins a fleet with a token: a host, a person or a further controller. The private key is made here and never sent; the secret is sent only
 * after the server has shown the authority that the token names.
 */
import { createPublicKey, generateKeyPairSync, X509Certificate } from "node:crypto";
import { accessSync, constants, existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import { connect, type PeerCertificate } from "node:tls";
import { ENDPOINT } from "../config/endpoint.ts";
import type { TlsConfig } from "../config/parts.ts";
import { MusterError } from "../errors.ts";
import { DIRECT, fromServiceError, trustControllers } from "../grpc/channel.ts";
import { isSocket } from "../grpc/unix-socket.ts";
import { replaceFileSync } from "../replace-file.ts";
import { describeError } from "../text.ts";
import type { JoinResponse } from "../wire/generated/muster/controller/v1/JoinResponse.ts";
import { JoiningClient } from "../wire/joining-client.ts";
import type { Identity } from "./identity.ts";
import { authorityHash, parseToken } from "./join-token.ts";

const CONNECT_WITHIN_MS = 10_000;
/** Issuing the first certificate loads a library, on a busy machine for seconds. */
const JOIN_WITHIN_MS = 60_000;

export interface JoinRequest {
  /** HOST:PORT of a controller. */
  readonly controller: string;
  readonly token: string;
  readonly kind: Identity["kind"];
  readonly name: string;
  /** Where certificate, key and authority go. Existing ones are replaced, all together, after everything worked. */
  readonly files: TlsConfig;
  /** Tries again with the same key, by which a token for many hosts recognizes a host whose answer was lost. */
  readonly keepsKey?: boolean;
  /** Keeps what else the answer brings. Called before the certificate is there, which says that this host has joined. */
  readonly keep?: (joined: JoinResponse) => void;
}

/** Throws MusterError: controller-away, not-allowed, bad-input. Then nothing has changed here. */
export async function joinFleet({
  controller,
  token,
  kind,
  name,
  files,
  keep,
  keepsKey,
}: JoinRequest): Promise<JoinResponse> {
  if (!ENDPOINT.test(controller) || isSocket(controller))
    throw new MusterError(
      "bad-input",
      `"${controller}" is not a controller address: write HOST:PORT, e.g. db-admin:7410`,
    );
  const { authority, secret } = parseToken(token);
  makeWritable(dirname(files.cert));
  const found = await presentedAuthority(controller);
  if (authorityHash(found) !== authority)
    throw new MusterError(
      "not-allowed",
      `${controller} is not of the fleet that the token is for; nothing was sent to it`,
    );
  const pendingFile = `${files.key}.pending`;
  const privateKey = keepsKey ? loadPendingKey(pendingFile) : createKey();
  const publicKey = createPublicKey(privateKey);
  const request = { secret, kind, name, publicKey: publicKey.export({ type: "spki", format: "der" }) };
  const joined = await callJoin(controller, Buffer.from(found.toString()), request);
  replaceFileSync(files.ca, joined.authority);
  replaceFileSync(files.key, privateKey);
  keep?.(joined);
  replaceFileSync(files.cert, joined.certificate);
  rmSync(pendingFile, { force: true });
  return joined;
}

const createKey = (): string =>
  generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey.export({ type: "pkcs8", format: "pem" }).toString();

function loadPendingKey(file: string): string {
  if (!existsSync(file)) replaceFileSync(file, createKey());
  return readFileSync(file, "utf8");
}

/** Before the secret is sent, because it works only once. */
function makeWritable(folder: string): void {
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    accessSync(folder, constants.W_OK);
  } catch (error) {
    throw new MusterError(
      "bad-input",
      `cannot write there, so that nothing was sent; join as root: ${(error as Error).message}`,
    );
  }
}

/** Whatever the server shows: unverified until its hash is compared. */
export function presentedAuthority(controller: string): Promise<X509Certificate> {
  const { host, port } = hostAndPort(controller);
  return new Promise((resolve, reject) => {
    const unavailable = (why: string) =>
      reject(new MusterError("controller-away", `no controller answers at ${controller}: ${why}`));
    const socket = connect({ host, port, rejectUnauthorized: false, ALPNProtocols: ["h2"] });
    socket.setTimeout(CONNECT_WITHIN_MS, () => socket.destroy(new Error("no answer")));
    socket.once("error", (error) => unavailable(describeError(error)));
    socket.once("secureConnect", () => {
      const last = issuerOf(socket.getPeerCertificate(true));
      socket.destroy();
      if (last) resolve(last);
      else unavailable("it shows no authority");
    });
  });
}

/** The last certificate of the chain. */
function issuerOf(certificate: PeerCertificate & { issuerCertificate?: PeerCertificate }): X509Certificate | null {
  const issuer = certificate.issuerCertificate;
  return issuer?.raw ? new X509Certificate(issuer.raw) : null;
}

export const openJoining = (controller: string, authority: Buffer): InstanceType<typeof JoiningClient> =>
  new JoiningClient(controller, trustControllers(authority), {
    ...DIRECT,
    "grpc.ssl_target_name_override": "muster.invalid",
  });

function callJoin(
  controller: string,
  authority: Buffer,
  request: { secret: string; kind: string; name: string; publicKey: Buffer },
): Promise<JoinResponse> {
  const client = openJoining(controller, authority);
  return new Promise<JoinResponse>((resolve, reject) => {
    client.join(request, { deadline: Date.now() + JOIN_WITHIN_MS }, (error, response) =>
      response ? resolve(response) : reject(fromServiceError(error, "controller-away")),
    );
  }).finally(() => client.close());
}

function hostAndPort(address: string): { host: string; port: number } {
  const colon = address.lastIndexOf(":");
  return { host: address.slice(0, colon).replace(/^\[|\]$/g, ""), port: Number(address.slice(colon + 1)) };
}
