import assert from "node:assert/strict";
import { test } from "node:test";
import {
  BIND_COMPLETED,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PROVISIONED_BY,
  type StorageClass,
  type Stored,
} from "@flotilla/api";
import { asStored } from "@flotilla/client/fake/index.ts";
import { planClaim } from "./claim-plan.ts";
import { planVolume } from "./volume-plan.ts";

type ClaimSpec = NonNullable<PersistentVolumeClaim["spec"]>;
type VolumeSpec = NonNullable<PersistentVolume["spec"]>;

const claim = (spec: Partial<ClaimSpec> = {}, annotations = {}): Stored<PersistentVolumeClaim> =>
  asStored<PersistentVolumeClaim>({
    metadata: { name: "data", namespace: "n", uid: "c", annotations },
    spec: {
      accessModes: ["ReadWriteOnce"],
      storageClassName: "disk",
      resources: { requests: { storage: "1Gi" } },
      ...spec,
    },
  });
const volume = (
  spec: Partial<VolumeSpec> = {},
  phase = "Available",
  annotations = {},
): Stored<PersistentVolume> =>
  asStored<PersistentVolume>({
    metadata: { name: "v", annotations },
    spec: {
      capacity: { storage: "1Gi" },
      accessModes: ["ReadWriteOnce"],
      storageClassName: "disk",
      hostPath: { path: "/x" },
      ...spec,
    },
    status: { phase },
  });
const storageClass = (provisioner: string, more: Partial<StorageClass> = {}) =>
  asStored<StorageClass>({ metadata: { name: "disk" }, provisioner, ...more });
const refTo = (uid: string) => ({ namespace: "n", name: "data", uid });
const bound = { [BIND_COMPLETED]: "yes" };

const claims: [
  name: string,
  claim: Stored<PersistentVolumeClaim>,
  volumes: Stored<PersistentVolume>[],
  classes: Stored<StorageClass>[],
  expected: string,
][] = [
  ["a free volume that fits", claim(), [volume()], [], "bind"],
  [
    "a volume that is too small",
    claim(),
    [volume({ capacity: { storage: "1Mi" } })],
    [],
    "wait ProvisioningFailed",
  ],
  [
    "a class with a provisioner",
    claim(),
    [],
    [storageClass("example.com/disks")],
    "provision ExternalProvisioning",
  ],
  [
    "a class with an in-tree provisioner",
    claim(),
    [],
    [storageClass("kubernetes.io/aws-ebs")],
    "wait ProvisioningFailed",
  ],
  [
    "a class that waits for a pod",
    claim(),
    [volume()],
    [storageClass("example.com/disks", { volumeBindingMode: "WaitForFirstConsumer" })],
    "wait WaitForFirstConsumer",
  ],
  [
    "a volume without a class, as the claim has none, although there is a default class now",
    claim({ storageClassName: undefined }),
    [volume({ storageClassName: undefined })],
    [
      storageClass("example.com/disks", {
        metadata: {
          name: "disk",
          annotations: { "storageclass.kubernetes.io/is-default-class": "true" },
        },
      }),
    ],
    "bind",
  ],
  ["a named volume that doesn't exist yet", claim({ volumeName: "v" }), [], [], "wait"],
  [
    "a named volume of another claim",
    claim({ volumeName: "v" }),
    [volume({ claimRef: refTo("x") })],
    [],
    "wait FailedBinding",
  ],
  [
    "a bound claim",
    claim({ volumeName: "v" }, bound),
    [volume({ claimRef: refTo("c") })],
    [],
    "bind",
  ],
  ["a bound claim without its volume", claim({ volumeName: "v" }, bound), [], [], "lose ClaimLost"],
  [
    "a volume that another claim has got, too",
    claim({ volumeName: "v" }, bound),
    [volume({ claimRef: refTo("x") })],
    [],
    "lose ClaimMisbound",
  ],
];

for (const [name, given, volumes, classes, expected] of claims) {
  test(`a claim and ${name}`, () => {
    const step = planClaim(given, { volumes, classes, pods: [] });
    assert.equal(
      "event" in step && step.event ? `${step.kind} ${step.event.reason}` : step.kind,
      expected,
    );
  });
}

const released = (persistentVolumeReclaimPolicy: string, annotations = {}) =>
  volume({ claimRef: refTo("c"), persistentVolumeReclaimPolicy }, "Released", annotations);
const volumes: [
  name: string,
  volume: PersistentVolume,
  claim: PersistentVolumeClaim | undefined,
  expected: string,
][] = [
  ["free", volume(), undefined, "phase Available"],
  [
    "reserved for a claim that isn't bound yet",
    volume({ claimRef: refTo("c") }),
    claim(),
    "sync-claim",
  ],
  ["in use", volume({ claimRef: refTo("c") }), claim({ volumeName: "v" }), "phase Bound"],
  [
    "reserved for a claim that uses another one",
    volume({ claimRef: refTo("c") }),
    claim({ volumeName: "w" }),
    "unbind",
  ],
  ["left by its claim", volume({ claimRef: refTo("c") }, "Bound"), undefined, "phase Released"],
  ["released and retained", released("Retain"), undefined, "keep"],
  [
    "released and deleted by its provisioner",
    released("Delete", { [PROVISIONED_BY]: "example.com/disks" }),
    undefined,
    "keep",
  ],
  [
    "released and deleted by its CSI driver, which has not provisioned it",
    volume(
      {
        claimRef: refTo("c"),
        persistentVolumeReclaimPolicy: "Delete",
        csi: { driver: "d", volumeHandle: "h" },
      },
      "Released",
    ),
    undefined,
    "keep",
  ],
  ["released, without a deleter plugin", released("Delete"), undefined, "fail VolumeFailedDelete"],
  [
    "released, without a recycler plugin",
    released("Recycle"),
    undefined,
    "fail VolumeFailedRecycle",
  ],
];

for (const [name, given, owner, expected] of volumes) {
  test(`a volume that is ${name}`, () => {
    const step = planVolume(given, owner);
    const detail =
      step.kind === "phase" ? step.phase : step.kind === "fail" ? step.event.reason : "";
    assert.equal(`${step.kind} ${detail}`.trim(), expected);
  });
}
