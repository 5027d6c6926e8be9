/** Against a scripted server. The real upsd: test/long/ups-nut.test.ts. */
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { NutClient } from "../../../../../controller/jobs/power/ups/nut-client.ts";
import { upsSchema } from "../../../../../shared/config/ups.ts";
import { createTemporaryFolder } from "../../../../support/temporary-folder.ts";

const STATUS = "GET VAR rack ups.status";

/** `answers`: by request; null closes the connection. */
async function serve(answers: Record<string, string | null>, settings = {}, withinMs = 60_000) {
  const heard: string[] = [];
  const server = createServer((socket) =>
    socket
      .on("error", () => undefined)
      .on("data", (data) => {
        const line = String(data).trim();
        heard.push(line);
        if (answers[line] === null) socket.end();
        else socket.write(answers[line] ?? (line.startsWith("GET") ? "ERR VAR-NOT-SUPPORTED\n" : "OK\n"));
      }),
  ).listen(0, "127.0.0.1");
  await once(server, "listening");
  const passwordFile = join(createTemporaryFolder(), "password");
  writeFileSync(passwordFile, '\ufeffs3"#t\r\n');
  const at = { name: "rack", server: `127.0.0.1:${(server.address() as AddressInfo).port}`, passwordFile };
  const client = new NutClient(upsSchema.parse({ ...at, ...settings }), withinMs);
  onTestFinished(() => {
    client.close();
    server.close();
  });
  return { client, heard };
}

test("logs in once, stays logged in while the data is stale, and reads on after the logout", async () => {
  const answers = { [STATUS]: "ERR DATA-STALE\n", "GET VAR rack battery.runtime": 'VAR rack battery.runtime "-1"\n' };
  const { client, heard } = await serve(answers);
  expect(await client.poll(true)).toEqual({ reading: null, loggedIn: true, problem: expect.stringContaining("cable") });
  answers[STATUS] = 'VAR rack ups.status "FSD OL"\r\n';
  const reading = { source: "forced", flags: ["FSD", "OL"], runtimeMs: null, charge: null };
  for (const loggedIn of [true, false]) expect(await client.poll(loggedIn)).toEqual({ reading, loggedIn, problem: "" });
  const commands = heard.filter((line) => !line.startsWith("GET"));
  expect(commands).toEqual(['USERNAME "muster"', 'PASSWORD "s3\\"\\#t"', "LOGIN rack", "LOGOUT"]);
});

test.each([
  ["another protocol", "HTTP/1.1 400 FSD\r\n", "not NUT's protocol"],
  ["another UPS", 'VAR other ups.status "FSD"\n', "not NUT's protocol"],
  ["two lines", 'VAR rack ups.status "FSD"\nOK\n', "not NUT's protocol"],
  ["binary", 'VAR rack ups.status "FSD \u0000"\n', "not NUT's protocol"],
  ["a line without end", "FSD ".repeat(5_000), "not NUT's protocol"],
  ["a driver that starts", 'VAR rack ups.status "WAIT"\n', "neither OL nor OB"],
  ["a closed connection", null, "closed the connection"],
  ["silence", "", "in time"],
])("%s is no reading", async (_, answer, problem) => {
  const { client } = await serve({ [STATUS]: answer }, {}, answer === "" ? 50 : undefined);
  expect(await client.poll(true)).toMatchObject({ reading: null, problem: expect.stringContaining(problem) });
});

test("sends no password if STARTTLS is refused", async () => {
  const { client, heard } = await serve({ STARTTLS: "ERR FEATURE-NOT-CONFIGURED\n" }, { tls: true });
  await client.poll(true);
  await client.poll(true);
  expect(heard).toEqual(["STARTTLS", "STARTTLS"]);
});

test("still reads the UPS without a password", async () => {
  const { client } = await serve({ [STATUS]: 'VAR rack ups.status "OB"\n' }, { passwordFile: "/no/such/file" });
  const problem = expect.stringContaining("/no/such/file");
  expect(await client.poll(true)).toMatchObject({ reading: { source: "battery" }, loggedIn: false, problem });
});

test("plain text to another host must be chosen", () => {
  const remote = { name: "rack", server: "nut.example", passwordFile: "/a" };
  expect([remote, { ...remote, tls: false }].map((one) => upsSchema.safeParse(one).success)).toEqual([false, true]);
});
