/** All procedures that a product may have. Commands, help, completion and jobs use this list. */
export const PROCEDURES = ["start", "stop", "restart", "roll", "quiesce"] as const;
export type Procedure = (typeof PROCEDURES)[number];

/** Definitions and messages mark a phase that changes nothing by the name of its action. A planned phase has a kind instead. */
export const isCheckAction = (action: string): boolean => action.startsWith("check");

const UTILITY = /^(sed|awk|(ba|da)?sh|env|python[\d.]*|perl|node|curl|tee|touch|rm|mv|cp|ln)$/;

/** Names a step whose program, such as sed or sh, does not say what it does: "stop (stop.sh)". Null for other programs. */
export function nameUtilityStep(action: string, [program = "", ...rest]: readonly string[]): string | null {
  const utility = program.split("/").at(-1) ?? "";
  // The first of several statements would mislead.
  if (rest[0] === "sql" && rest.filter((word) => word.includes(" ")).length > 1) return `${action} (SQL)`;
  if (!UTILITY.test(utility)) return null;
  const file = rest
    .find((word) => /^\/[\w./-]+\w$/.test(word))
    ?.split("/")
    .at(-1);
  if (file === undefined) return action;
  return `${action} (${utility === "sed" && rest.includes("-i") ? "edits " : ""}${file})`;
}
