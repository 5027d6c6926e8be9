/**
 * Loads a product definition: validates it against the schema, then checks what the schema cannot (names that refer to nothing, expressions
 * that do not compile).
 * It must never run anything that a definition names.
 */
import { createHash } from "node:crypto";
import { type ReadDocument, readDocument } from "../document/read.ts";
import { readText } from "../document/read-text.ts";
import { InputError } from "../errors.ts";
import { checkedDefinition } from "./checked-definition.ts";
import { withValues } from "./conditions/named-values.ts";
import { type Definition, type DefinitionFile, definitionSchema } from "./schema.ts";
import { contradictions } from "./validation/contradictions.ts";
import { upgradeDefinition } from "./validation/earlier-forms.ts";
import { badExpressions, findCommandLines } from "./validation/expressions.ts";
import { badOptions } from "./validation/options.ts";
import { findProbeCycles } from "./validation/probe-cycles.ts";
import { badRechecks } from "./validation/rechecks.ts";
import { badReferences } from "./validation/references.ts";
import { badTemplates } from "./validation/templates.ts";
import { badValues } from "./validation/values.ts";

/** By file. Checking one takes up to a tenth of a second, and all are loaded again when one changes. */
const loaded = new Map<string, Definition>();

export function loadDefinition(file: string): Definition {
  const text = readText(file);
  const digest = digestOf(text);
  const last = loaded.get(file);
  if (last?.digest === digest) return last;
  const definition = checkedDefinition(file, digest) ?? readDefinition(file, text);
  if (file.endsWith("/product.yaml")) loaded.set(file, definition);
  return definition;
}

/** Throws InputError with every problem at once. */
export function readDefinition(file: string, text: string): Definition {
  const written = writtenDefinition(file, text);
  const { value, warnings } = upgradeDefinition(written);
  const document = { ...written, value };
  const unfit = badValues(document);
  const filled =
    unfit.length > 0 ? document : { ...document, value: withValues(document.value, document.value.values) };
  // Without its values no expression is complete.
  const expressions = unfit.length > 0 ? unfit : [...badRechecks(filled), ...badExpressions(filled)];
  const cycles = expressions.length > 0 ? [] : findProbeCycles(filled);
  const names = [...badReferences(filled), ...contradictions(filled)];
  const problems = [...names, ...badOptions(filled), ...badTemplates(filled), ...expressions, ...cycles];
  if (problems.length > 0) throw new InputError(problems.toSorted((a, b) => a.line - b.line));
  warnings.push(...findCommandLines(document));
  return { ...filled.value, digest: digestOf(text), file, ...(warnings.length > 0 ? { warnings } : {}) };
}

/** As it was written, without its values filled in, with the line of each part. Throws InputError if it does not fit the schema. */
export const writtenDefinition = (file: string, text: string): ReadDocument<DefinitionFile> =>
  readDocument(file, text, definitionSchema);

/** Of a definition: sha256 of its text, first 12 hex digits. */
export const digestOf = (text: string) => createHash("sha256").update(text).digest("hex").slice(0, 12);
