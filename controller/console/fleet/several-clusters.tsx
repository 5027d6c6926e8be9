/** Chooses clusters for one order. Each button leads to its plan. */
import { useState } from "preact/hooks";
import { linkPlan } from "../plan/plan-options.ts";

export function SeveralClusters({ names }: { readonly names: readonly string[] }) {
  const [chosen, setChosen] = useState<readonly string[]>([]);
  const hasAll = names.every((name) => chosen.includes(name));
  const toggle = (name: string) => setChosen(names.filter((one) => chosen.includes(one) !== (one === name)));
  return (
    <details class="options">
      <summary>Several clusters at once</summary>
      <div class="verbs">
        <label class="pick">
          <input type="checkbox" checked={hasAll} onChange={() => setChosen(hasAll ? [] : names)} /> All clusters
        </label>
        {names.map((name) => (
          <label key={name} class="pick">
            <input type="checkbox" checked={chosen.includes(name)} onChange={() => toggle(name)} /> {name}
          </label>
        ))}
      </div>
      {chosen.length > 0 && (
        <div class="verbs">
          {["stop", "start", "restart", "patch"].map((verb) => (
            <a key={verb} class="button" href={linkPlan(verb, chosen)}>
              <span class="verb">{verb}</span> …
            </a>
          ))}
        </div>
      )}
    </details>
  );
}
