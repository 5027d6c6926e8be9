/** What generators of clients need of the description. */
import { expect, test } from "vitest";
import { openApi } from "../../../../systemd/build/open-api.ts";

interface Description {
  readonly paths: Record<string, Record<string, { operationId?: string }>>;
  readonly components: { schemas: Record<string, { properties: Record<string, { enum?: string[] }> }> };
}
const { paths, components } = openApi("") as unknown as Description;

test("every operation has an id of its own", () => {
  const ids = Object.values(paths).flatMap((methods) => Object.values(methods).map(({ operationId }) => operationId));
  expect(ids.filter((id, i) => !/^[a-z][A-Za-z]+$/.test(id ?? "") || ids.indexOf(id) !== i)).toEqual([]);
});

test("every state is an enum", () => {
  const withState = Object.entries(components.schemas).filter(([, { properties }]) => properties.state);
  expect(withState.length).toBeGreaterThan(10);
  expect(withState.filter(([, { properties }]) => !properties.state?.enum).map(([name]) => name)).toEqual([]);
});
