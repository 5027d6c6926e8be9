/** The bindings of the plan and the current ones, side by side. */
import { age } from "../../../../shared/duration-text.ts";
import type { RolesChanged } from "../../../../shared/wire/generated/muster/controller/v1/RolesChanged.ts";
import type { TextStyle } from "../text/style.ts";
import { textWidth } from "../text/text-width.ts";
import { timeOfDay } from "../text/times.ts";
import { padTo, wrap } from "../text/wrap.ts";

export function rolesChangedLines(roles: RolesChanged, style: TextStyle): string[] {
  const then = `plan ${timeOfDay(roles.plannedMs)}`;
  const rows = [["", then, nowIs(roles)], ...roles.nodes.map(({ node, planned, now }) => [node, planned, now])];
  const wide = [0, 1].map((i) => Math.max(...rows.map((row) => textWidth(row[i] ?? ""))));
  const lines = rows.map(([a = "", b = "", c = ""]) =>
    `  ${padTo(a, wide[0] ?? 0)}  ${padTo(b, wide[1] ?? 0)}    ${c}`.trimEnd(),
  );
  if (lines.every((line) => textWidth(line) <= style.width)) return lines;
  // Too narrow for two columns: one below the other.
  return [
    ...wrap(`${then} and ${nowIs(roles)}:`, style.width),
    ...roles.nodes.flatMap(({ node, planned, now }) => [`  ${node}`, `    plan ${planned}`, `    now  ${now}`]),
  ];
}

function nowIs({ by, lookAgeMs, disputed }: RolesChanged): string {
  if (by.length === 0) return disputed === "" ? "now" : `now (${disputed})`;
  const said = by.length === 1 ? `${by[0]} says` : `${by.join(" and ")} agree`;
  return `now (${lookAgeMs < 0 ? "" : `checked ${age(lookAgeMs)} ago, `}${said})`;
}
