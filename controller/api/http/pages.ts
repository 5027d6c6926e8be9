/** The files of the web console, read once. A path that does not end like a file is a page of the console: index.html. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { extname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { HttpError } from "./problem.ts";

interface PageFile {
  readonly type: string;
  readonly bytes: Buffer;
  readonly gzipped: Buffer;
  /** Its name changes with its content, so that browsers may keep it. */
  readonly lasting: boolean;
}

/** Null: there is no such file. */
export type Pages = (path: string) => PageFile | null;

const TYPES: Readonly<Record<string, string>> = {
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript; charset=utf-8",
  ".css": "text/css; charset=utf-8",
  ".svg": "image/svg+xml",
  ".png": "image/png",
  ".ico": "image/x-icon",
  ".json": "application/json",
  ".webmanifest": "application/manifest+json",
};

/** As Vite writes it: index-B2x4Qw9d.js. */
const LASTING = /^\/assets\/.*-[\w-]{8}\.\w+$/;

/** The mark is in the page itself, so that it also shows before a login and while the controller does not answer. */
const markRehearsal = (page: Buffer): Buffer => Buffer.from(String(page).replace("<html", "<html data-rehearsal"));

export function readPages(folder: string, isRehearsal = false): Pages {
  if (!existsSync(folder))
    throw new HttpError(404, "not-found", "the console is not built in this clone: npx vite build controller/console");
  const names = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const files = new Map(
    names.map((entry) => {
      const file = join(entry.parentPath, entry.name);
      const path = `/${relative(folder, file)}`;
      const bytes = isRehearsal && path === "/index.html" ? markRehearsal(readFileSync(file)) : readFileSync(file);
      const type = TYPES[extname(path)] ?? "application/octet-stream";
      return [path, { type, bytes, gzipped: gzipSync(bytes), lasting: LASTING.test(path) }];
    }),
  );
  // The id of a run has a dot too: /runs/bi-prod.4.
  return (path) => files.get(path) ?? (extname(path) in TYPES ? null : (files.get("/index.html") ?? null));
}

/** In a clone, `npm run demo -- --console` builds it. */
export const pagesFolder = (): string => fileURLToPath(new URL("../../console/built", import.meta.url));
