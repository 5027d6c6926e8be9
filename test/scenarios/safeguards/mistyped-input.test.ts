import { expect, test } from "vitest";
import { FILE, openQueriedFleet, serveHttp } from "../queries/queried-fleet.ts";

test("input that would widen a change, or check nothing, is an error", async () => {
  const { exits } = await openQueriedFleet();
  await exits(2, "roll db --nodes= --yes");
  expect(await exits(2, "plan stop -l evn!=prod")).toContain("evn");
  expect(await exits(2, "plan stop -l env!=Prod")).toContain("Prod");
  await exits(1, "status -l env=prdo --check");
  await exits(0, "status -l env=prdo");
  expect(await exits(2, "plan stop db --canary")).toContain("--canary has no effect");
});

test("a PUT honours If-None-Match, and a list in If-Match", async () => {
  const request = await serveHttp(await openQueriedFleet());
  const put = async (headers: object) => {
    const init = { method: "PUT", body: FILE, headers: { "content-type": "application/yaml", ...headers } };
    return (await request("/v1/clusters/db", init)).status;
  };
  const tag = (await request("/v1/clusters/db")).headers.get("etag");
  expect(await put({ "if-none-match": "*" })).toBe(412);
  expect(await put({ "if-match": '"other"' })).toBe(412);
  expect(await put({ "if-match": `"other", ${tag}` })).toBe(200);
});
