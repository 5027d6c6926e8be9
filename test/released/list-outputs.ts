/** Runs the `muster` of the current directory with `-o json`, against a controller that fills every field of every answer. */
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { Writable } from "node:stream";
import { promisify } from "node:util";
import { Server, ServerCredentials } from "@grpc/grpc-js";
import protobuf from "protobufjs";
import { serviceDefinition } from "../../shared/wire/load-proto.ts";

/** A cluster or run called `refused`, `paused` or `failed` is in that state. */
const LINES =
  `status, status c --check, hosts, clusters, products, runs, members, approvals, console, version, plan stop c,
  plan stop refused, plan stop c d, stop c, stop c d, stop refused --yes, stop c --yes, stop c --yes --detach, stop c d --yes,
  watch c, watch paused, watch failed, watch order.1, explain c.1, why c, explain order.1, pause c, resume c, abort c, retry c n,
  skip c n --reason r, log c, approve c --yes, decline c --reason r, host add h, host remove h, host dead h --reason r,
  user add u, user remove u, controller add h, controller remove h, discover atscale, capture c, audit verify, audit export,
  apply -f docs/examples/bi-prod.yaml, check docs/examples/bi-prod.yaml, check missing.yaml, rehearse --fault list,
  product new p --in TMP --type peers --unit u --port 1, status --controller unix:TMP/none`.split(/,\s+/);
const FLEET = "muster.controller.v1.Fleet";

/** By command line: its exit code and the keys of its document. Leaves out what this version takes for wrong usage. */
export async function listOutputs(proto: protobuf.Root): Promise<Map<string, string[]>> {
  const folder = mkdtempSync(join(tmpdir(), "muster-surface-"));
  const server = new Server();
  const handlers = proto.lookupService(FLEET).methodsArray.map(({ name, resolvedResponseType: type }) => [
    name,
    (call: Writable, reply?: (error: null, answer: object) => void) => {
      const answer = fillMessage(type as protobuf.Type);
      if (reply) reply(null, answer);
      else call.write(answer, () => call.end());
    },
  ]);
  server.addService(serviceDefinition(proto, FLEET), Object.fromEntries(handlers));
  // Plain text goes over a socket; the first release knew only loopback.
  const socket = existsSync("shared/identity") ? `unix:${folder}/fleet` : null;
  const port = await promisify(server.bindAsync.bind(server))(
    socket ?? "127.0.0.1:0",
    ServerCredentials.createInsecure(),
  );
  Object.assign(process.env, {
    MUSTER_CONTROLLER: socket ?? `127.0.0.1:${port}`,
    HOME: folder,
    XDG_CONFIG_HOME: folder,
    INIT_CWD: resolve(),
  });
  const outputs = new Map<string, string[]>();
  const { write } = process.stdout;
  for (const [index, line] of LINES.entries()) {
    let printed = "";
    process.stdout.write = (text: string) => {
      printed += text;
      return true;
    };
    process.argv.splice(
      2,
      Number.POSITIVE_INFINITY,
      ...line.split(" ").map((word) => word.replace("TMP", folder)),
      "-o",
      "json",
    );
    await import(`${resolve("controller/cli/main.ts")}?${index}`);
    if (!printed.includes("(command line)"))
      outputs.set(line, [`exit=${process.exitCode}`, ...listKeys(JSON.parse(printed || "{}"))]);
  }
  process.stdout.write = write;
  server.forceShutdown();
  rmSync(folder, { recursive: true });
  return outputs;
}

function fillMessage(type: protobuf.Type, outer: readonly protobuf.Type[] = []): object {
  const state = process.argv.find((word) => word === "paused" || word === "failed") ?? "done";
  const fixed: Record<string, unknown> = {
    state: type.name === "Approval" ? "waiting" : state,
    // With a value, each of these would send its command down an unusual path.
    needsApproval: false,
    identity: "",
    missing: "",
    unknown: null,
    ...(type.name === "Order" ? { id: "order.1" } : {}),
    ...(process.argv.includes("refused") ? {} : { refused: null }),
  };
  const fields = type.fieldsArray.map(({ name, type: scalar, resolvedType: inner, repeated, map }) => {
    if (name in fixed || outer.includes(inner as protobuf.Type)) return [name, fixed[name]];
    const text = scalar === "string" || scalar === "bytes";
    const value = inner instanceof protobuf.Type ? fillMessage(inner, [...outer, type]) : text ? "{}" : 1;
    return [name, map ? { key: value } : repeated ? [value] : value];
  });
  return Object.fromEntries(fields);
}

export function listKeys(value: unknown, path = ""): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => listKeys(item, path));
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) => [`${path}.${key}`, ...listKeys(inner, `${path}.${key}`)]);
}
