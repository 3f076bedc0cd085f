import assert from "node:assert/strict";
import { test } from "node:test";
import { FieldErrors } from "../../../field-error.ts";
import { beforeCreate } from "../../../lifecycle.ts";
import { context, createCauses, getDefinition, make, type Tree } from "../../testing/causes.ts";
import type { PersistentVolumeClaim } from "../types.ts";
import { validateClaimUpdate } from "./validation.ts";

test("a claim's VolumeAttributesClass may change, but can't be removed once the volume has one", () => {
  const claim = (volumeAttributesClassName: string | undefined): PersistentVolumeClaim => ({
    metadata: {},
    spec: { volumeAttributesClassName },
    status: { phase: "Bound", currentVolumeAttributesClassName: "silver" },
  });
  const changed = (name: string | undefined) => {
    const errors = new FieldErrors();
    validateClaimUpdate(claim(name), claim("silver"), errors);
    return errors.list.map(({ field, message }) => `${field}: ${message}`);
  };
  assert.deepEqual(changed("gold"), []);
  assert.deepEqual(changed(undefined), [
    "spec.volumeAttributesClassName: Forbidden: update to nil is forbidden when status.currentVolumeAttributesClassName is not nil",
  ]);
});

test("a claim's request can shrink only if its volume hasn't reached that size yet", () => {
  const claim = (storage: string, capacity?: string): PersistentVolumeClaim => ({
    metadata: {},
    spec: { resources: { requests: { storage } } },
    status: capacity ? { phase: "Bound", capacity: { storage: capacity } } : { phase: "Pending" },
  });
  const rejected = (to: PersistentVolumeClaim, from: PersistentVolumeClaim) => {
    const errors = new FieldErrors();
    validateClaimUpdate(to, from, errors);
    return errors.list.map(({ field }) => field);
  };
  assert.deepEqual(rejected(claim("2Gi", "1Gi"), claim("3Gi", "1Gi")), []);
  assert.deepEqual(rejected(claim("1Gi", "2Gi"), claim("3Gi", "2Gi")), [
    "spec.resources.requests.storage",
  ]);
  // An unbound claim can't change at all.
  assert.deepEqual(rejected(claim("1Gi"), claim("3Gi")), ["spec"]);
});

test("dataSource and dataSourceRef must refer to the same source", () => {
  const body = (sources: Tree) => ({
    spec: {
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage: "1Gi" } },
      ...sources,
    },
  });

  const stored = (sources: Tree) => {
    const claim = make("PersistentVolumeClaim", body(sources)) as PersistentVolumeClaim;
    beforeCreate(getDefinition("PersistentVolumeClaim"), claim, context);
    return [claim.spec!.dataSource, claim.spec!.dataSourceRef];
  };

  const other = { kind: "PersistentVolumeClaim", name: "other" };
  const custom = { apiGroup: "example.com", kind: "Backup", name: "b" };
  assert.deepEqual(stored({ dataSource: other }), [other, other]);
  assert.deepEqual(stored({ dataSourceRef: custom }), [custom, custom]);
  assert.deepEqual(
    stored({ dataSource: custom }),
    [undefined, undefined],
    "only dataSourceRef may name other kinds",
  );
  assert.deepEqual(
    stored({ dataSourceRef: { ...other, namespace: "far" } }),
    [undefined, undefined],
    "cross-namespace refs are dropped",
  );

  const causes = createCauses(
    "PersistentVolumeClaim",
    body({ dataSource: other, dataSourceRef: { ...other, name: "third" } }),
  );
  assert.deepEqual(causes, ["spec: Invalid value: {}: must match dataSourceRef"]);
});

test("a claim of 500m, which is half a byte, gets a warning", () => {
  const claim = make("PersistentVolumeClaim", {
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "500m" } } },
  });
  assert.deepEqual(beforeCreate(getDefinition("PersistentVolumeClaim"), claim, context), [
    'spec.resources.requests[storage]: fractional byte value "500m" is invalid, must be an integer',
  ]);
});

test("the Recycle reclaim policy causes a warning", () => {
  const hostPath = {
    capacity: { storage: "1Gi" },
    accessModes: ["ReadWriteOnce"],
    hostPath: { path: "/data" },
  };
  const warnings = (spec: Tree) =>
    beforeCreate(
      getDefinition("PersistentVolume"),
      make("PersistentVolume", { spec: { ...hostPath, ...spec } }),
      context,
    );
  assert.deepEqual(warnings({}), []);
  assert.match(
    warnings({ persistentVolumeReclaimPolicy: "Recycle" })[0]!,
    /^spec.persistentVolumeReclaimPolicy: The Recycle .* is deprecated/,
  );
});
