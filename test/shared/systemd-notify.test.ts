import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { execa } from "execa";
import { expect, onTestFinished, test, vi } from "vitest";
import { silentLogger } from "../../shared/log.ts";
import { createNotifier } from "../../shared/systemd-notify.ts";

function rig(environment: Record<string, string>) {
  const told: string[] = [];
  const stop = new AbortController();
  const tell = async (words: readonly string[]) => {
    told.push(...words);
  };
  return { told, stop, notifier: createNotifier({ log: silentLogger(), signal: stop.signal, environment, tell }) };
}

test("systemd gets its own format, with the status as one line", async () => {
  const { told, notifier } = rig({ NOTIFY_SOCKET: "/run/x" });
  await notifier.ready();
  await notifier.status("NATS is away\n since  noon ");
  await notifier.stopping();
  expect(told).toEqual(["READY=1", "STATUS=NATS is away since noon", "STOPPING=1"]);
});

test("a process that systemd did not start sends nothing", async () => {
  const { told, notifier } = rig({ WATCHDOG_USEC: "2000" });
  await notifier.ready();
  expect(told).toEqual([]);
});

test("the watchdog gets pings until the daemon stops", async () => {
  const { told, stop } = rig({ NOTIFY_SOCKET: "/run/x", WATCHDOG_USEC: "20000" });
  await vi.waitFor(() => expect(told.filter((w) => w === "WATCHDOG=1").length).toBeGreaterThan(2), 60_000);
  stop.abort();
});

/** Prints each datagram, and whether its sender's process is still there. */
const RECEIVER = `import os, socket, struct, sys
s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
s.setsockopt(socket.SOL_SOCKET, socket.SO_PASSCRED, 1)
s.bind(sys.argv[1])
print("bound")
while True:
    text, [(_, _, sender)], _, _ = s.recvmsg(4096, 64)
    print(text.decode(), "\\nalive:", os.path.exists("/proc/%d/exe" % struct.unpack("3i", sender)[0]))`;

test("below systemd 246, an unprivileged daemon's messages come from a process that stays", async () => {
  const folder = mkdtempSync(`${tmpdir()}/muster-notify-`);
  writeFileSync(`${folder}/systemd-notify`, "#!/bin/sh\necho systemd 239", { mode: 0o755 });
  vi.stubEnv("PATH", `${folder}:${process.env.PATH}`);
  using _ = vi.spyOn(process, "getuid").mockReturnValue(999);
  const stop = new AbortController();
  onTestFinished(() => {
    stop.abort();
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  const environment = { NOTIFY_SOCKET: `${folder}/socket` };
  const receiver = execa("python3", ["-uc", RECEIVER, environment.NOTIFY_SOCKET], {
    cancelSignal: stop.signal,
    reject: false,
  });
  let heard = "";
  receiver.stdout.on("data", (text) => {
    heard += text;
  });
  await vi.waitFor(() => expect(heard).toContain("bound"), 20_000);
  const notifier = createNotifier({ log: silentLogger(), signal: stop.signal, environment });
  await notifier.ready();
  await notifier.status("Working");
  await vi.waitFor(() => expect(heard).toMatch(/\nREADY=1\nSTATUS=Working\n.*\nalive: True/), 20_000);
});
