/**
 * Calls the site's OpenID Connect provider. Nothing is asked before somebody logs in, so the controller starts without it. An error quotes
 * the provider's words, and never a token or a code.
 */
import { createRemoteJWKSet, errors, customFetch as fetchOfKeys, type JWTPayload, jwtVerify } from "jose";
import * as oidc from "openid-client";
import { Agent, fetch } from "undici";
import { LONGEST_SESSION_MS, type OidcConfig } from "../../../shared/config/oidc.ts";
import { readText } from "../../../shared/document/read-text.ts";
import { MusterError } from "../../../shared/errors.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { readSecret } from "../../runtime/agents/call-outside.ts";
import { type Claims, isIncomplete } from "./read-profile.ts";

/** A person waits for the answer. */
const ANSWER_WITHIN_MS = 5_000;
const ANSWER_BYTES = 1024 * 1024;
/** A token with an unknown key has the keys read again, but a stranger must not make the controller ask all the time. */
const KEYS_PAUSE_MS = 2_000;
/** A key that the provider has withdrawn counts no longer than this, unless the provider is down. */
const KEYS_RENEWED_MS = 5 * 60_000;
const CLOCK_TOLERANCE_S = 30;
/** Some providers give their tokens a day. More than that counts as endless. */
const LONGEST_TOKEN_MS = 25 * 3_600_000;
/** With a symmetric algorithm, anybody who knows the public key could sign. */
const ALGORITHMS = ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA"];
const QUOTED_CHARACTERS = 300;

/** What ties the provider's answer to the browser that asked. */
export interface LoginAttempt {
  readonly state: string;
  readonly nonce: string;
  readonly verifier: string;
}

export interface Granted {
  readonly claims: Claims;
  readonly refreshToken: string | undefined;
}

export interface DeviceLogin {
  readonly url: string;
  readonly code: string;
  wait(signal: AbortSignal): Promise<Granted>;
}

interface Connection {
  readonly metadata: oidc.ServerMetadata;
  readonly keys: ReturnType<typeof createRemoteJWKSet>;
  readonly fetch: oidc.CustomFetch;
}

/** All methods throw MusterError: provider-away, no-session. */
export class Provider {
  readonly #config: OidcConfig;
  readonly #stopping: AbortSignal;
  readonly #scope: string;
  #connection: Promise<Connection> | undefined;

  constructor(config: OidcConfig, stopping: AbortSignal) {
    this.#config = config;
    this.#stopping = stopping;
    this.#scope = [...new Set(["openid", ...config.scopes])].join(" ");
  }

  /** `url`: where the browser goes. */
  beginLogin(redirectUri: string): Promise<{ readonly url: string; readonly attempt: LoginAttempt }> {
    return this.#call(async (client) => {
      const attempt = { state: oidc.randomState(), nonce: oidc.randomNonce(), verifier: oidc.randomPKCECodeVerifier() };
      const { href } = oidc.buildAuthorizationUrl(client, {
        redirect_uri: redirectUri,
        scope: this.#scope,
        state: attempt.state,
        nonce: attempt.nonce,
        code_challenge: await oidc.calculatePKCECodeChallenge(attempt.verifier),
        code_challenge_method: "S256",
      });
      return { url: href, attempt };
    });
  }

  /** `returnedTo`: the redirect URI, with the provider's answer as its query. */
  finishLogin(returnedTo: URL, { state, nonce, verifier }: LoginAttempt): Promise<Granted> {
    const checks = { expectedState: state, expectedNonce: nonce, pkceCodeVerifier: verifier };
    return this.#call(async (client) =>
      this.#read(client, await oidc.authorizationCodeGrant(client, returnedTo, checks)),
    );
  }

  beginDeviceLogin(): Promise<DeviceLogin> {
    return this.#call(async (client) => {
      if (!client.serverMetadata().device_authorization_endpoint)
        throw new MusterError("no-session", `${this.#host} does not offer the device flow, which muster login needs`);
      const begun = await oidc.initiateDeviceAuthorization(client, { scope: this.#scope });
      const wait = (left: AbortSignal): Promise<Granted> => {
        const signal = AbortSignal.any([left, AbortSignal.timeout(Math.ceil(begun.expires_in * 1_000))]);
        return this.#call(async () => {
          const tokens = await oidc.pollDeviceAuthorizationGrant(client, begun, {}, { signal }).catch((error) => {
            throw signal.aborted ? new MusterError("no-session", "the login was not confirmed in time") : error;
          });
          return await this.#read(client, tokens);
        });
      };
      return { url: begun.verification_uri_complete ?? begun.verification_uri, code: begun.user_code, wait };
    });
  }

  /** Null if the provider says that the login has ended. */
  refresh(before: Granted & { readonly refreshToken: string }): Promise<Granted | null> {
    return this.#call(async (client) => {
      try {
        const tokens = await oidc.refreshTokenGrant(client, before.refreshToken);
        const { claims } = await this.#read(client, tokens, before.claims);
        return { claims, refreshToken: tokens.refresh_token ?? before.refreshToken };
      } catch (error) {
        if (error instanceof oidc.ResponseBodyError && error.error === "invalid_grant") return null;
        throw error;
      }
    });
  }

  /** Returns the claims of a JWT that the provider has signed for this client. */
  verify(token: string): Promise<JWTPayload & { readonly exp: number }> {
    return this.#call(async (_, { metadata, keys }) => {
      const { payload } = await jwtVerify(token, keys, {
        issuer: metadata.issuer,
        audience: this.#config.clientId,
        algorithms: ALGORITHMS,
        requiredClaims: ["sub", "exp"],
        maxTokenAge: LONGEST_SESSION_MS / 1_000,
        clockTolerance: CLOCK_TOLERANCE_S,
      });
      const { exp = Number.POSITIVE_INFINITY } = payload;
      if (exp * 1_000 > Date.now() + LONGEST_TOKEN_MS)
        throw new MusterError("no-session", "the token is refused: it is valid for more than a day");
      return { ...payload, exp };
    });
  }

  get #host(): string {
    return new URL(this.#config.issuer).host;
  }

  /** `earlier`: the claims of the login that is refreshed, for which a provider need not send an ID token again. */
  async #read(client: oidc.Configuration, tokens: oidc.TokenEndpointResponse, earlier?: Claims): Promise<Granted> {
    const { id_token: idToken, access_token: accessToken, refresh_token: refreshToken } = tokens;
    if (!idToken && !earlier) throw new MusterError("no-session", `${this.#host} sent no ID token`);
    const claims = idToken
      ? await this.verify(idToken)
      : { iss: earlier?.iss, sub: earlier?.sub, iat: Date.now() / 1_000 };
    if (!isIncomplete(claims, this.#config.claims) || !client.serverMetadata().userinfo_endpoint)
      return { claims, refreshToken };
    return {
      claims: { ...(await oidc.fetchUserInfo(client, accessToken, String(claims.sub))), ...claims },
      refreshToken,
    };
  }

  async #call<T>(work: (client: oidc.Configuration, connection: Connection) => Promise<T>): Promise<T> {
    const { clientId, clientSecretFile, issuer } = this.#config;
    try {
      this.#connection ??= this.#connect().catch((error: unknown) => {
        this.#connection = undefined;
        throw this.#explain(error, true);
      });
      const connection = await this.#connection;
      // The secret is read at each use, so that a new one needs no restart.
      const login = clientSecretFile ? oidc.ClientSecretPost(readSecret(clientSecretFile)) : oidc.None();
      const client = new oidc.Configuration(connection.metadata, clientId, undefined, login);
      client[oidc.customFetch] = connection.fetch;
      client.timeout = ANSWER_WITHIN_MS / 1_000;
      if (issuer.startsWith("http:")) oidc.allowInsecureRequests(client);
      return await work(client, connection);
    } catch (error) {
      throw this.#explain(error, false);
    }
  }

  async #connect(): Promise<Connection> {
    const { issuer, clientId, ca } = this.#config;
    const dispatcher = new Agent({ connect: ca ? { ca: readText(ca) } : {}, maxResponseSize: ANSWER_BYTES });
    const send = async (url: string, options: object): Promise<Response> => {
      try {
        const answer = await fetch(url, { ...options, dispatcher });
        if (answer.status >= 500) throw new Error(`status ${answer.status}`);
        const { status, headers } = answer;
        return new Response(await answer.arrayBuffer(), { status, headers: [...headers] });
      } catch (error) {
        throw new MusterError(
          "provider-away",
          `${new URL(url).host} does not answer: ${listCauses(error).at(-1)?.message}`,
        );
      }
    };
    const found = await oidc.discovery(new URL(issuer), clientId, undefined, undefined, {
      [oidc.customFetch]: send,
      timeout: ANSWER_WITHIN_MS / 1_000,
      execute: issuer.startsWith("http:") ? [oidc.allowInsecureRequests] : [],
    });
    const metadata = found.serverMetadata();
    const keys = createRemoteJWKSet(new URL(metadata.jwks_uri ?? ""), {
      [fetchOfKeys]: send,
      timeoutDuration: ANSWER_WITHIN_MS,
      cooldownDuration: KEYS_PAUSE_MS,
      // Known keys go on working while the provider is down.
      cacheMaxAge: Number.POSITIVE_INFINITY,
    });
    const renewing = setInterval(() => keys.reload().catch(() => {}), KEYS_RENEWED_MS).unref();
    this.#stopping.addEventListener("abort", () => clearInterval(renewing), { once: true });
    return { metadata: { ...metadata }, keys, fetch: send };
  }

  #explain(error: unknown, isDiscovery: boolean): MusterError {
    const causes = listCauses(error);
    const own = causes.find((one) => one instanceof MusterError);
    if (own) return own;
    const { error: code, error_description: description } = Object(error);
    const words = typeof code === "string" ? [code, description] : causes.map(({ message }) => message);
    const quoted = sanitize([...new Set(words.filter(Boolean))].join(": ")).slice(0, QUOTED_CHARACTERS);
    if (isDiscovery) return new MusterError("provider-away", `the settings of ${this.#host} cannot be read: ${quoted}`);
    const what = error instanceof errors.JOSEError ? "the token is refused" : `the login at ${this.#host} has failed`;
    return new MusterError("no-session", `${what}: ${quoted}`);
  }
}

const listCauses = (error: unknown): Error[] => (error instanceof Error ? [error, ...listCauses(error.cause)] : []);
