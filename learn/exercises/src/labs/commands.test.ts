import assert from "node:assert/strict";
import { test } from "node:test";
import { listCommands } from "./commands.ts";

const block = (...lines: string[]) => `\`\`\`\n${lines.join("\n")}\n\`\`\`\n`;

test("commands are grouped by block, and inline code isn't one", () => {
  const text = `Run \`this\`:\n\n${block("a", "", "b")}\nThen:\n\n${block("c")}`;
  assert.deepEqual(listCommands(text), [["a", "b"], ["c"]]);
});

test("a command includes its here-document, its indented lines and the end of its loop", () => {
  const commands = [
    "kubectl apply -f - <<'EOF'\nkind: Pod\n\nspec: {}\nEOF",
    "kubectl patch pod a -p '{\n  }'",
    "kubectl get \\\npods",
    "for i in 1 2; do\n  echo $i\ndone",
  ];
  assert.deepEqual(listCommands(block(...commands)), [commands]);
});
