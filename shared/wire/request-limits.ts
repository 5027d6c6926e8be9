/**
 * Bounds every list, map and text of a request by walking its bytes along its message type, before it is decoded. A field has the default
 * limits unless the table below names it, so a new field is bounded too. Pure.
 */
import protobuf from "protobufjs";
import { MusterError } from "../errors.ts";
import { LIMITS } from "../limits.ts";

export interface FieldLimits {
  /** Of a list or a map. */
  readonly entries: number;
  /** Of each text. For binary data, its bytes. */
  readonly characters: number;
}

const DEFAULTS: FieldLimits = { entries: LIMITS.names, characters: LIMITS.entryCharacters };
/** An agent's handlers have tighter limits, with the error codes that a controller expects. */
const AGENT_DEFAULTS: FieldLimits = { entries: 2 * LIMITS.commandIds, characters: 2 * LIMITS.optionsCharacters };

const WORDS = { characters: LIMITS.reasonCharacters };
const JSON_TEXT = { characters: LIMITS.optionsCharacters };
const CLUSTER_FILE = { characters: LIMITS.clusterFile.bytes };
const OF_FLEET = { entries: LIMITS.optionEntries };
/** A cluster's name has up to 63. */
const CLUSTER_NAME = { characters: 100 };
/** The list is stored with its member, and is part of every answer about them. */
const OF_ROLE = { entries: LIMITS.needs, ...CLUSTER_NAME };

/** The fields of the controller's calls that have other limits, as `Message.field`. A star stands for every message or field. */
export const FIELD_LIMITS: Readonly<Record<string, Partial<FieldLimits>>> = {
  "*.reason": WORDS,
  "*.selector": WORDS,
  "*.cursor": WORDS,
  "*.file": { characters: LIMITS.pathCharacters },
  "*.clusters": { ...OF_FLEET, ...CLUSTER_NAME },
  "*.taskClusters": CLUSTER_NAME,
  "ApplyRequest.text": CLUSTER_FILE,
  "PreviewApplyRequest.text": CLUSTER_FILE,
  "PreviewApplyRequest.together": { entries: LIMITS.folderEntries },
  "ClusterNeeds.needs": { entries: LIMITS.needs },
  "PlanOptions.*": OF_FLEET,
  "PlanOptions.siteChecks": DEFAULTS,
  "PlanOptions.setJson": JSON_TEXT,
  "DiscoverRequest.optionsJson": JSON_TEXT,
  "DiscoverRequest.hosts": { entries: LIMITS.hostsPerJob },
  "FollowUpRequest.overrides": OF_FLEET,
  "ResumeRequest.accept": OF_FLEET,
  "SetRoleRequest.scope": OF_ROLE,
  "InviteRequest.clusters": OF_ROLE,
  "ControllerReport.waitsFor": JSON_TEXT,
  "ControllerReport.copyProblem": JSON_TEXT,
  "ControllerReport.gaps": WORDS,
};

export function findFieldLimits({ name, parent, fullName }: protobuf.Field): FieldLimits {
  if (fullName.startsWith(".muster.agent.")) return AGENT_DEFAULTS;
  const [ofMessage, ofName] = [FIELD_LIMITS[`${parent?.name}.*`], FIELD_LIMITS[`*.${name}`]];
  return { ...DEFAULTS, ...ofMessage, ...ofName, ...FIELD_LIMITS[`${parent?.name}.${name}`] };
}

/** The wire type of texts, messages, entries of maps and packed lists of numbers. */
const DELIMITED = 2;
/** The wire type of groups, which proto3 does not have. Skipping one would read values that are not counted. */
const GROUP = 3;

interface Walk {
  readonly bytes: Buffer;
  readonly reader: protobuf.Reader;
  values: number;
}

/** Throws MusterError("bad-input"), also for malformed bytes. */
export function checkRequest(type: protobuf.Type, bytes: Buffer): void {
  try {
    requireAtMost("the request", bytes.length, "bytes", LIMITS.requestBytes);
    checkMessage(type, bytes.length, { bytes, reader: protobuf.Reader.create(bytes), values: 0 });
  } catch (cause) {
    if (cause instanceof MusterError) throw cause;
    throw new MusterError("bad-input", `the request is no valid ${type.name}`, { cause });
  }
}

function checkMessage(type: protobuf.Type, end: number, walk: Walk): void {
  const counts = new Map<protobuf.Field, number>();
  visitFields(end, walk, (id, valueEnd) => {
    const field = type.fieldsById[id];
    if (!field) return;
    const isText = field.type === "string" || field.type === "bytes";
    const inner = field.resolvedType instanceof protobuf.Type ? field.resolvedType : null;
    const isDelimited = isText || inner !== null || field.map;
    // The decoder goes by the declared type, and would read other values than this walk.
    if (valueEnd === null ? isDelimited : !isDelimited && !field.repeated) throw new TypeError("wrong wire type");
    const { entries, characters } = getLimits(field);
    const count = (counts.get(field) ?? 0) + (isDelimited || valueEnd === null ? 1 : valueEnd - walk.reader.pos);
    counts.set(field, count);
    if (count > entries) throw new MusterError("bad-input", `${nameField(field)} has more than ${entries} entries`);
    if (valueEnd === null || !isDelimited) return;
    const checkValue = (at: number, message: protobuf.Type | null): void =>
      message ? checkMessage(message, at, walk) : checkText(field, at, characters, walk);
    if (field.map) visitFields(valueEnd, walk, (part, at) => at !== null && checkValue(at, part === 2 ? inner : null));
    else checkValue(valueEnd, inner);
  });
}

/** `visit` gets the end of a delimited value, at whose beginning the reader stands, and null for a number. */
function visitFields(end: number, walk: Walk, visit: (id: number, valueEnd: number | null) => unknown): void {
  const { reader } = walk;
  while (reader.pos < end) {
    walk.values += 1;
    if (walk.values > LIMITS.requestValues)
      throw new MusterError("bad-input", `the request has more than ${LIMITS.requestValues} values`);
    const tag = reader.uint32();
    const [id, wireType] = [tag >>> 3, tag & 7];
    if (wireType === GROUP) throw new TypeError("a group");
    if (wireType !== DELIMITED) reader.skipType(wireType);
    const length = wireType === DELIMITED ? reader.uint32() : 0;
    const valueEnd = reader.pos + length;
    if (valueEnd > end) throw new RangeError("a value is cut off");
    visit(id, wireType === DELIMITED ? valueEnd : null);
    reader.pos = valueEnd;
  }
}

function checkText(field: protobuf.Field, end: number, max: number, { bytes, reader: { pos } }: Walk): void {
  if (end - pos <= max) return;
  const name = `${field.repeated || field.map ? "a value of " : ""}${nameField(field)}`;
  if (field.type === "bytes") requireAtMost(name, end - pos, "bytes", max);
  requireAtMost(name, bytes.toString("utf8", pos, end).length, "characters", max);
}

const knownLimits = new WeakMap<protobuf.Field, FieldLimits>();

function getLimits(field: protobuf.Field): FieldLimits {
  const limits = knownLimits.get(field) ?? findFieldLimits(field);
  knownLimits.set(field, limits);
  return limits;
}

/** As the proto file writes it. */
const nameField = ({ name }: protobuf.Field): string =>
  name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);

/** Throws MusterError("bad-input"). */
export function requireAtMost(what: string, count: number, unit: string, max: number): void {
  if (count > max) throw new MusterError("bad-input", `${what} has ${count} ${unit}, more than ${max}`);
}
