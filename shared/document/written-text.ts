/**
 * Restores text that YAML takes for a number: the id 91E7012345 would be Infinity, 0123 would be 123 and the version 1.10 would be 1.1.
 */
import { type Document, visit } from "yaml";
import type { z } from "zod";

type Path = readonly PropertyKey[];
type Container = Record<PropertyKey, unknown> | null | undefined;

/** The document's data with every number as it is written. Changes the document. */
export function readAsWritten(document: Document): unknown {
  visit(document, {
    Scalar: (_, scalar) => {
      if (typeof scalar.value === "number") scalar.value = scalar.source;
    },
  });
  return document.toJS();
}

/** The paths at which the schema wants text and found a number. */
export function findMisreadText(issues: readonly z.core.$ZodIssue[]): Path[] {
  return issues.flatMap((issue): Path[] => {
    if (issue.code === "invalid_union")
      return findMisreadText(issue.errors.flat()).flatMap((path) =>
        path.length > 0 ? [[...issue.path, ...path]] : [],
      );
    const isMisread = issue.code === "invalid_type" && issue.expected === "string" && typeof issue.input === "number";
    return isMisread ? [issue.path] : [];
  });
}

/** Replaces the values at these paths of `data` with those of `written`. */
export function restoreText(data: unknown, written: unknown, paths: readonly Path[]): void {
  for (const path of paths) {
    const [parent, key] = [readAt(data, path.slice(0, -1)), path.at(-1)];
    if (parent && typeof parent === "object" && key !== undefined) parent[key] = readAt(written, path);
  }
}

const readAt = (data: unknown, path: Path): Container =>
  path.reduce((value, key) => value?.[key] as Container, data as Container);
