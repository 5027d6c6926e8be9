/** npm's `oidc-provider` on loopback, over TLS with an authority of its own. A test holds its keys, and can make it hang or go away. */
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { exportJWK, generateKeyPair, type JWTPayload, SignJWT } from "jose";
import Provider from "oidc-provider";
import { ask } from "../http-client.ts";

const CLIENT_ID = "muster";
const ARTIFACTS = ["AccessToken", "DeviceCode", "Grant", "IdToken", "Interaction", "RefreshToken", "Session"];
const LOGIN_FORM = '<!doctype html><form><label>User <input name="user"></label><button>Sign in</button></form>';

export async function createSigningKey(kid: string) {
  const pair = await generateKeyPair("RS256", { extractable: true });
  return { ...pair, kid, jwk: { ...(await exportJWK(pair.privateKey)), kid } };
}

/** `accounts`: the claims of each person, which a test may change. */
export async function startNpmProvider(redirectUris: string[], accounts: Record<string, object>) {
  const folder = mkdtempSync(join(tmpdir(), "muster-provider-"));
  const [ca, keyFile] = [join(folder, "certificate.pem"), join(folder, "key.pem")];
  const request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 1 -subj /CN=provider";
  await execa("openssl", [
    ...request.split(" "),
    "-addext",
    "subjectAltName=DNS:localhost",
    "-keyout",
    keyFile,
    "-out",
    ca,
  ]);
  const server = createServer({ cert: readFileSync(ca), key: readFileSync(keyFile) });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const issuer = `https://localhost:${(server.address() as AddressInfo).port}`;
  let key = await createSigningKey("first");
  const createProvider = () =>
    new Provider(issuer, {
      clients: [
        {
          ...{ client_id: CLIENT_ID, token_endpoint_auth_method: "none", redirect_uris: redirectUris },
          grant_types: ["authorization_code", "refresh_token", "urn:ietf:params:oauth:grant-type:device_code"],
        },
      ],
      jwks: { keys: [key.jwk] },
      cookies: { keys: ["for a test"] },
      claims: { profile: ["preferred_username", "groups"], email: ["email"] },
      features: { devInteractions: { enabled: false }, deviceFlow: { enabled: true } },
      ttl: Object.fromEntries(ARTIFACTS.map((name) => [name, 600])),
      issueRefreshToken: () => true,
      findAccount: (_: unknown, sub: string) =>
        accounts[sub] && { accountId: sub, claims: () => ({ sub, ...accounts[sub] }) },
    });
  let provider = createProvider();
  const state = { hangs: false };
  async function interact(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const accountId = new URL(request.url ?? "", issuer).searchParams.get("user");
    if (!accountId) return void response.setHeader("content-type", "text/html").end(LOGIN_FORM);
    const grant = new provider.Grant({ accountId, clientId: CLIENT_ID });
    grant.addOIDCScope("openid profile email");
    await provider.interactionFinished(request, response, {
      login: { accountId },
      consent: { grantId: await grant.save() },
    });
  }
  server.on("request", (request, response) => {
    if (!state.hangs)
      void (request.url?.startsWith("/interaction/") ? interact : provider.callback())(request, response);
  });
  const stop = (): void => {
    server.close();
    server.closeAllConnections();
  };
  return {
    state,
    stop,
    config: { issuer, clientId: CLIENT_ID, ca },
    getKey: () => key,
    async rotateKey(): Promise<void> {
      key = await createSigningKey("second");
      provider = createProvider();
    },
    /** A JWT for Muster that is valid for ten minutes, unless `claims` says otherwise. */
    sign(claims: JWTPayload, by = key): Promise<string> {
      const iat = Math.floor(Date.now() / 1_000);
      const payload = { iss: issuer, aud: CLIENT_ID, iat, exp: iat + 600, ...claims };
      return new SignJWT(payload).setProtectedHeader({ alg: "RS256", kid: by.kid }).sign(by.privateKey);
    },
    /** Goes through the provider's pages as this person. Returns the address to which it sends them last. */
    async visit(start: string, user: string): Promise<URL> {
      const cookies = new Map<string, string>();
      let [url, form] = [new URL(start), ""];
      while (url.origin === issuer) {
        if (url.pathname.startsWith("/interaction/")) url.searchParams.set("user", user);
        const headers = {
          cookie: [...cookies.values()].join("; "),
          "content-type": "application/x-www-form-urlencoded",
        };
        const answer = await ask(url.href, { headers, ...(form && { method: "POST", body: form }) });
        for (const [pair = ""] of answer.headers["set-cookie"]?.map((one) => one.split(";")) ?? [])
          cookies.set(pair.split("=")[0] ?? "", pair);
        const fields = [...answer.text.matchAll(/type="hidden" name="(\w+)" value="([^"]*)"/g)];
        form = answer.headers.location ? "" : fields.map(([, name, value]) => `${name}=${value}`).join("&");
        if (!answer.headers.location && form === "") break;
        url = new URL(answer.headers.location ?? url.pathname, url);
      }
      return url;
    },
    [Symbol.dispose](): void {
      stop();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

export type NpmProvider = Awaited<ReturnType<typeof startNpmProvider>>;
