import { expect, test } from "vitest";
import { expandUser, resolveTemplate } from "../../../shared/definition/template.ts";
import { loadBundled } from "../../simulation/products/model.ts";

const expand = (template: string | undefined, user: unknown) =>
  expandUser(template, (text) => resolveTemplate(text, { user: String(user) }));

test.each(["drain", "undrain", "route"])("%s runs as the agent's own user unless another is found", (name) => {
  const { actions, options } = loadBundled("haproxy");
  expect(expand(actions[name]?.user, options.user?.default)).toBeNull();
  expect(expand(actions[name]?.user, "haproxy")).toBe("haproxy");
});

test("an empty user that is not optional does not get the agent's rights", () => {
  expect(expand("{user}", "")).toBe("");
});
