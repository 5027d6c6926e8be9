/** HAProxy's stats socket, and each backend as NAME,leader|any|unclear,PORT. */
import type { Inspection } from "../../../inspection/inspection.ts";
import { readConfiguration } from "../read-configuration.ts";

export const inspect: Inspection = async (host, { pid }) => {
  const { socket, backends } = await readConfiguration(host, Number(pid));
  return { socket, backends: backends.map(({ name, serves, port }) => `${name},${serves},${port}`).join(" ") };
};
