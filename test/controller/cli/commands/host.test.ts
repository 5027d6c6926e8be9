import { describe, expect, it } from "vitest";
import { MusterError } from "../../../../shared/errors.ts";
import { controller } from "../support/fake-fleet.ts";
import { runOf } from "../support/messages.ts";
import { json, muster } from "../support/run-cli.ts";

const paused = { runs: [runOf({ id: "bi-prod.42", state: "paused", sentence: "Paused: bi-04 is dead for good." })] };

describe("muster host dead", () => {
  it("passes on the host, the person and the reason, and lists the runs that continue without it", async () => {
    const fleet = await controller({ hostDead: () => paused });
    const said = ["host", "dead", "bi-04", "--reason", "burnt", "--controller", fleet.address];
    const ran = await muster(said);
    expect(ran.exit, ran.stderr).toBe(0);
    expect(fleet.asked).toEqual([
      ["HostDead", { host: "bi-04", who: expect.stringMatching(/^ann@/), reason: "burnt" }],
    ]);
    expect(ran.stdout).toMatch(/bi-04 is declared dead[\s\S]*bi-prod\.42 paused[\s\S]*muster why bi-prod\.42/);
    const document = json((await muster([...said, "-o", "json"])).stdout);
    expect(document).toMatchObject({ host: "bi-04", runs: [{ run: "bi-prod.42", state: "paused" }] });
  });

  it("ends 3 if the host's agent is alive, saying what to do", async () => {
    const fleet = await controller({
      hostDead: () => {
        throw new MusterError("host-heard", "the agent on bi-04 was heard 2 s ago");
      },
    });
    const ran = await muster(["host", "dead", "bi-04", "--reason", "burnt", "--controller", fleet.address]);
    expect(ran.exit).toBe(3);
    expect(ran.stderr).toMatch(/heard 2 s ago[\s\S]*muster resume/);
  });

  it.each([
    [["host", "dead", "bi-04"]],
    [["host", "dead", "bi-04", "--reason", " "]],
    [["host", "alive", "bi-04", "--reason", "it hums"]],
  ])("calls no controller and ends 2 for %j", async (args) => {
    const fleet = await controller({});
    expect((await muster([...args, "--controller", fleet.address])).exit).toBe(2);
    expect(fleet.asked).toEqual([]);
  });
});

describe("muster hosts -o wide", () => {
  const facts = {
    ...{ system: "Debian GNU/Linux 12", kernel: "6.1", cores: 16, load: 3.25, uptimeSeconds: 12 * 86_400 },
    ...{ memoryBytes: 64 * 1024 ** 3, memoryFreeBytes: 5.5 * 1024 ** 3 },
    disks: [{ folder: "/opt/atscale", freeBytes: 40 * 1024 ** 3, sizeBytes: 200 * 1024 ** 3 }],
  };

  it("asks for facts, and shows them or why there are none", async () => {
    const seen = { state: "PRESENT", ageMs: 1 } as const;
    const hosts = [
      { host: "bi-01", ...seen, facts },
      { host: "bi-02", ...seen },
      { host: "bi-03", state: "SILENT" } as const,
    ];
    const fleet = await controller({ hosts: () => ({ hosts }) });
    const ran = await muster(["hosts", "-o", "wide", "--controller", fleet.address]);
    expect(ran.exit, ran.stderr).toBe(0);
    expect(fleet.asked).toMatchObject([["ListHosts", { facts: true }]]);
    for (const text of ["Debian GNU/Linux 12", "3.3 of 16", "5.5 of 64 GB", "12 days", "40 of 200 GB /opt/atscale"])
      expect(ran.stdout).toContain(text);
    expect(ran.stdout.match(/^bi-01\b/gm)).toHaveLength(1);
    expect(ran.stdout).toMatch(/bi-02.*its agent did not answer/);
    expect(ran.stdout).toMatch(/bi-03\s+(agent: )?SILENT/);
  });
});
