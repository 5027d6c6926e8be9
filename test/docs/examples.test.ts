/** Every piece of YAML in the manual is loaded, in the file that its first key belongs to. */
import { globSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parse } from "yaml";
import type { z } from "zod";
import { connectSiteChecks } from "../../controller/runtime/site-checks/ask-site.ts";
import { clusterFileSchema } from "../../shared/cluster/schema.ts";
import { agentConfigSchema } from "../../shared/config/agent.ts";
import { controllerConfigSchema } from "../../shared/config/controller.ts";
import { expandShortForms } from "../../shared/definition/schema/short-forms.ts";
import { definitionSchema } from "../../shared/definition/schema.ts";
import { tryOr } from "../../shared/errors.ts";
import { findTool } from "../support/monitoring-tools.ts";
import { startPrometheus } from "../support/prometheus.ts";

function listExamples(page: string): string[] {
  const blocks = readFileSync(page, "utf8").matchAll(/```(\w*)\n([\s\S]*?)```|\n\n((?: {4}.*\n)+)/g);
  return [...blocks]
    .map(([, language, fenced = "", indented = ""]) => (language === "yaml" ? fenced : indented))
    .filter((text) => /^\s*(#.*\n\s*)*[\w-]+:\s/.test(text));
}

const examples = globSync("docs/**/*.md").flatMap((page) =>
  listExamples(page).map((text) => ({ page, text, key: /([\w-]+):/.exec(text)?.[1] ?? "" })),
);
const CLUSTER = { cluster: "db", product: "etcd", nodes: { a: { roles: ["member"] } } };
/** Ansible's inventory, Prometheus's configuration, and the output of `apply`. */
const FOREIGN = ["all", "scrape_configs", "shop"];

test.for(examples.filter(({ page, key }) => !page.includes("definitions/") && !FOREIGN.includes(key)))(
  "$page: $key",
  ({ text }) => {
    const written = parse(text);
    const results = [
      agentConfigSchema.safeParse(written),
      controllerConfigSchema.safeParse(written),
      clusterFileSchema.safeParse({ ...CLUSTER, ...written }),
    ];
    expect(results.map(({ error }) => error?.message)).toContain(undefined);
  },
);

function expand(excerpt: object): unknown {
  const written = {
    format: 2,
    product: "mydb",
    probes: { status: { run: ["mydb"], format: "text" } },
    endpoints: { server: { sql: { port: "1", user: "u" } } },
    ...excerpt,
  };
  return tryOr(() => expandShortForms({ file: "", written, lineOf: () => 1, read: () => "true" }).data, excerpt);
}

/** An excerpt may leave keys out, but has no wrong one. */
const isOmission = (issue: z.core.$ZodIssue): boolean =>
  issue.code === "invalid_union" && issue.errors.length > 0
    ? issue.errors.some((issues) => issues.every(isOmission))
    : issue.input === undefined;

test.for(examples.filter(({ page }) => page.includes("definitions/")))("$page: $key", ({ text }) => {
  const part = parse(text);
  const sections = [
    "conditions",
    "probes",
    "actions",
    "procedures",
    "bindings",
    "rules",
    "requirements",
    "options",
    "roles",
    "baseline",
    "notes",
  ];
  const places = [
    part,
    ...sections.map((section) => ({ [section]: part })),
    { bindings: { leader: part } },
    { conditions: { up: { all: [part] } } },
    { procedures: { roll: part } },
    { procedures: { stop: { phases: [part] } } },
  ];
  const problems = places.map((place) =>
    (definitionSchema.safeParse(expand(place), { reportInput: true }).error?.issues ?? []).filter(
      (issue) => !isOmission(issue),
    ),
  );
  const texts = problems.map((issues) => issues.map(({ path, message }) => `${path.join(".")}: ${message}`).join());
  expect(texts, texts.slice(0, 4).join("\n")).toContain("");
});

const prometheus = findTool("prometheus", "MUSTER_PROMETHEUS", "the manual's query");

test.skipIf(!prometheus)(
  "the site check's query passes without errors, and fails with them, on a real Prometheus",
  { tags: ["long"], timeout: 180_000 },
  async () => {
    const { query } = parse(listExamples("docs/rollouts.md").at(-1) ?? "").checks.errors;
    let count = 0;
    await using server = await startPrometheus(prometheus ?? "", () => {
      count += 100;
      return `sql_errors_total{cluster="bad"} ${count}\nsql_errors_total{cluster="good"} 7\n`;
    });
    const ask = connectSiteChecks(
      controllerConfigSchema.parse({ checks: { errors: { url: server.url, query } } }).checks,
    );
    await expect
      .poll(() => ask("errors", "bad"), { timeout: 120_000 })
      .toMatchObject({ failure: "the query returns 0" });
    for (const cluster of ["good", "without-series"])
      expect(await ask("errors", cluster)).toMatchObject({ failure: null });
  },
);
