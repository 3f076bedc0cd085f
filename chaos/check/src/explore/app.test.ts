// What `chaos explore` does before it has a clone. tests/e2e/chaos/explore.test.ts covers the rest.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { seededRandom, silentLogger } from "@flotilla/base";
import { writeExperiment } from "@flotilla/chaos-experiment";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { type CloneRequest, exploreClone } from "./app.ts";

const KUBECONFIG = `current-context: a
contexts: [{name: a, context: {cluster: a, user: a}}]
clusters: [{name: a, cluster: {server: "http://127.0.0.1:1"}}]
users: [{name: a, user: {}}]`;

/** Runs the explorer until it asks for a clone, or exits. */
async function start(t: TestContext, spec: object) {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-explore-"));
  t.after(() => rmSync(dir, { recursive: true }));
  const file = join(dir, "e.yaml");
  const explore = { targets: [{ labelSelector: "app=web" }] };
  const kubeconfig = join(dir, "kubeconfig");
  writeFileSync(kubeconfig, KUBECONFIG);
  writeFileSync(file, writeExperiment("test", { explore, ...spec }));

  let output = "";
  let request: CloneRequest | undefined;
  const deps = {
    clock: new FakeClock(),
    random: seededRandom(1),
    log: silentLogger,
    print: (text: string) => (output += text),
    signal: new AbortController().signal,
    cloneCluster(given: CloneRequest) {
      request = given;
      return Promise.reject(new Error("no clone"));
    },
  };
  const exitCode = await exploreClone(deps, {
    file,
    kubeconfig,
    output: join(dir, "found.yaml"),
    reports: dir,
    runs: 1,
    seed: 1,
    env: {},
    install: { node: "", dist: dir, path: "" },
    allowHostCommands: true,
    durationMs: 1,
    maxLanes: 1,
    isVerbose: false,
    command: "",
  });

  assert.equal(exitCode, 3);
  return { output, request };
}

test("the clone is that of the file's snapshot, with its proxy mode and its images", async (t) => {
  const pod = { restartPolicy: "Never", containers: [{ name: "c", image: "audit" }] };
  const { request } = await start(t, {
    snapshot: "seeded",
    proxyMode: "nftables",
    workloads: [{ name: "w", image: "client", command: ["client"] }],
    checks: [{ name: "c", job: { spec: { template: { spec: pod } } } }],
    load: [
      { name: "a", http: { url: "http://web.shop.svc:8080/" } },
      { name: "b", http: { service: { name: "web" } } },
    ],
  });
  assert.deepEqual(request, {
    snapshot: "seeded",
    proxyMode: "nftables",
    images: ["client", "audit"],
  });
});

test("addresses that could lead to the user's cluster are refused before there is a clone", async (t) => {
  const { output, request } = await start(t, {
    steadyState: [
      { name: "a", http: { url: "http://shop.localhost:7080/" } },
      { name: "b", tcp: { host: "127.0.0.1", port: 30080 } },
      { name: "c", prometheus: { url: "http://localhost:9090", query: "up", value: 1 } },
    ],
    load: [{ name: "d", http: { url: "http://10.96.0.7/orders", method: "POST" } }],
  });
  assert.match(
    output,
    /spec.steadyState\[0].http.url, spec.steadyState\[1].tcp, spec.steadyState\[2].prometheus.url, spec.load\[0].http.url\./,
  );
  assert.equal(request, undefined);
});
