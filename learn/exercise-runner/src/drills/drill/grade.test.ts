import assert from "node:assert/strict";
import { test } from "node:test";
import type { Drill } from "@flotilla/exercises/drills";
import { FakeClock } from "@flotilla/testing";
import type { DrillEnvironment } from "./environment.ts";
import { grade } from "./grade.ts";

const BACKOFF_MS = 40_000;

/** Grades a control plane whose last component starts after BACKOFF_MS. Returns the failed stage. */
async function gradeDuringBackoff({ isRepaired }: { isRepaired: boolean }) {
  const clock = new FakeClock();
  const startMs = clock.monotonic();
  async function run(script: string) {
    const passes = script.endsWith("detect")
      ? !isRepaired
      : clock.monotonic() - startMs >= BACKOFF_MS;
    return { code: passes ? 0 : 1, output: "", errors: "" };
  }
  const lab = { deps: { clock }, api: { list: async () => ({ items: [] }) } };
  const env = { lab, scripts: () => ({ run }) } as unknown as DrillEnvironment;

  const application = {
    variables: {},
    checks: [],
    restart: "",
    safeguards: [],
    nodeSafeguards: [],
  };
  const cause = {
    ...application,
    layer: "control-plane",
    detect: "detect",
    recoverySeconds: 60,
    safeguards: [{ run: "control_plane_runs", en: "", es: "" }],
  };
  const drill = { application, symptoms: [], causes: [cause] } as unknown as Drill;

  const grading = grade(env, drill, { objects: {}, administrators: [] }, 0);
  await clock.advanceAsync(2 * BACKOFF_MS);
  return (await grading).failed;
}

test("grading waits for the components of a control plane only if it is repaired", async () => {
  assert.equal(await gradeDuringBackoff({ isRepaired: true }), undefined);
  assert.equal(await gradeDuringBackoff({ isRepaired: false }), "safeguards");
});
