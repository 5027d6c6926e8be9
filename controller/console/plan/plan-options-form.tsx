import { useState } from "preact/hooks";
import { DURATION_FIX, formatDuration } from "../../../shared/duration-text.ts";
import { isHostVerb, optionsIn, type PlanOptions, type PlanRequest, readDeadline } from "./plan-options.ts";

interface PlanOptionsFormProps {
  readonly request: PlanRequest;
  /** The fields no longer say what was planned. */
  readonly edited: () => void;
  readonly change: (next: PlanOptions) => void;
}

/** Options that a plan may need. They are in the page's address, so that it can be passed on. */
export function PlanOptionsForm({ request: { verb, clusters, options }, edited, change }: PlanOptionsFormProps) {
  const plan = (event: SubmitEvent) => {
    event.preventDefault();
    const typed = optionsIn(new FormData(event.currentTarget as HTMLFormElement));
    change(isHostVerb(verb) ? { ...typed, hosts: options.hosts } : typed);
  };
  const isSet = Object.values({ ...options, hosts: "" })
    .flat()
    .some(Boolean);
  return (
    <details class="options" open={isSet || verb === "patch"}>
      <summary>Options</summary>
      <form onSubmit={plan} onInput={edited}>
        <div class="fields">
          {verb === "patch" && <PatchFields options={options} />}
          {verb === "stop" && (
            <label class="field">
              Deadline
              <input
                name="within"
                placeholder="8 min"
                autocomplete="off"
                defaultValue={options.withinSeconds ? formatDuration(options.withinSeconds * 1000) : ""}
                onInput={({ currentTarget: field }) =>
                  field.setCustomValidity(Number.isNaN(readDeadline(field.value)) ? DURATION_FIX : "")
                }
              />
            </label>
          )}
          {isHostVerb(verb) && <Field name="job" label="The job that holds the host" value={options.job} />}
          {(verb === "roll" || verb === "quiesce") && (
            <Field name="node" label="Only these nodes" value={options.nodes.join(", ")} />
          )}
          {(clusters.length <= 1 || verb === "patch") && (
            <>
              <Field name="without" label="Leave out these nodes" value={options.without.join(", ")} />
              <Field name="leader" label="The leader, if none is recorded" value={options.leader} />
            </>
          )}
          <Field name="override" label="Override these rules" value={options.overrides.join(", ")} />
        </div>
        {!["start", "return", "quiesce"].includes(verb) && (
          <Check name="in-window" label="Wait for maintenance windows" isSet={options.inWindow} />
        )}
        {verb === "stop" && <PowerOffFields options={options} />}
        {verb === "start" && <Check name="power-on" label="First power the hosts on" isSet={options.powerOn} />}
        {options.wholeSite && <input type="hidden" name="site" value="true" />}
        <button type="submit">Plan with these</button>
      </form>
    </details>
  );
}

function PatchFields({ options: { reboot = "if-needed", hosts, parallel, outage } }: Pick<PlanRequest, "options">) {
  const [policy, setPolicy] = useState(reboot);
  return (
    <>
      <label class="field">
        Reboot
        <select name="reboot" value={policy} onInput={(event) => setPolicy(event.currentTarget.value)}>
          <option value="if-needed">if needed</option>
          <option>always</option>
          <option>never</option>
        </select>
      </label>
      <Field name="host" label="Only these hosts" value={hosts.join(", ")} />
      <label class="field">
        Hosts at once, at most
        <input name="parallel" type="number" min={1} defaultValue={String(parallel || "")} />
      </label>
      <Field name="outage" label="Accept an outage of these clusters" value={outage.join(", ")} />
    </>
  );
}

function PowerOffFields({ options: { powerOff, keepOn } }: Pick<PlanRequest, "options">) {
  const [isSet, set] = useState(powerOff);
  return (
    <>
      <label class="check">
        <input type="checkbox" name="power-off" checked={isSet} onInput={(event) => set(event.currentTarget.checked)} />{" "}
        Then power the hosts off
      </label>
      {isSet && <Field name="keep-on" label="Keep these hosts on" value={keepOn.join(", ")} />}
    </>
  );
}

function Check({ name, label, isSet }: Readonly<{ name: string; label: string; isSet: boolean }>) {
  return (
    <label class="check">
      <input type="checkbox" name={name} defaultChecked={isSet} /> {label}
    </label>
  );
}

function Field({ name, label, value }: Readonly<Record<"name" | "label" | "value", string>>) {
  return (
    <label class="field">
      {label}
      <input name={name} defaultValue={value} autocomplete="off" spellcheck={false} />
    </label>
  );
}
