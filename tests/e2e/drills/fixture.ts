// The real cluster of this suite. Its proofs take hours, so they are spread over several files, at
// each of which `--resume` can continue.
import assert from "node:assert/strict";
import { dirname } from "node:path";
import { after, before, test } from "node:test";
import type { Cause } from "@flotilla/exercises/drills";
import { FAST_STARTUP_ENV, kubectl } from "@flotilla/testing/clients.ts";
import { drillCatalog } from "../../../learn/playground/src/testing/drill-cluster.ts";
import { TestCluster } from "../../support/cluster.ts";

const TIMEOUT_MS = 3_600_000;

/** Gives the tests of a file a cluster, and functions that run `flotilla drill` in it. */
export function useDrillCluster(controlPlanes = 3) {
  const cluster = new TestCluster("d");
  before(() =>
    cluster.flotilla([
      "up",
      "--runtime=process",
      `--control-planes=${controlPlanes}`,
      "--workers=2",
    ]),
  );
  after(() => cluster.destroy());

  const env = { ...FAST_STARTUP_ENV, PATH: `${dirname(kubectl())}:${process.env["PATH"]}` };
  const drill = (...args: string[]) =>
    cluster.tryFlotilla(["drill", ...args, "--language", "en"], { env, timeoutMs: TIMEOUT_MS });
  const succeeds = async (...args: string[]) => {
    const { code, stdout, stderr } = await drill(...args);
    assert.equal(code, 0, stdout + stderr);
  };
  return { cluster, drill, succeeds };
}

/**
 * Declares a test for each cause and task of a layer. Those that need no real node are proven in
 * virtual time. Here, their solutions show that the playground is true to a real cluster.
 */
export function proveLayer(layer: Cause["layer"]): void {
  const { succeeds } = useDrillCluster();
  // The suite compose proves those that need Docker.
  const causes = drillCatalog().causes.filter(({ needs }) => !needs.dockerInNodes);
  for (const { name, needs } of causes.filter((cause) => cause.layer === layer)) {
    const only = needs.realNodes ? [] : ["--only", "solution"];
    test(name, () => succeeds("test", name, "--discard", ...only));
  }
}
