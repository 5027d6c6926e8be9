/** `muster apply` and `muster check` on several files, with a simulated controller that knows the cluster db. */
import { randomBytes } from "node:crypto";
import { globSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test, vi } from "vitest";
import { MusterError } from "../../../../shared/errors.ts";
import { modelFleet, openCli } from "../../../scenarios/drain/virtual-cli.ts";
import { loadBundled } from "../../../simulation/products/model.ts";
import { createTemporaryFolder } from "../../../support/temporary-folder.ts";

const declare = (name: string, more = "") =>
  `cluster: ${name}\nproduct: etcd\nnodes:\n  ${name}-1: { roles: [member], host: h1, member: m }\n${more}`;

async function openSite(files: Record<string, string> = {}) {
  const site = createTemporaryFolder();
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(site, name)), { recursive: true });
    writeFileSync(join(site, name), text);
  }
  const cli = await openCli(modelFleet(loadBundled("etcd"), declare("db")));
  return {
    ...cli,
    exits: async (code: number, line: string) =>
      (await cli.exits(code, line.replaceAll("SITE", site))).replaceAll(site, "SITE"),
    listStored: () =>
      cli
        .office()
        .clusters()
        .map(({ cluster, version }) => `${cluster.name} ${version}`),
  };
}

test("every named file and a folder's JSON are taken once, and what is left out is named", async () => {
  const { exits, listStored } = await openSite({
    "a.yaml": declare("a"),
    "b.yml": declare("b"),
    "e.json": JSON.stringify({ cluster: "e", product: "etcd", nodes: { h1: { roles: ["member"], member: "m" } } }),
    "capture.json": '{"cluster": "a", "taken": "", "nodes": {}}',
    "f.yaml.txt": declare("f"),
    "prod/d.yaml": declare("d"),
  });
  await exits(0, "apply -f SITE/a.yaml -f SITE/b.yml");
  expect(listStored()).toEqual(["a 1", "b 1", "db 1"]);
  for (const command of ["check", "apply -f"]) {
    const leftOut = (await exits(0, `${command} SITE`)).match(/(?<=Left out SITE\/)[^:]+/g);
    expect(leftOut).toEqual(["capture.json", "f.yaml.txt", "prod"]);
  }
  expect(listStored()).toEqual(["a 1", "b 1", "db 1", "e 1"]);
  expect(JSON.parse(await exits(0, "apply -f SITE SITE/prod SITE/a.yaml -o json"))).toMatchObject({
    applied: ["b", "e", "d", "a"].map((name) => ({ cluster: { name }, changed: name === "d" })),
    leftOut: [{ file: "SITE/capture.json" }, { file: "SITE/f.yaml.txt" }],
  });
});

test("the errors of all files are listed together, and nothing is stored", async () => {
  const { exits, listStored } = await openSite({
    "a.yaml": declare("a"),
    "broken.json": '{"cluster": ',
    "copy.yaml": declare("a"),
    "cycle-1.yaml": declare("c1", "needs: [c2]"),
    "cycle-2.yaml": declare("c2", "needs: [c1]"),
    "incomplete.yaml": `\uFEFF# INCOMPLETE: h1 needs a login\n${declare("i")}`,
    "role.yaml": declare("r").replace("[member]", "[membr]"),
  });
  for (const command of ["check", "apply -f", "apply --dry-run -f"]) {
    const wrong = (await exits(2, `${command} SITE SITE/missing.yaml`)).match(/(?<=^SITE\/)[^.]+/gm);
    expect(new Set(wrong)).toEqual(new Set(["broken", "copy", "cycle-1", "cycle-2", "incomplete", "missing", "role"]));
  }
  expect(listStored()).toEqual(["db 1"]);
});

test("needs are judged as they will be, also through a cluster that only the controller knows", async () => {
  const { exits, apply, listStored } = await openSite({
    "a.yaml": declare("a"),
    "db.yaml": declare("db", "needs: [middle]"),
    "top.yaml": declare("top"),
  });
  await apply(declare("top", "needs: [db]"));
  await apply(declare("middle", "needs: [top]"));
  expect(await exits(2, "apply -f SITE/a.yaml SITE/db.yaml")).toContain(
    "db needs middle, middle needs top, top needs db",
  );
  expect(listStored()).toEqual(["db 1", "middle 1", "top 1"]);
  await exits(0, "apply -f SITE");
  expect(listStored()).toEqual(["a 1", "db 2", "middle 1", "top 2"]);
});

test("a file that the journal has no room for is refused before the first is stored", { tags: ["long"] }, async () => {
  const large = declare("z", `# ${randomBytes(900_000).toString("base64")}`);
  const { exits, listStored } = await openSite({ "a.yaml": declare("a"), "z.yaml": large });
  expect(await exits(2, "apply -f SITE")).toContain("z.yaml:0: it is too large for the journal");
  expect(listStored()).toEqual(["db 1"]);
});

test("a dry run shows each difference and stores nothing", async () => {
  const second = "  h2: { roles: [member], member: n }\n";
  const { exits, apply, listStored } = await openSite({
    "a.yaml": declare("a").replace("member: m", "member: x").replace("nodes:\n", `needs: [new]\nnodes:\n${second}`),
    "db.yaml": declare("db", "# a comment"),
    "new.yaml": declare("new"),
  });
  await apply(declare("a", `${second}autostart: true`));
  const lines = (await exits(0, "apply -f SITE --dry-run")).split("\n");
  expect(lines.filter((line) => !/^!.*h2/.test(line))).toEqual([
    "new: would be stored as version 1, 1 node on 1 host",
    '  + cluster: "new"',
    '  + product: "etcd"',
    '  + nodes.new-1: {"roles":["member"],"host":"h1","member":"m"}',
    "a: would be stored as version 2, 2 nodes on 2 hosts",
    '  ~ nodes.a-1.member: "m" -> "x"',
    '  ~ nodes (order): ["a-1","h2"] -> ["h2","a-1"]',
    "  - autostart: true",
    '  + needs: ["new"]',
    "! autostart would be off: Muster starts nothing after a reboot",
    "db: would be stored as version 2, 1 node on 1 host",
    "  Only comments or layout differ.",
    "Nothing was stored. 3 of 3 clusters would change.",
    "",
  ]);
  expect(JSON.parse(await exits(0, "apply -f SITE/new.yaml --dry-run -o json"))).toMatchObject({
    changed: true,
    dryRun: true,
  });
  expect(listStored()).toEqual(["a 1", "db 1"]);
});

test("if the controller fails between two files, the rest is named", async () => {
  const { exits, office } = await openSite({ "a.yaml": declare("a"), "b.yaml": declare("b"), "c.yaml": declare("c") });
  const store = office().apply.bind(office());
  vi.spyOn(office(), "apply")
    .mockImplementationOnce(store)
    .mockRejectedValue(new MusterError("bus-away", "NATS is away"));
  expect(await exits(4, "apply -f SITE")).toContain(
    "applied 1 of 3 files, and stopped at SITE/b.yaml. Not tried: SITE/c.yaml.",
  );
});

test("every example passes check", async () => {
  const { exits } = await openSite();
  const examples = globSync("docs/examples/**/*.*");
  const checked: { file: string }[] = [];
  for (const folder of new Set(examples.map(dirname)))
    checked.push(...JSON.parse(await exits(0, `check ${folder} -o json`)).checked);
  expect(checked.map(({ file }) => file).sort()).toEqual(examples.sort());
  expect(examples.length).toBeGreaterThan(10);
});

test("a wrong name or form is answered with what was meant", async () => {
  const meant = {
    memsql: "singlestore",
    MariaDB: "galera",
    postgresql: "patroni",
    valkey: "redis",
    mongo: "mongodb",
    mysqll: "mysql",
    ectd: "etcd",
  };
  const { exits } = await openSite({
    ...Object.fromEntries(Object.keys(meant).map((name) => [name, declare("a").replace("etcd", name)])),
    lists: "cluster: a\nproduct: etcd\nnodes: [h1]\nproxies: [lb]",
    tab: "cluster: a\nproduct: etcd\nnodes:\n\th1:\n    roles: [member]\n  h2: { roles: [member] }\nneeds: [b]\n",
  });
  for (const [typed, product] of Object.entries(meant))
    expect(await exits(2, `check SITE/${typed}`)).toContain(`did you mean ${product}?`);
  const lists = await exits(2, "check SITE/lists");
  expect(lists).toContain("nodes is a list — write a map, such as { NAME: { roles: [...] } }");
  expect(lists).toContain("proxies is a list — write a map, such as { NAME: { product: ...");
  expect(await exits(2, "check SITE/tab")).toMatch(/^SITE\/tab:4: .* indent with spaces\n$/);
  expect(await exits(2, "restart db-1")).toContain("that is a node of db");
  expect(await exits(2, "patch h1")).toContain("that is a host of db");
  expect(await exits(2, "status dbb")).toContain("did you mean db?");
});
