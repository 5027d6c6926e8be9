/** The options of a pause: numbered, each with its command and its consequences. */
import type { Pause } from "../../../../shared/wire/generated/muster/controller/v1/Pause.ts";
import { listed } from "../../../run/model/truncate-evidence.ts";
import { paint, type TextStyle } from "../text/style.ts";
import { textWidth } from "../text/text-width.ts";
import { padTo, wrapUnder } from "../text/wrap.ts";

export function pauseOptionLines({ choices, goingOn }: Pause, style: TextStyle): string[] {
  const does = choices.map((choice, i) => `  ${i + 1} ${choice.does}`);
  const wide = Math.max(...does.map((text) => textWidth(text)), 0) + 3;
  const longest = Math.max(...choices.map((choice) => choice.command.length), 0);
  const besides = wide + longest <= style.width;
  const lines = choices.flatMap((choice, i) => [
    ...(besides
      ? [`${padTo(does[i] ?? "", wide)}${choice.command}`]
      : [...wrapUnder(`  ${i + 1} `, choice.does, style.width), `      ${choice.command}`]),
    ...consequence(choice.follows, style),
  ]);
  const meanwhile =
    goingOn.length === 0
      ? ""
      : `, while ${listed(goingOn.map(({ node }) => node))} ${goingOn.length === 1 ? "continues" : "continue"} by ${goingOn.length === 1 ? "itself" : "themselves"}`;
  const leave = wrapUnder(`  ${choices.length + 1} `, `leave it paused; checks continue${meanwhile}`, style.width);
  return ["Choose", ...lines, ...leave];
}

function consequence(text: string, style: TextStyle): string[] {
  if (text === "") return [];
  return wrapUnder("    (", `${text})`, style.width).map((line) => paint(style, "dim", line));
}
