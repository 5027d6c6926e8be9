/**
 * Tests which user a command runs as, by what the command itself reports. Switching users needs root and is skipped otherwise.
 */
import { userInfo } from "node:os";
import { execa } from "execa";
import { describe, expect, test } from "vitest";
import { launchSpec } from "../../../../agent/commands/execution/launch-spec.ts";
import type { ResolvedCommand } from "../../../../agent/commands/resolve-command.ts";
import { systemAccounts } from "../../../../agent/host/accounts.ts";

const WEIRD = ["a b", "it's", '"q"', "new\nline", "$HOME", "`id`", "-x", "--", "*", "", "\\", "ü"];
const never = new AbortController().signal;
const users = systemAccounts();

const order = (argv: ResolvedCommand["argv"], change: Partial<ResolvedCommand> = {}): ResolvedCommand => ({
  ...{ argv, user: null, login: false, ends: "exit" },
  ...change,
});
const here = { accounts: users, runner: "detached", rehearsal: false } as const;

async function run(resolved: ResolvedCommand, dependencies: Parameters<typeof launchSpec>[1] = here): Promise<string> {
  const spec = await launchSpec(resolved, dependencies, never);
  if (!spec.ok) throw new Error(spec.reason);
  const [file, ...args] = spec.argv;
  return (await execa(file, args, { cwd: "/", stripFinalNewline: false })).stdout;
}

describe.skipIf(process.getuid?.() !== 0)("as root", () => {
  // This user exists on Debian and Red Hat, and has no login shell on either: `login` is tested with root's.
  test("another user gets its own groups and home, and every argument as it is", async () => {
    const args = await run(order(["/usr/bin/printf", "<%s>", ...WEIRD], { user: "nobody" }));
    expect(args).toBe(WEIRD.map((text) => `<${text}>`).join(""));
    const who = await run(order(["/bin/sh", "-c", 'echo "$(id -un) $USER $HOME"'], { user: "nobody" }));
    expect(who).toMatch(/^nobody nobody \/\S*\n$/);
  });

  test("nothing runs as root that others could have changed, be it the program or what switches the user", async () => {
    const distrusting = { ...here, whyUnsafe: (file: string) => `others can write ${file}` };
    const refusal = { ok: false, code: "unsafe-program" };
    expect(await launchSpec(order(["/bin/true"]), distrusting, never)).toMatchObject(refusal);
    expect(await launchSpec(order(["/bin/true"], { user: "nobody" }), distrusting, never)).toMatchObject(refusal);
  });

  test("a host that cannot switch the user runs nothing as root instead", async () => {
    const bare = { ...here, find: async (name: string) => (name === "/bin/true" ? name : null) };
    const spec = await launchSpec(order(["/bin/true"], { user: "nobody" }), bare, never);
    expect(spec).toMatchObject({ ok: false, code: "cannot-become-user" });
  });

  test("under systemd the unit itself switches", async () => {
    const ports = { ...here, runner: "systemd" } as const;
    const spec = await launchSpec(order(["/bin/true"], { user: "nobody" }), ports, never);
    expect(spec).toEqual({ ok: true, argv: ["/bin/true"], user: "nobody" });
  });

  test.each(["systemd", "detached"] as const)("`limits` goes through runuser, without a shell: %s", async (runner) => {
    const script = 'cat /proc/$PPID/comm; id -un; printf "<%s>" "$@"';
    const command = order(["/bin/sh", "-c", script, "sh", ...WEIRD], { user: "nobody", limits: true });
    expect(await run(command, { ...here, runner })).toBe(`runuser\nnobody\n<${WEIRD.join("><")}>`);
  });
});

test("a login shell of the agent's own user passes every argument as it is", async () => {
  const own = userInfo().username;
  const args = await run(order(["/usr/bin/printf", "<%s>", ...WEIRD], { user: own, login: true }));
  expect(args).toBe(WEIRD.map((text) => `<${text}>`).join(""));
});

test("a user that this host lacks is refused, and ignored in a rehearsal", async () => {
  const resolved = order(["/bin/true"], { user: "no-such-user", login: true });
  expect(await launchSpec(resolved, here, never)).toMatchObject({ ok: false, code: "cannot-become-user" });
  expect(await launchSpec(resolved, { ...here, rehearsal: true }, never)).toEqual({
    ok: true,
    argv: ["/bin/true"],
    user: null,
  });
});

test.each(["/no/such/file", "/etc", "/etc/passwd", "no-such-command"])("%s is not a program", async (program) => {
  expect(await launchSpec(order([program]), here, never)).toMatchObject({ ok: false, code: "no-binary" });
});
