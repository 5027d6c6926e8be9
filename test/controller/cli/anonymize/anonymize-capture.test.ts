import { readFileSync, writeFileSync } from "node:fs";
import fc from "fast-check";
import { expect, test } from "vitest";
import { anonymizeCapture } from "../../../../controller/cli/anonymize/anonymize-capture.ts";
import type { Capture } from "../../../../controller/cluster/plan/capture-file.ts";
import { TABLES } from "../../../simulation/choices/rows.ts";
import { createTemporaryFolder } from "../../../support/temporary-folder.ts";
import { openDesk } from "../../cluster/run/attended/desk.ts";
import { EXAMPLE, raw, upCapture } from "../support/captures.ts";

const definitions = new Map(Object.entries(TABLES).map(([product, { definition }]) => [product, definition]));

function anonymize(capture: Capture & { clusterFile: string }) {
  let state = 7;
  return anonymizeCapture(capture, definitions, [], (limit) => {
    state = (state * 48271) % 2147483647;
    return state % limit;
  });
}

const word = fc.stringMatching(/^[g-z]{2}qx[a-z]{3,8}$/);
const octet = fc.integer({ min: 128, max: 254 });
const planted = fc.record({
  ...{ cluster: word, host: word, domain: word, database: word, comment: word },
  user: word.map((name) => `Ü${name}`),
  secret: fc.stringMatching(/^[A-Za-z0-9+/]{20,30}$/),
  key: fc.stringMatching(/^[a-f][0-9a-f]{31}$/),
  card: fc.stringMatching(/^4\d{15}$/),
  ipv4: fc.tuple(octet, octet, octet, octet).map((octets) => octets.join(".")),
  ipv6: fc.stringMatching(/^fd[0-9a-f]{2}:[1-9][0-9a-f]{3}::[1-9]$/),
});

test("no planted name, address, query or secret is left, in known and in unknown forms", () => {
  fc.assert(
    fc.property(planted, (site) => {
      const query = `SELECT * FROM ${site.database} WHERE card = ${site.card}`;
      const unknown = [
        `FATAL: ${site.user}@${site.host}-1.${site.domain}.com (${site.ipv4}:4050, [${site.ipv6}]:4050) ${site.secret}`,
        `/srv/${site.database.toUpperCase()}_0 ip-${site.ipv4.replaceAll(".", "-")} ${site.key} password=${site.card}`,
        `| 1 | ${query} | x |`,
      ].join("\n");
      const rows = [{ query_id: "1", user: site.user, sql: `CALL x(${site.card})`, [site.database]: unknown }];
      const outputs = {
        queries: raw(JSON.stringify(rows, null, 2)),
        segments: { exit: 1, stdout: unknown, stderr: unknown },
        errors: raw(JSON.stringify({ lines: [site.card] })),
      };
      const node = `${site.host}-1`;
      const recorded = { baseline: { [site.database]: [node] }, marks: { log: unknown }, about: { without: [node] } };
      const { report } = anonymize({
        ...{ cluster: site.cluster, taken: 0, nodes: { [node]: outputs } },
        clusterFile: `# ${site.comment}\ncluster: ${site.cluster}\nproduct: ocient\nnodes:\n  ${node}: { roles: [administrator, sql, foundation], host: ${node}.${site.domain}.com }`,
        disagreements: [{ node, condition: "up", recorded, answers: { [node]: outputs } }],
      });
      const text = JSON.stringify(report).toLowerCase();
      const secrets = [...Object.values(site), site.ipv4.replaceAll(".", "-")];
      expect(secrets.filter((one) => text.includes(one.toLowerCase()))).toEqual([]);
      expect(text).toContain("query_id");
      expect(report.clusterFile).toContain(`${Object.keys(report.nodes)}:`);
    }),
    { seed: 58, numRuns: 15 },
  );
});

const renameHosts = (from: string, to: string) =>
  JSON.parse(JSON.stringify({ ...upCapture(), clusterFile: readFileSync(EXAMPLE, "utf8") }).replaceAll(from, to));

test("a name that is made of the product's words is replaced too, and one that is such a word is reported", () => {
  const { report, differences } = anonymize(renameHosts("bi-0", "up-0"));
  expect(JSON.stringify(report)).not.toContain("up-0");
  expect(differences).toEqual([]);
  expect(anonymize(renameHosts("bi-05", "engine")).keptNames).toContain("engine");
});

test.for(["atscale", "ocient", "singlestore"] as const)(
  "%s: the report alone gives the plans of the plain capture",
  { tags: ["long"], timeout: 600_000 },
  async (product) => {
    const desk = await openDesk(product);
    const folder = createTemporaryFolder();
    writeFileSync(`${folder}/db.yaml`, TABLES[product].text);
    await desk.exits(0, `capture db --to ${folder}/plain`);
    const said = await desk.exits(0, `capture db --anonymize --to ${folder}/report`);
    const outline = async (line: string) => {
      const { phases, refused, warnings } = JSON.parse((await desk.muster(`${line} -o json`)).out);
      return JSON.stringify([phases, refused, warnings.length], ["action", "nodes", "rule"]).replaceAll(
        /\b[a-z](?=\d)/g,
        "",
      );
    };
    for (const verb of ["stop", "start", "roll"])
      expect(await outline(`plan ${verb} --capture ${folder}/report`)).toBe(
        await outline(`plan ${verb} -f ${folder}/db.yaml --capture ${folder}/plain`),
      );
    await desk.exits(0, `plan stop --capture ${folder}/report`);
    expect(said).toContain("Checked: the plans");
  },
);
