import type { PlanOptions } from "./plan-options.ts";

interface PlanOptionsFormProps {
  readonly options: PlanOptions;
  readonly verb: string;
  readonly change: (next: PlanOptions) => void;
}

/** Options that a plan may need. They are in the page's address, so that it can be passed on. */
export function PlanOptionsForm({ options, verb, change }: PlanOptionsFormProps) {
  const plan = (event: SubmitEvent) => {
    event.preventDefault();
    const form = new FormData(event.currentTarget as HTMLFormElement);
    const names = (field: string) =>
      String(form.get(field) ?? "")
        .split(/[\s,]+/)
        .filter(Boolean);
    change({
      overrides: names("overrides"),
      without: names("without"),
      leader: names("leader")[0] ?? "",
      nodes: names("nodes"),
    });
  };
  return (
    <details class="options">
      <summary>Options</summary>
      <form onSubmit={plan}>
        <Field name="without" label="Leave out these nodes" value={options.without.join(", ")} />
        <Field name="leader" label="The leader, if none is recorded" value={options.leader} />
        {verb === "roll" && <Field name="nodes" label="Only these nodes" value={options.nodes.join(", ")} />}
        <Field name="overrides" label="Override these rules" value={options.overrides.join(", ")} />
        <button type="submit">Plan with these</button>
      </form>
    </details>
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
