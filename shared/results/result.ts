/**
 * What a probe yields is declared once, as a schema. The code that produces it takes its TypeScript type from there, and `muster check`
 * the types of expressions. Nothing is parsed with these schemas, so all other code imports them only as types, and never loads them.
 */
import { z } from "zod";

type Frozen<T> = T extends object ? { readonly [Key in keyof T]: Frozen<T[Key]> } : T;

export type Result<Schema extends z.ZodType> = Frozen<z.infer<Schema>>;

/** By the name of a format or an inspection. */
export type Declarations = Readonly<Record<string, z.ZodType>>;
export type ResultsOf<Declared extends Declarations> = { readonly [Name in keyof Declared]: Result<Declared[Name]> };

/** A text that a tool prints, and which is passed on as it is. Only a misspelling of one of these words is reported. */
export const usualWords = (...words: string[]): z.ZodType<string> => z.union([z.enum(words), z.string()]);

export const texts = z.array(z.string());

/** Rows of SQL or JSON, whose columns only the server knows. */
export const rawRows = z.array(z.record(z.string(), z.unknown()));
