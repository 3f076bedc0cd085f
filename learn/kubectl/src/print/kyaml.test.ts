import assert from "node:assert/strict";
import { test } from "node:test";
import { kyamlText } from "./kyaml.ts";

test("KYAML has quotes around all texts, and lines of their own for those of a long one", () => {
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
