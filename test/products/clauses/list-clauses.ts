/** The expressions of a definition that decide: the clauses of its conditions, its rules and its checks. */
import type { Definition } from "../../../shared/definition/schema.ts";
import { listExpressions, type Written } from "../../../shared/definition/validation/expressions.ts";

const SECTIONS: readonly unknown[] = ["conditions", "rules", "checks"];

export const listClauses = (definition: Definition): Written[] =>
  [...listExpressions(definition)].filter(
    ({ path }) => SECTIONS.includes(path[0]) && (path.at(-1) === "that" || path.at(-1) === "passes"),
  );
