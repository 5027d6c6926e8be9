/** One cluster of Patroni 3.0.2 with a cascading replica, as the patronictl of 2.0.2 and of 4.1.4 printed it in every form. */
import { expect, test } from "vitest";
import { readPatronictl } from "../../../shared/parsers/patronictl.ts";
import { recorded, recordings } from "./fixtures.ts";

test.each(recordings("patronictl-versions"))("%s", (name) => {
  expect(readPatronictl(recorded(`patronictl-versions/${name}`))).toMatchObject({
    value: {
      cluster: "pg-prod",
      members: [
        { member: "pg-1", role: "leader", state: "running", timeline: 1, lagMb: null },
        { member: "pg-2", role: "replica", state: "running", timeline: 1, lagMb: 0 },
        { member: "pg-3", role: "replica", state: "running", timeline: 1, lagMb: 0 },
      ],
    },
  });
});

test("a blank lag beside an unknown position is unknown", () => {
  const raw = recorded("patronictl-versions/4.1.4-list");
  const stdout = raw.stdout.replace(/0\/\w+ \| +0 \|/, "unknown | |");
  expect(readPatronictl({ ...raw, stdout })).toMatchObject({
    value: { members: [{ lagMb: null }, { lagMb: "unknown" }, { lagMb: 0 }] },
  });
});
