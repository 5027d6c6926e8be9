/** The battery's runtime against the time that the stop needs, on one scale. */
import { inTwoUnits } from "../../../shared/duration-text.ts";
import type { Ups } from "../messages.ts";
import { State } from "../parts/state.tsx";

export const FIT_TONES: Readonly<Record<string, string>> = { yes: "good", no: "bad" };

export function BatteryGauge({ ups: { runtimeMs, stopMs, reserveMs, charge, fits } }: { readonly ups: Ups }) {
  const neededMs = stopMs + reserveMs;
  const scaleMs = Math.max(1, runtimeMs, stopMs < 0 ? 0 : neededMs);
  const size = (ms: number) => ({ width: `${(100 * ms) / scaleMs}%` });
  return (
    <dl class={`gauge ${FIT_TONES[fits] ?? "warn"}`}>
      <dt>Battery lasts</dt>
      <dd>
        {runtimeMs < 0 ? <State is="unknown" /> : <strong>{inTwoUnits(runtimeMs)}</strong>}
        {charge >= 0 && <span class="dim"> · {charge}% charged</span>}
        <span class={runtimeMs < 0 ? "track unmeasured" : "track"} aria-hidden="true">
          {runtimeMs >= 0 && <i class="runtime" style={size(runtimeMs)} />}
        </span>
      </dd>
      <dt>The stop needs</dt>
      <dd>
        {stopMs < 0 ? <State is="unknown" /> : <strong>{inTwoUnits(neededMs)}</strong>}
        <span class="dim">
          {" · "}
          {stopMs < 0 ? "not measured yet," : inTwoUnits(stopMs)} plus a reserve of {inTwoUnits(reserveMs)}
        </span>
        <span class={stopMs < 0 ? "track unmeasured" : "track"} aria-hidden="true">
          {stopMs >= 0 && <i class="stop" style={size(stopMs)} />}
          {stopMs >= 0 && <i class="reserve" style={size(reserveMs)} />}
        </span>
      </dd>
    </dl>
  );
}
