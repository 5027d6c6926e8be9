import { InvalidArgumentError } from "commander";

export function parseCount(text: string): number {
  if (!/^\d{1,3}$/.test(text)) throw new InvalidArgumentError("Give a number from 0 to 999.");
  return Number(text);
}
