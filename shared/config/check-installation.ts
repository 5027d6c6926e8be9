/** What `--check` finds beyond the configuration file, so that it is known before a daemon is upgraded or restarted. Changes nothing. */
import { existsSync } from "node:fs";
import { Certificates } from "../identity/certificates.ts";
import { loadProducts } from "../products/load-products.ts";
import type { AgentConfig } from "./agent.ts";

/** Returns warnings. Throws InputError for a certificate with which the daemon would not start. */
export function checkInstallation({ tls, nats, products }: Pick<AgentConfig, "tls" | "nats" | "products">): string[] {
  for (const files of [tls, nats.tls]) if (files && Object.values(files).every(existsSync)) new Certificates(files);
  const { definitions } = loadProducts(products);
  return [
    ...[...definitions.invalid].flatMap(([product, problems]) =>
      problems.map((p) => `plans for ${product} will be refused: ${p.file}:${p.line}: ${p.message} (${p.fix})`),
    ),
    ...[...definitions.values()].flatMap(({ file, warnings = [] }) => warnings.map((warning) => `${file}: ${warning}`)),
  ];
}
