import { expect, test } from "vitest";
import { read } from "../../architecture/source-files.ts";

test("erl_call lists the queues with the same code as rabbitmqctl", () => {
  const code = read("shared/products/rabbitmq/queues.erl").replaceAll(/^%.*\n|\.\n$/gm, "");
  expect(read("shared/products/rabbitmq/queues-call.erl")).toContain(code);
});
