/** Real daemons while a user's definition is invalid. They take some ten seconds to notice each change. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { until } from "../lab/until.ts";
import { openInstallation } from "../released/installation.ts";

test("an invalid definition refuses its product's plans and shows in the status", { timeout: 600_000 }, async () => {
  await using site = await openInstallation("0d4bce8");
  const toy = readFileSync(site.path("products/toy/product.yaml"), "utf8");
  const write = (folder: string, text: string) => {
    mkdirSync(site.path(folder), { recursive: true });
    writeFileSync(site.path(`${folder}/product.yaml`), text);
  };
  const ask = async (line: string) => JSON.parse((await site.muster(`${line} -o json`)).stdout);
  const untilRefusedBy = (plan: string, rules: string) =>
    until(
      `${plan} is refused by [${rules}]`,
      90_000,
      async () => (await ask(`plan ${plan}`)).refused?.map(({ rule }: { rule: string }) => rule).join() === rules,
    );
  const expectInStatus = async (cluster: string, text: string) =>
    expect((await ask("status")).attention).toContainEqual(
      expect.objectContaining({ cluster, reason: "definition-invalid", message: expect.stringContaining(text) }),
    );
  write("products/other", toy.replace("product: toy", "product: other"));
  writeFileSync(
    site.path("clusters/web.yaml"),
    "{ cluster: web, product: other, needs: [shop], nodes: { db: { roles: [main] } } }",
  );
  for (const part of ["agent", "controller"] as const) {
    site.configure(part, { products: [site.path("products"), site.path(`own-${part}`)] });
    write(`own-${part}/toy`, `${toy}nonsense: 1\n`);
  }
  await site.start("agent");
  const controller = await site.start("controller");
  await untilRefusedBy("stop web", "");
  // An open run has its own copy.
  await site.muster("resume shop");
  expect(await ask("watch shop")).toMatchObject({ state: "done" });
  await untilRefusedBy("start shop", "definition-invalid");
  await expectInStatus("shop", "own-controller/toy/product.yaml:17");

  write("own-controller/toy", toy);
  await until("only the host's is invalid", 90_000, async () =>
    (await ask("plan start shop")).refused[0].message.includes("on db"),
  );
  await expectInStatus("shop", "invalid on db");
  expect(await site.muster("start shop --yes")).toMatchObject({ exitCode: 3 });
  rmSync(site.path("own-agent"), { recursive: true });
  await untilRefusedBy("start shop", "");

  // Without an earlier definition the cluster cannot even be read, and still counts.
  await controller.stop();
  rmSync(site.path("controller/definitions"), { recursive: true });
  write("products/other", "");
  write("products/unused", "");
  await site.start("controller");
  await untilRefusedBy("stop shop", "needed-by");
  await expectInStatus("web", "other is invalid");
  await expectInStatus("", "unused is invalid");
  for (const line of ["plan stop web", "plan stop --all"])
    expect(await ask(line)).toMatchObject({ error: { code: "definition-invalid" } });
});
