import assert from "node:assert/strict";
import { test } from "node:test";
import { admit, buildPod, filledPod, PODS } from "../testing/fixture.ts";
import { alwaysPullImages } from "./always-pull-images.ts";

test("container and volume images are always pulled, regardless of the pod's pull policy", async () => {
  const spec = await filledPod(alwaysPullImages(), {
    containers: [{ name: "c", imagePullPolicy: "Never" }],
    initContainers: [{ name: "i" }],
    volumes: [
      { name: "v", image: { reference: "r", pullPolicy: "IfNotPresent" } },
      { name: "e", emptyDir: {} },
    ],
  });
  assert.deepEqual(
    [
      spec["containers"][0].imagePullPolicy,
      spec["initContainers"][0].imagePullPolicy,
      spec["volumes"][0].image.pullPolicy,
    ],
    ["Always", "Always", "Always"],
  );
});

test("an update only sets the pull policy if it adds a new image", async () => {
  const pod = (image: string) =>
    buildPod({ containers: [{ name: "c", image, imagePullPolicy: "Never" }] });
  const same = pod("a");
  const other = pod("b");
  for (const object of [same, other]) {
    await admit(alwaysPullImages(), { ...PODS, operation: "UPDATE" }, object, pod("a"));
  }
  assert.deepEqual(same, pod("a"));
  assert.deepEqual(other.spec.containers, [{ name: "c", image: "b", imagePullPolicy: "Always" }]);
});
