/** A cluster's next maintenance windows, as a table and as JSON. */
import { inTwoUnits } from "../../../shared/duration-text.ts";
import type { WindowList } from "../../../shared/wire/generated/muster/controller/v1/WindowList.ts";
import { formatLocal } from "../../cluster/windows/calendar.ts";
import { columns } from "./text/columns.ts";
import { sanitizeMessage } from "./text/sanitize-message.ts";
import type { TextStyle } from "./text/style.ts";
import { wrap } from "./text/wrap.ts";

export const windowsDocument = ({ windows }: WindowList): { windows: { opens: string; closes: string | null }[] } => ({
  windows: windows.map(({ opensMs, closesMs }) => ({
    opens: new Date(opensMs).toISOString(),
    closes: closesMs === 0 ? null : new Date(closesMs).toISOString(),
  })),
});

export function renderWindows(message: WindowList, style: TextStyle): string {
  const { cluster, zone, openNow, windows } = sanitizeMessage(message);
  if (openNow && windows[0]?.closesMs === 0)
    return wrap(`${cluster} is always open: no window or freeze limits it.`, style.width).join("\n");
  const rows = windows.map(({ opensMs, closesMs }) => ({
    cells: [
      formatLocal(opensMs, zone),
      closesMs === 0 ? "never" : formatLocal(closesMs, zone),
      closesMs === 0 ? "-" : inTwoUnits(closesMs - opensMs),
      formatLocal(opensMs, "UTC"),
    ],
  }));
  return [
    ...wrap(`${cluster} is ${openNow ? "open" : "closed"}. Times are in ${zone}.`, style.width),
    ...columns(["OPENS", "CLOSES", "LENGTH", "OPENS IN UTC"], rows, style),
  ].join("\n");
}
