import assert from "node:assert/strict";
import { test } from "node:test";
import { type Job, Jobs } from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import { startControllers } from "../testing/controllers.ts";
import { startTtlAfterFinishedController } from "./controller.ts";

test("finished jobs are deleted after their TTL, while running ones and those without a TTL stay", async () => {
  const c = startControllers([startTtlAfterFinishedController]);
  const conditions = [
    { type: "Failed", status: "True", lastTransitionTime: rfc3339(c.clock.now()) },
  ];
  const labels = { app: "work" };
  const pods = { manualSelector: true, selector: { matchLabels: labels } };
  const template = {
    metadata: { labels },
    spec: { restartPolicy: "Never", containers: [{ name: "c", image: "i" }] },
  };

  const seed = (name: string, spec: object, status: object) =>
    c.api.seed(Jobs, {
      metadata: { name, namespace: "default" },
      spec: { ...pods, template, ...spec },
      status,
    } as Job);
  seed("short", { ttlSecondsAfterFinished: 10 }, { conditions });
  seed("prolonged", { ttlSecondsAfterFinished: 20 }, { conditions });
  seed("running", { ttlSecondsAfterFinished: 0 }, {});
  seed("kept", {}, { conditions });

  const names = () =>
    c.api
      .all(Jobs)
      .filter((job) => !job.metadata.deletionTimestamp)
      .map((job) => job.metadata.name);
  await c.run(9_000);
  assert.equal(names().length, 4);
  await c.run(2_000);
  assert.deepEqual(names(), ["prolonged", "running", "kept"]);

  const body = { spec: { ttlSecondsAfterFinished: 100 } };
  await c.api.patch(Jobs, "prolonged", { type: "merge", body }, { namespace: "default" });
  await c.run(20_000);
  assert.equal(names().length, 3);
  await c.run(80_000);
  assert.deepEqual(names(), ["running", "kept"]);
  c.stop.abort();
});
