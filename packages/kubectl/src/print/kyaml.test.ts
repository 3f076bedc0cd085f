import assert from "node:assert/strict";
import { test } from "node:test";
import { kyamlText } from "./kyaml.ts";

test("KYAML quotes all strings and keeps the lines of multi-line strings", () => {
  const object = {
    kind: "ConfigMap",
    data: { yes: "1", "a.txt": "one\n  two", on: "" },
    items: [{ a: 1 }, { a: 2 }],
    names: ["a"],
    none: {},
  };

  assert.equal(
    kyamlText(object),
    `---
{
  kind: "ConfigMap",
  data: {
    "yes": "1",
    a.txt: "\\
       one\\n\\
      \\  two\\
      ",
    "on": "",
  },
  items: [{
    a: 1,
  }, {
    a: 2,
  }],
  names: [
    "a",
  ],
  none: {},
}
`,
  );
});
