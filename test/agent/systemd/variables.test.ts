/** test/lab/next-start.test.ts compares many more forms with real systemd. */
import { expect, test } from "vitest";
import { expandCommandLine, parseEnvironmentFile } from "../../../agent/systemd/variables.ts";

test.for(['A="-f x"', '  A="-f x"\r\n', 'A="-f \\\n  x"', "A = -f \\\nx ", 'A=old\nA="-f\nx"\nexport A=ignored'])(
  "%j gives two arguments",
  (text) => {
    for (const version of [239, 257])
      expect(expandCommandLine(["$A", "$UNSET"], parseEnvironmentFile(text, version))).toEqual(["-f", "x"]);
  },
);

test.for([
  [239, { A: "ab", B: "cd" }],
  [247, { A: "a\\b", B: "c\\d" }],
  [254, { A: "a\\b", B: "c\\d", C: "1" }],
] as const)("backslashes follow the rules of systemd %i", ([version, variables]) => {
  expect(parseEnvironmentFile("A='a\\b'\nB=\"c\\d\"\n# off \\\nC=1", version)).toEqual(variables);
});
