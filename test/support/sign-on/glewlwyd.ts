/** Debian's Glewlwyd on loopback, with a client that has a secret. It is set up through its own API. */
import { generateKeyPairSync } from "node:crypto";
import {
  copyFileSync,
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, resolve } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { execa } from "execa";
import { expect, onTestFinished, vi } from "vitest";
import { ask, cookieOf } from "../http-client.ts";
import { freePorts } from "../nats.ts";
import { createTemporaryFolder } from "../temporary-folder.ts";

const TREE = join(import.meta.dirname, "../../../.tools/glewlwyd/tree");
export const hasGlewlwyd = existsSync(TREE);
export const PASSWORD = "a long password";
const SECRET = "the client's secret";
const TYPES = { html: "text/html", css: "text/css", js: "application/javascript", json: "application/json" };

/** The package's links lead to where its dependencies would be installed. */
function copyResolved(from: string, to: string): void {
  const entry = readdirSync(dirname(from), { withFileTypes: true }).find(({ name }) => from.endsWith(`/${name}`));
  if (entry?.isSymbolicLink()) {
    const installed = resolve(dirname(from).replace(TREE, ""), readlinkSync(from));
    const target = [join(TREE, installed), installed].find(
      (path) => existsSync(dirname(path)) && readdirSync(dirname(path)).some((name) => path.endsWith(`/${name}`)),
    );
    if (target) copyResolved(target, to);
  } else if (statSync(from).isDirectory()) {
    mkdirSync(to);
    for (const name of readdirSync(from)) copyResolved(join(from, name), join(to, name));
  } else copyFileSync(from, to);
}

function writeSettings(folder: string, port: number): string {
  const modules = {
    user: "user",
    user_middleware: "user_middleware",
    client: "client",
    user_auth_scheme: "scheme",
    plugin: "plugin",
  };
  const types = Object.entries(TYPES).map(([name, type]) => `{ extension = ".${name}"; mime_type = "${type}"; }`);
  const paths = Object.entries(modules).map(([key, name]) => {
    const path = join(TREE, "usr/lib/glewlwyd", name);
    return `${key}_module_path = "${existsSync(path) ? path : join(folder, "none")}"`;
  });
  mkdirSync(join(folder, "none"));
  const text = `port = ${port}
bind_address = "127.0.0.1"
external_url = "http://localhost:${port}"
login_url = "login.html"
api_prefix = "api"
static_files_path = "${folder}/webapp/"
static_files_mime_types = (${types.join(", ")})
log_mode = "console"
log_level = "ERROR"
cookie_secure = 0
admin_scope = "g_admin"
profile_scope = "g_profile"
hash_algorithm = "SHA512"
database = { type = "sqlite3"; path = "${folder}/glewlwyd.db"; }
${paths.join("\n")}
`;
  writeFileSync(join(folder, "glewlwyd.conf"), text);
  return join(folder, "glewlwyd.conf");
}

/** It ends with the test. */
export async function startGlewlwyd(redirectUris: string[]) {
  const folder = createTemporaryFolder();
  const [port = 0] = await freePorts(1);
  const url = `http://localhost:${port}`;
  copyResolved(join(TREE, "usr/share/glewlwyd/webapp"), join(folder, "webapp"));
  rmSync(join(folder, "webapp/config.json"), { recursive: true, force: true });
  copyFileSync(join(TREE, "usr/share/glewlwyd/templates/config.json"), join(folder, "webapp/config.json"));
  const database = new DatabaseSync(join(folder, "glewlwyd.db"));
  database.exec(readFileSync(join(TREE, "usr/share/dbconfig-common/data/glewlwyd/install/sqlite3"), "utf8"));
  database.exec(`UPDATE g_user_module_instance
    SET gumi_parameters = json_set(gumi_parameters, '$."data-format".groups', json('{"multiple":true,"read":true,"write":true}'))`);
  database.close();
  const env = { LD_LIBRARY_PATH: globSync(`${TREE}/{usr/,}lib/*-linux-gnu`).join(":") };
  const server = execa(join(TREE, "usr/bin/glewlwyd"), [`--config-file=${writeSettings(folder, port)}`], {
    env,
    reject: false,
    stdio: ["ignore", "inherit", "inherit"],
  });
  onTestFinished(() => void server.kill("SIGKILL"));

  const admin = { username: "admin", password: "password" };
  const cookie = cookieOf(
    await vi.waitFor(() => ask(`${url}/api/auth/`, { method: "POST", body: admin }), { timeout: 60_000 }),
  );
  const call = async (method: string, path: string, body: object): Promise<void> => {
    const { status, text } = await ask(`${url}/api${path}`, { method, body, headers: { cookie } });
    expect(status, `${path}: ${text}`).toBe(200);
  };
  const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const issuer = `${url}/api/oidc`;
  const parameters = {
    ...{ iss: issuer, "jwt-type": "rsa", "jwt-key-size": "256", "jwks-show": true, "subject-type": "public" },
    ...{
      key: privateKey.export({ type: "pkcs8", format: "pem" }),
      cert: publicKey.export({ type: "spki", format: "pem" }),
    },
    ...{
      "access-token-duration": 3_600,
      "refresh-token-duration": 86_400,
      "code-duration": 600,
      "refresh-token-rolling": true,
    },
    ...Object.fromEntries(["code", "refresh", "device", "id-token"].map((type) => [`auth-type-${type}-enabled`, true])),
    ...{ "device-authorization-expiration": 600, "device-authorization-interval": 1, "pkce-allowed": true },
    ...{ "allowed-scope": ["openid"], "email-claim": "mandatory" },
    claims: [{ name: "groups", "user-property": "groups", type: "string", mandatory: true }],
  };
  await call("POST", "/mod/plugin/", { module: "oidc", name: "oidc", display_name: "OpenID Connect", parameters });
  await call("PUT", "/scope/openid", {
    display_name: "OpenID",
    password_required: true,
    password_max_age: 0,
    scheme: {},
  });
  await call("POST", "/client/", {
    ...{ client_id: "muster", name: "Muster", enabled: true, confidential: true, password: SECRET, scope: [] },
    ...{ redirect_uri: redirectUris, token_endpoint_auth_method: ["client_secret_post"] },
    authorization_type: ["code", "refresh_token", "device_authorization"],
  });
  const clientSecretFile = join(folder, "secret");
  writeFileSync(clientSecretFile, `${SECRET}\n`);
  const known = new Set<string>();
  return {
    config: { issuer, clientId: "muster", clientSecretFile, scopes: [] },
    async setGroups(username: string, groups: string[]): Promise<void> {
      const user = {
        username,
        email: `${username}@example.com`,
        enabled: true,
        scope: ["openid", "g_profile"],
        password: PASSWORD,
        groups,
      };
      await (known.has(username) ? call("PUT", `/user/${username}`, user) : call("POST", "/user/", user));
      known.add(username);
    },
  };
}
