import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { execa } from "execa";
import { expect, test } from "vitest";

const MODULE = new URL("../../../../controller/runtime/agents/call-outside.ts", import.meta.url).href;

test("calls to outside services use the proxy only where the site asks for it", async () => {
  const tunnels: unknown[] = [];
  await using proxy = createServer().listen(0, "127.0.0.1");
  proxy.on("connect", ({ url }, socket) => {
    tunnels.push(url);
    socket.end("HTTP/1.1 403 Forbidden\r\n\r\n");
  });
  await once(proxy, "listening");
  const address = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const script = `import("${MODULE}").then((m) => m.callOutside({ url: "https://${address}/hook" }))`;
  const call = (env: object) =>
    execa(process.execPath, ["-e", script], {
      reject: false,
      extendEnv: false,
      env: { HTTPS_PROXY: `http://${address}`, ...env },
    });
  await call({});
  expect(tunnels).toEqual([]);
  await call({ NODE_USE_ENV_PROXY: "1" });
  expect(tunnels).toEqual([address]);
});
