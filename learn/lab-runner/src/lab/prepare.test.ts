import assert from "node:assert/strict";
import { test } from "node:test";
import { Namespaces } from "@flotilla/api";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing";
import type { FoundLab } from "./catalog.ts";
import type { LabEnvironment } from "./environment.ts";
import { setUpLab } from "./prepare.ts";

test("a lab doesn't delete a user's namespace of the same name", async () => {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  api.seed(Namespaces, { metadata: { name: "lab-components" } });
  api.react("deletecollection", "pods", () => assert.fail("the pods are deleted"));
  const labEnv = {
    api,
    deps: { clock },
    control: { status: async () => ({ nodes: [] }) },
    activeLab: () => undefined,
    withLock: (work: () => Promise<unknown>) => work(),
  } as unknown as LabEnvironment;
  const found = { lab: { name: "components", spec: { needs: { controlPlanes: 0, workers: 0 } } } } as FoundLab;
  await assert.rejects(setUpLab(labEnv, found, labEnv.archive, assert.fail), /the namespace lab-components was not created by a lab/);
  assert.deepEqual(api.writes(), []);
});
