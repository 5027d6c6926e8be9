/**
 * Client and server of Muster's gRPC over real sockets, with a test implementation of the agent's service.
 */
import { copyFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type ServiceError, status } from "@grpc/grpc-js";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import type { TlsConfig } from "../../../shared/config/parts.ts";
import { InputError, MusterError } from "../../../shared/errors.ts";
import type { Admission } from "../../../shared/grpc/admission.ts";
import { channel, fromServiceError, type Secured } from "../../../shared/grpc/channel.ts";
import { streaming, unary } from "../../../shared/grpc/handlers.ts";
import { serve } from "../../../shared/grpc/server.ts";
import type { Caller } from "../../../shared/identity/caller.ts";
import { Certificates, type Expected } from "../../../shared/identity/certificates.ts";
import { AgentClient } from "../../../shared/wire/agent-client.ts";
import { type Authority, makeAuthority } from "../../support/certificates.ts";
import { temporarySocket } from "../../support/temporary-socket.ts";

const problems = [{ file: "a.yaml", line: 3, message: "wrong ü", fix: "mend" }];
const errors: Record<string, Error> = {
  mustered: new MusterError("other-digest", "digests differ: 1 ≠ 2"),
  input: new InputError(problems),
  "long-input": new InputError(Array(500).fill(problems[0])),
  fault: new Error("bug"),
};
const stopping: AbortController[] = [];
const closing: Promise<void>[] = [];
const clients: InstanceType<typeof AgentClient>[] = [];
afterEach(async () => {
  for (const client of clients.splice(0)) client.close();
  for (const controller of stopping.splice(0)) controller.abort();
  await Promise.all(closing.splice(0));
});

async function begin(address: string = temporarySocket(), tls?: TlsConfig) {
  const stop = new AbortController();
  stopping.push(stop);
  const faults: unknown[] = [];
  const handlers = {
    Describe: unary(
      (request: { fence?: { journal?: string } | null }) => {
        const error = errors[request.fence?.journal ?? ""];
        if (error) throw error;
        return { host: "h" };
      },
      (error) => faults.push(error),
    ),
    WatchCommand: streaming(
      async function* () {
        yield { offset: 1 };
        throw new MusterError("not-found", "gone");
      },
      () => {},
    ),
  };
  const service = { name: "muster.agent.v1.Agent", definition: AgentClient.service, handlers };
  const certificates = tls && new Certificates(tls);
  const callers: Caller[] = [];
  const admit: Admission = (_, caller) => {
    if (caller.is === "certified" && caller.identity.kind === "user")
      throw new MusterError("not-allowed", "no user may");
    callers.push(caller);
  };
  const served = await serve({ address, services: [service], certificates, admit, signal: stop.signal });
  closing.push(served.closed);
  return { served, stop, faults, callers, certificates };
}

function client(address: string, secured?: Secured) {
  const made = new AgentClient(...channel(address, secured));
  clients.push(made);
  return made;
}

function describeIt(from: InstanceType<typeof AgentClient>, journal = ""): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const deadline = Date.now() + 10_000;
    from.describe({ fence: { journal } }, { deadline }, (error, answer) => (error ? reject(error) : resolve(answer)));
  });
}

const mustered = (call: Promise<unknown>) => call.catch((error: unknown) => fromServiceError(error, "agent-away"));

test("serves on a socket and reports it", async () => {
  const { served } = await begin();
  expect(await describeIt(client(served.address))).toMatchObject({ host: "h" });
});

test("an error arrives unchanged", async () => {
  const { served, faults } = await begin();
  const from = client(served.address);
  expect(await mustered(describeIt(from, "mustered"))).toMatchObject({
    code: "other-digest",
    message: "digests differ: 1 ≠ 2",
  });
  expect(await mustered(describeIt(from, "input"))).toMatchObject({ code: "bad-input", problems });
  expect(await mustered(describeIt(from, "long-input"))).toMatchObject({ code: "bad-input" });
  expect(await mustered(describeIt(from, "fault"))).toMatchObject({ code: "internal" });
  expect(faults).toContain(errors.fault);
  expect(await describeIt(from)).toMatchObject({ host: "h" });
});

test("a request beyond the limits is bad input, and is neither decoded nor admitted", async () => {
  const { served, callers } = await begin();
  const refusal = { code: "bad-input", message: expect.stringMatching(/^journal has 200000 characters, more than/) };
  expect(await mustered(describeIt(client(served.address), "x".repeat(200_000)))).toMatchObject(refusal);
  expect(callers).toEqual([]);
});

test("a stream sends its error after the earlier messages", async () => {
  const { served } = await begin();
  const call = client(served.address).watchCommand({});
  const got: unknown[] = [];
  const error = await (async () => {
    for await (const update of call) got.push(update);
  })().catch((e: ServiceError) => fromServiceError(e, "agent-away"));
  expect(got).toMatchObject([{ offset: 1 }]);
  expect(error).toMatchObject({ code: "not-found" });
});

test("if nobody answers, the error names the called daemon", async () => {
  const { served, stop } = await begin();
  stop.abort();
  await served.closed;
  expect(await mustered(describeIt(client(served.address)))).toMatchObject({ code: "agent-away" });
});

test("a taken address is an error, not a second daemon", async () => {
  const { served } = await begin();
  await expect(begin(served.address)).rejects.toThrow();
});

test.each(["0.0.0.0:0", "[::]:0", "127.0.0.1:0", "localhost:0"])("plain text on %s is refused", async (address) => {
  await expect(begin(address)).rejects.toMatchObject({ code: "plain-text-exposed" });
});

test("a Unix socket can be opened by its owner and root alone, and the next daemon replaces what a dead one left", async () => {
  const address = temporarySocket();
  const path = address.slice("unix:".length);
  writeFileSync(path, "");
  const { served } = await begin(address);
  expect(statSync(path).mode & 0o777).toBe(0o600);
  expect(await describeIt(client(served.address))).toMatchObject({ host: "h" });
  await expect(begin(`unix:/tmp/${"x".repeat(120)}.sock`)).rejects.toMatchObject({ code: "bad-input" });
});

describe("with certificates", () => {
  let authority: Authority;
  // Node prints a warning only once per process, so collect it from the first call on.
  const warnings: string[] = [];
  const hear = ({ message }: Error) => warnings.push(message);
  beforeAll(async () => {
    process.on("warning", hear);
    authority = await makeAuthority();
  });
  afterAll(() => {
    process.off("warning", hear);
    return authority[Symbol.asyncDispose]();
  });
  const agent = { kind: "agent", name: "h1" } as const;
  const secured = (tls: TlsConfig, expected: Expected = agent) => ({ certificates: new Certificates(tls), expected });

  test("the server knows who calls, and a call that is not for them does not reach the handler", async () => {
    const { served, callers } = await begin("127.0.0.1:0", await authority.issue("agent/h1"));
    const controller = client(served.address, secured(await authority.issue("controller/c1")));
    expect(await describeIt(controller)).toMatchObject({ host: "h" });
    expect(callers).toMatchObject([{ is: "certified", identity: { fleet: "test", kind: "controller", name: "c1" } }]);
    const person = client(served.address, secured(await authority.issue("user/ann")));
    expect(await mustered(describeIt(person))).toMatchObject({ code: "not-allowed" });
    expect(warnings).toEqual([]);
  });

  test("a client refuses a server with another identity than it expects", async () => {
    const { served } = await begin("127.0.0.1:0", await authority.issue("agent/h2"));
    const tls = await authority.issue("controller/c1");
    await expect(describeIt(client(served.address, secured(tls)))).rejects.toMatchObject({ code: status.UNAVAILABLE });
    const others = secured(tls, { kind: "agent", name: "h2" });
    expect(await describeIt(client(served.address, others))).toMatchObject({ host: "h" });
  });

  test("a caller with another authority's certificate is rejected", async () => {
    const own = await authority.issue("agent/h1");
    const { served } = await begin("127.0.0.1:0", own);
    await using other = await makeAuthority("other");
    const stranger = { ...(await other.issue("controller/c1")), ca: own.ca };
    await expect(describeIt(client(served.address, secured(stranger)))).rejects.toMatchObject({
      code: status.UNAVAILABLE,
    });
  });

  test("a renewed certificate counts for the next connection, and half-written files change nothing", async () => {
    const own = await authority.issue("agent/h1");
    const { served, certificates } = await begin("127.0.0.1:0", own);
    const tls = await authority.issue("controller/c1");
    const renewed = await authority.issue("agent/h1-renewed");
    copyFileSync(renewed.cert, own.cert);
    certificates?.refresh();
    expect(await describeIt(client(served.address, secured(tls)))).toMatchObject({ host: "h" });
    copyFileSync(renewed.key, own.key);
    certificates?.refresh();
    const expected = { kind: "agent", name: "h1-renewed" } as const;
    expect(await describeIt(client(served.address, secured(tls, expected)))).toMatchObject({ host: "h" });
  });

  test("files that are missing, or name nobody, are invalid input", async () => {
    const own = await authority.issue("agent/h1");
    expect(() => new Certificates({ ...own, key: "/no/such.key" })).toThrow("/no/such.key:0: cannot be read");
    expect(() => new Certificates({ ...own, cert: authority.ca, key: join(authority.directory, "ca.key") })).toThrow(
      "names no controller, agent or user",
    );
  });
});
