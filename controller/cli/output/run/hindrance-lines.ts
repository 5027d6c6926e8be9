/** What blocks a run and needs a person. Shown before everything else about it. */
import type { Run } from "../../../../shared/wire/generated/muster/controller/v1/Run.ts";
import { paint, type TextStyle } from "../text/style.ts";
import { wrapUnder } from "../text/wrap.ts";

export const hindranceLines = ({ hindrances }: Run, style: TextStyle): string[] =>
  hindrances.flatMap((text) => wrapUnder("!  ", text, style.width).map((line) => paint(style, "bad", line)));
