/** Finds the declared result of a definition's probe. Pure. */
import { z } from "zod";
import * as atscale from "../../products/atscale/results.ts";
import * as etcd from "../../products/etcd/results.ts";
import * as galera from "../../products/galera/results.ts";
import * as haproxy from "../../products/haproxy/results.ts";
import * as mongodb from "../../products/mongodb/results.ts";
import * as mysql from "../../products/mysql/results.ts";
import * as ocient from "../../products/ocient/results.ts";
import * as patroni from "../../products/patroni/results.ts";
import * as rabbitmq from "../../products/rabbitmq/results.ts";
import * as redis from "../../products/redis/results.ts";
import * as singlestore from "../../products/singlestore/results.ts";
import { FORMAT_RESULTS } from "../../results/format-results.ts";
import * as kinds from "../../results/kind-results.ts";
import type { Declarations } from "../../results/result.ts";
import { type ByProbeKind, byKind } from "../probe-kind.ts";
import type { ProbeDefinition } from "../schema.ts";

export const FORMATS: Declarations = {
  ...FORMAT_RESULTS,
  ...galera.formats,
  ...ocient.formats,
  ...rabbitmq.formats,
  ...redis.formats,
  ...singlestore.formats,
};

export const INSPECTIONS: Declarations = {
  ...atscale.inspections,
  ...etcd.inspections,
  ...galera.inspections,
  ...haproxy.inspections,
  ...mongodb.inspections,
  ...mysql.inspections,
  ...patroni.inspections,
  ...redis.inspections,
};

const BY_KIND: ByProbeKind<null, z.ZodType | undefined> = {
  run: ({ format }) => FORMATS[format],
  inspect: ({ inspect }) => INSPECTIONS[inspect.name],
  unit: () => FORMAT_RESULTS["systemctl-show"],
  tcp: () => kinds.portsResult,
  http: () => kinds.httpResult,
  file: () => kinds.fileResult,
  lines: () => kinds.linesResult,
  errors: () => kinds.errorsResult,
  processes: ({ processes }) =>
    kinds.declareProcesses(z.enum(Object.keys(processes.arguments)), z.enum(Object.keys(processes.contains))),
  replaced: () => kinds.replacedResult,
  owned: () => kinds.ownedResult,
  sql: ({ sql }) => kinds.declareStatements(Object.keys(sql.ask)),
  needs: () => kinds.needsResult,
};

export const findResult = (probe: ProbeDefinition): z.ZodType => byKind(BY_KIND, probe, null) ?? z.unknown();
