/** Judges what the clients of proxies suffer, at the moment when it happens. */
import type { ExcuseName } from "../excuses/catalogue.ts";
import type { Mishap, ProxyWorld } from "../proxies/proxy-world.ts";
import type { Witness } from "./witness.ts";

export class ProxyJudge {
  /** Until then nothing holds Muster up. */
  hasStormBegun = false;
  /** "RUN RULE:PROXY" for each rule that a person has accepted. */
  readonly #accepted = new Set<string>();

  constructor(witness: Witness, proxies: ProxyWorld) {
    witness.onEvent.add((log, _n, event) => {
      if (event.type === "resumed") for (const rule of event.accept) this.#accepted.add(`${log} ${rule}`);
    });
    proxies.onMishap = (mishap) => {
      const run = witness.starts.at(-1)?.id.split("/")[0] ?? null;
      const name = this.#explain(mishap, run);
      if (name) witness.excuse(name, { node: mishap.proxy, run, cause: mishap.text });
      else witness.fault(`proxies: ${mishap.kind === "delay" ? "nothing was wrong, and " : ""}${mishap.text}`);
    };
  }

  #explain({ kind, proxy }: Mishap, run: string | null): ExcuseName | null {
    if (kind === "delay") return this.hasStormBegun ? "clients-delayed" : null;
    if (this.#accepted.has(`${run} proxy-unusable:${proxy}`)) return "proxy-waived";
    return kind === "unseen" ? "proxy-changed-unseen" : null;
  }
}
