import assert from "node:assert/strict";
import { test } from "node:test";
import {
  apiError,
  isApiError,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PersistentVolumeClaims,
  PersistentVolumes,
  quantityValue,
} from "@flotilla/api";
import { type Random, randomInt, seededRandom } from "@flotilla/base";
import { startControllers } from "../testing/controllers.ts";
import { startPersistentVolumeController } from "./controller.ts";

/**
 * Simulates random events for volumes and claims of two classes. They are created, deleted and
 * bound by name, while the API server rejects writes, watches close, and for a while two managers
 * run. At the end, each Bound volume and claim refer to each other, no volume has two claims, and
 * no claim waits while a matching volume is free.
 */
async function simulate(random: Random) {
  const c = startControllers([startPersistentVolumeController, startPersistentVolumeController]);
  const pick = <T>(...options: T[]): T => options[randomInt(random, options.length)]!;
  let serial = 0;
  const size = () => `${1 + randomInt(random, 5)}Gi`;
  const volumeNames = () => c.api.all(PersistentVolumes).map(({ metadata }) => metadata.name!);
  const claimNames = () => c.api.all(PersistentVolumeClaims).map(({ metadata }) => metadata.name!);

  const addVolume = () =>
    c.api.create(PersistentVolumes, {
      metadata: { name: `v${serial++}` },
      spec: {
        capacity: { storage: size() },
        accessModes: ["ReadWriteOnce"],
        storageClassName: pick("a", "b"),
        persistentVolumeReclaimPolicy: "Retain",
        claimRef: pick(undefined, undefined, undefined, {
          namespace: "default",
          name: `c${serial + randomInt(random, 3)}`,
        }),
      },
    } as PersistentVolume);

  const addClaim = () =>
    c.api.create(PersistentVolumeClaims, {
      metadata: { name: `c${serial++}`, namespace: "default" },
      spec: {
        accessModes: ["ReadWriteOnce"],
        storageClassName: pick("a", "b"),
        resources: { requests: { storage: size() } },
        volumeName: pick(undefined, undefined, undefined, ...volumeNames().slice(-1)),
      },
    } as PersistentVolumeClaim);

  const steps = [
    addVolume,
    addVolume,
    addClaim,
    addClaim,
    () =>
      claimNames().length > 0 &&
      c.api.delete(PersistentVolumeClaims, pick(...claimNames()), { namespace: "default" }),
    () => volumeNames().length > 0 && c.api.delete(PersistentVolumes, pick(...volumeNames())),
    () => c.api.disconnectWatches(),
    () => {
      let left = pick(1, 3);
      const stop = c.api.react(
        "update",
        pick("persistentvolumes", "persistentvolumeclaims"),
        () => {
          if (left-- > 0) throw apiError(pick("ServiceUnavailable", "Conflict"), "not now");
          stop();
          return undefined;
        },
      );
    },
  ];

  for (let i = 0; i < 60; i++) {
    await Promise.resolve(pick(...steps)()).catch((error) => {
      if (!isApiError(error)) throw error;
    });
    if (pick(true, false)) await c.run(pick(1, 20, 200));
  }
  for (let i = 0; i < 10; i++) await c.run(30_000);
  c.stop.abort();
  return { volumes: c.api.all(PersistentVolumes), claims: c.api.all(PersistentVolumeClaims) };
}

for (let seed = 1; seed <= 12; seed++) {
  test(`volumes and claims are bound to each other, seed ${seed}`, async () => {
    const { volumes, claims } = await simulate(seededRandom(seed));
    for (const claim of claims) {
      const { name, uid } = claim.metadata;
      const volume = volumes.find((v) => v.metadata.name === claim.spec?.volumeName);
      if (claim.status?.phase === "Bound") {
        assert.equal(
          volume?.spec?.claimRef?.uid,
          uid,
          `${name} is bound, but its volume refers to another claim`,
        );
        assert.equal(volume?.status?.phase, "Bound");
        continue;
      }

      if (claim.spec?.volumeName) continue;
      const free = volumes.filter((v) => v.status?.phase === "Available" && !v.spec?.claimRef);
      const matching = free.filter(
        ({ spec }) =>
          spec?.storageClassName === claim.spec?.storageClassName &&
          quantityValue(spec?.capacity?.["storage"]) >=
            quantityValue(claim.spec?.resources?.requests?.["storage"]),
      );
      assert.deepEqual(
        matching.map((v) => v.metadata.name),
        [],
        `${name} is Pending although matching volumes are available`,
      );
    }

    for (const volume of volumes.filter((v) => v.status?.phase === "Bound")) {
      const owner = claims.find((claim) => claim.metadata.uid === volume.spec?.claimRef?.uid);
      assert.equal(
        owner?.spec?.volumeName,
        volume.metadata.name,
        `${volume.metadata.name} is Bound without a claim`,
      );
    }
  });
}
