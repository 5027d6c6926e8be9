import protobuf from "protobufjs";
import { expect, test } from "vitest";
import { LIMITS } from "../../../shared/limits.ts";
import { FLEET_TYPES, FleetClient, type FleetMethod } from "../../../shared/wire/fleet-client.ts";
import { codec, loadProto } from "../../../shared/wire/load-proto.ts";
import { checkRequest, FIELD_LIMITS } from "../../../shared/wire/request-limits.ts";
import { listLargeRequests, listMessageSlots, listNames } from "../../bench/limits/large-requests.ts";

const check = (type: protobuf.Type, request: object): void => checkRequest(type, codec(type).encode(request));

const NEW_CALL = protobuf
  .parse(`syntax = "proto3";
    message Part { string text = 1; }
    message Call {
      string new_text = 1; repeated string list = 2; map<string, Part> parts = 3; repeated uint32 numbers = 4;
      bytes data = 5; Part part = 6; repeated Call calls = 7; uint32 number = 8;
    }`)
  .root.resolveAll()
  .lookupType("Call");
const LONG = "x".repeat(513);

test.for<[object, string]>([
  [{ newText: LONG }, "new_text has 513 characters, more than 512"],
  [{ list: listNames(257) }, "list has more than 256 entries"],
  [{ list: [LONG] }, "a value of list has 513 characters"],
  [{ parts: Object.fromEntries(listNames(257).map((name) => [name, {}])) }, "parts has more than 256 entries"],
  [{ parts: { [LONG]: {} } }, "a value of parts has 513 characters"],
  [{ parts: { a: { text: LONG } } }, "text has 513 characters"],
  [{ numbers: Array(257).fill(1) }, "numbers has more than 256 entries"],
  [{ data: Buffer.alloc(513) }, "data has 513 bytes"],
  [{ part: { text: LONG } }, "text has 513 characters"],
  [{ calls: Array(256).fill({ list: listNames(256) }) }, "the request has more than 50000 values"],
])("a field that no table names is bounded (%#)", ([request, says]) => {
  expect(() => check(NEW_CALL, request)).toThrow(says);
});

test("a text is measured in characters, and an unknown field is passed over", () => {
  const bytes = Buffer.concat([codec(NEW_CALL).encode({ newText: "€".repeat(512) }), Buffer.from([0x78, 1])]);
  expect(() => checkRequest(NEW_CALL, bytes)).not.toThrow();
});

test.for<[string, number[]]>([
  ["a value that is cut off", [0x0a, 5, 1]],
  ["a group", [0x7b, 0x7c]],
  ["a text sent as a number, which the decoder would take for its length", [0x08, 1, 0x40, 0]],
  ["a number sent as a text, whose bytes the decoder would take for fields", [0x42, 2, 0x12, 0]],
])("%s is refused", ([, bytes]) => {
  expect(() => checkRequest(NEW_CALL, Buffer.from(bytes))).toThrow("the request is no valid Call");
});

test.for(Object.keys(FleetClient.service) as FleetMethod[])("%s refuses ten times what any field takes", (method) => {
  const { requestSerialize, requestDeserialize } = FleetClient.service[method] ?? expect.unreachable();
  const slots = listMessageSlots(FLEET_TYPES[method].resolvedRequestType).filter(({ path }) => path[0] !== "together");
  // The options are the same in each call.
  const own = slots.filter(({ path }) => path[0] !== "options" || method === "MakePlan");
  for (const { title, fits, build } of listLargeRequests({}, own, {})) {
    const decode = (): unknown => requestDeserialize(requestSerialize(build()));
    if (fits) expect(decode, title).not.toThrow();
    else expect(decode, title).toThrow(/more than \d+/);
  }
});

test("the options of a plan may name every node of the largest cluster in several lists", () => {
  const nodes = listNames(LIMITS.appliedFile.resolved.entries, 100);
  const options = { nodes, without: nodes, overrides: nodes, taskNodes: nodes };
  expect(() => check(FLEET_TYPES.MakePlan.resolvedRequestType, { options })).not.toThrow();
});

test("each row of the table names a field", () => {
  const types = loadProto("muster/controller/v1/fleet.proto").lookup("muster.controller.v1") as protobuf.Namespace;
  const fields = types.nestedArray.flatMap((type) => (type instanceof protobuf.Type ? type.fieldsArray : []));
  const names = fields.flatMap(({ name, parent }) => [`${parent?.name}.${name}`, `*.${name}`, `${parent?.name}.*`]);
  expect(names).toEqual(expect.arrayContaining(Object.keys(FIELD_LIMITS)));
});
