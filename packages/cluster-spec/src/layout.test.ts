import assert from "node:assert/strict";
import { test } from "node:test";
import { clusterLayout } from "./layout.ts";

test("clusters with the same name in different directories don't share a cgroup, which `down` would empty for both", () => {
  const [ours, theirs] = ["/home/a/.flotilla/dev", "/home/b/.flotilla/dev"].map(
    (state) => clusterLayout(state).cgroup,
  );
  assert.notEqual(ours, theirs);
  assert.match(ours!, process.getuid?.() === 0 ? /^flotilla-dev-/ : /\/flotilla-dev-/);
});
