import { once } from "node:events";
import { chmodSync, readFileSync } from "node:fs";
import { createServer } from "node:net";
import { text } from "node:stream/consumers";
import { execa } from "execa";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { connectAs } from "../../../agent/host/connect-as.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

const NEVER = new AbortController().signal;

/** Node cannot read the peer of a socket. */
const TELL_PEER = `use IO::Socket::UNIX; umask 0; $| = 1;
my $server = IO::Socket::UNIX->new(Local => $ARGV[0], Listen => 9); print "ready";
while (my $client = $server->accept) { <$client>; print $client join(" ", unpack("iii", getsockopt($client, SOL_SOCKET, SO_PEERCRED))); close $client }`;

function createSocketPath(): string {
  const folder = createTemporaryFolder();
  chmodSync(folder, 0o755);
  return `${folder}/socket`;
}

/** The function returns the process, user and group that the server sees. */
async function listenForPeers(): Promise<() => Promise<number[]>> {
  const path = createSocketPath();
  const server = execa("perl", ["-e", TELL_PEER, path], { reject: false });
  onTestFinished(() => void server.kill());
  await once(server.stdout, "data");
  return async () => (await text((await connectAs("nobody", path, NEVER)).end("\n"))).split(" ").map(Number);
}

describe.runIf(process.getuid?.() === 0)("root connects as another user", () => {
  test("the server sees that user, and one process makes all connections", async () => {
    const readPeer = await listenForPeers();
    const peers = await Promise.all([readPeer(), readPeer(), readPeer()]);
    const [pid] = await readPeer();
    expect(peers).toEqual(Array(3).fill([pid, 65534, 65534]));
    expect(readFileSync(`/proc/${pid}/status`, "utf8")).toMatch(/^Groups:\s+65534\s*$/m);
  });

  test("a process that was killed is replaced", async () => {
    const readPeer = await listenForPeers();
    const [pid] = await readPeer();
    process.kill(pid || expect.unreachable(), "SIGKILL");
    expect(await vi.waitFor(readPeer, { timeout: 30_000 })).not.toContain(pid);
  });

  test("only that user's rights count, and the signal ends the connection", async () => {
    const path = createSocketPath();
    const server = createServer().listen(path);
    onTestFinished(() => void server.close());
    chmodSync(path, 0o660);
    await expect(connectAs("nobody", path, NEVER)).rejects.toMatchObject({ code: "EACCES" });
    await expect(connectAs("no-such-user", path, NEVER)).rejects.toThrow("does not exist");
    await expect(connectAs("", path, NEVER)).rejects.toThrow("does not exist");
    chmodSync(path, 0o666);
    const deadline = new AbortController();
    const answer = text(await connectAs("nobody", path, deadline.signal));
    deadline.abort();
    await expect(answer).rejects.toThrow("aborted");
  });
});
