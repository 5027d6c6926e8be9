import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import {
  type DurableFiles,
  groupReadableFiles,
  privateFiles,
  replaceFile,
  replaceFileSync,
  replaceFiles,
} from "../../shared/replace-file.ts";
import { createTemporaryFolder } from "../support/temporary-folder.ts";

let folder: string;
let file: string;
beforeEach(() => {
  folder = createTemporaryFolder();
  file = join(folder, "state.json");
});

const ways = {
  replaceFile: (text: string) => replaceFile(file, text, privateFiles),
  replaceFiles: (text: string) => replaceFiles(folder, [["state.json", text]], privateFiles),
  replaceFileSync: async (text: string) => replaceFileSync(file, text),
};

for (const [name, replace] of Object.entries(ways)) {
  test(`${name} leaves only the new content, readable by its owner alone`, async () => {
    await replace("old and long");
    await replace("new");
    expect(readFileSync(file, "utf8")).toBe("new");
    expect(readdirSync(folder)).toEqual(["state.json"]);
    expect(statSync(file).mode & 0o777).toBe(0o600);
  });

  test(`${name} overwrites the draft that a crash left behind`, async () => {
    writeFileSync(file, "old");
    writeFileSync(`${file}.new`, "half of something that was much longer than the new con");
    await replace("new");
    expect(readFileSync(file, "utf8")).toBe("new");
    expect(readdirSync(folder)).toEqual(["state.json"]);
  });
}

test("a crash at any step leaves the old content or the new, never a part", async () => {
  const steps = ["create", "rename", "syncFolder"] as const;
  const left: string[] = [];
  for (const step of steps) {
    writeFileSync(file, "old");
    const crash = async () => {
      if (step === "create") writeFileSync(`${file}.new`, "ne");
      throw new Error("crash");
    };
    const crashing: DurableFiles = { ...privateFiles, [step]: crash };
    await expect(replaceFile(file, "new", crashing)).rejects.toThrow("crash");
    left.push(readFileSync(file, "utf8"));
  }
  expect(left).toEqual(["old", "old", "new"]);
});

test("the new content is on disk before it gets the name, and the name before the caller continues", async () => {
  const done: string[] = [];
  const recording: DurableFiles = {
    create: async (path) => void done.push(`create ${path}`),
    rename: async (from, to) => void done.push(`rename ${from} ${to}`),
    syncFolder: async (path) => void done.push(`sync ${path}`),
  };
  await replaceFile("/state/id", "new", recording);
  expect(done).toEqual(["create /state/id.new", "rename /state/id.new /state/id", "sync /state"]);
});

test("of many files each is on disk before it gets its name, and all names are before the caller continues", async () => {
  const done: string[] = [];
  const recording: DurableFiles = {
    create: async (path, content) => {
      await new Promise((resolve) => setImmediate(resolve));
      done.push(`create ${path} ${Buffer.from(content)}`);
    },
    rename: async (from, to) => {
      expect(done.some((step) => step.startsWith(`create ${from} `))).toBe(true);
      done.push(`rename ${from} ${to}`);
    },
    syncFolder: async (path) => void done.push(`sync ${path}`),
  };
  const names = Array.from({ length: 50 }, (_, i) => `log-${i}`);
  await replaceFiles(
    "/state",
    names.map((name) => [name, `text of ${name}`]),
    recording,
  );
  expect(done.at(-1)).toBe("sync /state");
  const expected = names.flatMap((name) => [
    `create /state/${name}.new text of ${name}`,
    `rename /state/${name}.new /state/${name}`,
  ]);
  expect(done.slice(0, -1).toSorted()).toEqual(expected.toSorted());
});

test("if one of many files cannot be written, the caller learns it", async () => {
  const full = async (path: string) => {
    if (path.endsWith("b.new")) throw new Error("no space left");
  };
  const files: DurableFiles = { create: full, rename: async () => undefined, syncFolder: async () => undefined };
  const texts = ["a", "b", "c"].map((name) => [name, name] as const);
  await expect(replaceFiles("/state", texts, files)).rejects.toThrow("no space left");
});

test("a group's file can be read by the group", async () => {
  await replaceFile(file, "new", groupReadableFiles);
  expect(statSync(file).mode & 0o777).toBe(0o640);
});
