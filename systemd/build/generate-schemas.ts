/**
 * Writes the documents that follow from the code: JSON Schemas for editors, the description of the HTTP API, alert rules and the dashboard.
 *
 *     node systemd/build/generate-schemas.ts FOLDER
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { z } from "zod";
import { alertRules } from "../../controller/api/metrics/monitoring/alerts.ts";
import { dashboard } from "../../controller/api/metrics/monitoring/dashboard.ts";
import { clusterFileSchema } from "../../shared/cluster/schema.ts";
import { shortSchema } from "../../shared/definition/schema/short-schema.ts";
import { definitionSchema } from "../../shared/definition/schema.ts";
import { VERSION } from "../../shared/version.ts";
import { openApi } from "./open-api.ts";

const [folder = "."] = process.argv.slice(2);
const generated: Record<string, string> = {
  "docs/schema/product.schema.json": jsonSchema(
    "A product definition of Muster",
    z.union([shortSchema, definitionSchema]),
  ),
  "docs/schema/cluster.schema.json": jsonSchema("A cluster file of Muster", clusterFileSchema),
  "docs/schema/openapi.json": `${JSON.stringify(openApi(VERSION), null, 2)}\n`,
  "docs/monitoring/alerts.yaml": alertRules(),
  "docs/monitoring/dashboard.json": dashboard(),
};

for (const [path, text] of Object.entries(generated)) {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), text);
}

/** For the file's input: durations are text there, and keys with a default are optional. */
function jsonSchema(title: string, schema: z.ZodType): string {
  const { $schema, ...rest } = z.toJSONSchema(schema, { io: "input" });
  return `${JSON.stringify({ $schema, title, ...rest }, null, 2)}\n`;
}
