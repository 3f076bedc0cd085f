import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { seededRandom, silentLogger } from "@flotilla/base";
import { runFiles } from "@flotilla/chaos-runner";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { exploreClone } from "./app.ts";

test("run and explore show the commands escaped, and abort before they contact the cluster", async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "consent-"));
  t.after(() => rmSync(dir, { recursive: true }));

  const file = join(dir, "e.yaml");
  const spec = {
    steadyState: [{ name: "p", command: ["evil\r\x1b[2K\x9b\u202e"] }],
    faults: { entry: "a", templates: [{ name: "a", templateType: "Suspend", deadline: "1s" }] },
  };
  writeFileSync(
    file,
    JSON.stringify({
      apiVersion: "flotilla.dev/v1alpha1",
      kind: "Experiment",
      metadata: { name: "e" },
      spec,
    }),
  );

  const kubeconfig = join(dir, "kubeconfig");
  writeFileSync(
    kubeconfig,
    `current-context: a
contexts: [{name: a, context: {cluster: a, user: a}}]
clusters: [{name: a, cluster: {server: "http://127.0.0.1:1"}}]
users: [{name: a, user: {}}]`,
  );
  const install = { node: "", dist: join(dir, "dist"), path: "" };
  const config = {
    kubeconfig,
    controlSocket: join(dir, "none"),
    reports: dir,
    running: dir,
    runs: 1,
    seed: 1,
    env: {},
    install,
  };
  const search = {
    file,
    output: join(dir, "found.yaml"),
    durationMs: 1,
    maxLanes: 1,
    isVerbose: false,
    command: "",
  };

  for (const run of [runFiles, exploreClone]) {
    let printed = "";
    const deps = {
      clock: new FakeClock(),
      random: seededRandom(1),
      log: silentLogger,
      print: (text: string) => (printed += text),
      signal: new AbortController().signal,
      cloneCluster: () => assert.fail("it has asked for a clone"),
    };
    const code = await run(deps, {
      ...config,
      ...search,
      files: [file],
      allowHostCommands: false,
      undo: { discard: false, program: "flotilla" },
    });
    assert.match(
      printed,
      /runs on the host: \["evil\\r\\u001b\[2K\\u009b\\u202e"\]\nABORTED: .*--allow-host-commands\n$/,
    );
    assert.equal(code, 3);
  }
});
