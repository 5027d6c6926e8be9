import { expect, test } from "vitest";
import { parseSettings, readSetting } from "../../../shared/inspection/settings.ts";

test.for([
  ["yaml", "\uFEFFnet:\r\n    path: '/a #b' # c\r\nlog: { path: /other }"],
  ["yaml", 'base: &base { path: "/a #b" }\nnet: { <<: *base }'],
  ["yaml", "net.path: /first\nnet.path: >-\n  /a\n  #b"],
  ["ini", '\uFEFF  [net] ; network\r\n; path = /old\r\n  path = "/a #b"\r\n[log]\r\npath=/other'],
  ["json", '{\n"log": {"path": "/other"}, "net": {"path":\n"\\/a #b"}}'],
] as const)("a key is found in %s: %j", ([syntax, text]) => {
  expect(readSetting(parseSettings("f", text, syntax), "unset", "net.path")).toBe("/a #b");
});

test("values stay as written, and what lies below a key is not published", () => {
  const settings = parseSettings("f", "name: 007\nhosts: [a, b]\nlogin: { password: x }\nempty:", "yaml");
  const read = ["name", "hosts", "login", "empty", "constructor"].map((key) => readSetting(settings, key));
  expect(read).toEqual(["007", "a,b", "", "", ""]);
});

test("an error names the place, and does not quote the file", () => {
  expect(() => parseSettings("f", 'a: 1\npassword: "s3cret', "yaml")).toThrow(/^f cannot be read as YAML at line 2$/);
  expect(() => parseSettings("f", '{"password": s3cret}', "json")).toThrow(/^f cannot be read as JSON$/);
});
