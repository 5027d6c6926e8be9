/** A cluster's maintenance windows, in its own time zone. */
import { useRead } from "../app/use-read.ts";
import { encoded } from "../live/api.ts";
import type { WindowList } from "../messages.ts";

const AGAIN_MS = 30_000;

export function NextWindows({ cluster }: { readonly cluster: string }) {
  const { value } = useRead<WindowList>(`/v1/clusters/${encoded(cluster)}/windows`, AGAIN_MS);
  if (!value) return null;
  const { zone, openNow, windows } = value;
  const [first] = windows;
  if (!first) return <p class="note warn">No maintenance window lies ahead.</p>;
  // Nothing restricts this cluster.
  if (openNow && first.closesMs === 0) return null;
  const formatEnd = (ms: number) => (ms === 0 ? "further notice" : formatInZone(ms, zone));
  return (
    <details class="options">
      <summary>
        {openNow
          ? `Maintenance window open until ${formatEnd(first.closesMs)}`
          : `Next maintenance window: ${formatInZone(first.opensMs, zone)}`}
      </summary>
      <ul>
        {windows.map(({ opensMs, closesMs }) => (
          <li key={opensMs}>
            {formatInZone(opensMs, zone)} until {formatEnd(closesMs)}
          </li>
        ))}
      </ul>
    </details>
  );
}

function formatInZone(ms: number, timeZone: string): string {
  const day = { weekday: "short", day: "numeric", month: "short", year: "numeric" } as const;
  const time = { hour: "2-digit", minute: "2-digit", timeZoneName: "short" } as const;
  try {
    return new Date(ms).toLocaleString("en-GB", { ...day, ...time, timeZone });
  } catch {
    // The browser may know fewer zones than the controller.
    return new Date(ms).toUTCString();
  }
}
