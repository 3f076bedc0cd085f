import assert from "node:assert/strict";
import { test } from "node:test";
import { rejects, update } from "../testing/causes.ts";

rejects("VolumeAttachment", [
  [
    { spec: { nodeName: "n", source: { persistentVolumeName: "" } } },
    [
      "spec.attacher: Required value",
      "spec.source.persistentVolumeName: Required value: must specify non empty persistentVolumeName",
      "spec.source.persistentVolumeName: Invalid value: \"\": a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')",
    ],
  ],
  [
    {
      spec: {
        attacher: "csi.example.com",
        nodeName: "n",
        source: {
          inlineVolumeSpec: {
            accessModes: ["ReadWriteOnce"],
            hostPath: { path: "/x" },
            capacity: { storage: "1Gi" },
          },
        },
      },
    },
    [
      "spec.source.inlineVolumeSpec.capacity: Forbidden: may not be specified in the context of inline volumes",
      "spec.source.inlineVolumeSpec.csi: Required value: has to be specified in the context of inline volumes",
    ],
  ],
]);

rejects("CSINode", [
  [
    { spec: { drivers: [{ name: "a", nodeID: "", topologyKeys: ["k", "k"] }] } },
    ["spec.drivers[0].nodeID: Required value", 'spec.drivers[0]: Duplicate value: "k"'],
  ],
]);

rejects("PersistentVolume", [
  [
    {
      spec: {
        capacity: { storage: "1Gi" },
        accessModes: ["ReadWriteOnce"],
        csi: {},
        nfs: { server: "s", path: "/" },
        volumeMode: "",
      },
    },
    [
      "spec.csi: Forbidden: may not specify more than 1 volume type",
      'spec.volumeMode: Unsupported value: "": supported values: "Block", "Filesystem"',
    ],
  ],
]);

test("only the volume limit of a node's driver may change", () => {
  const node = { spec: { drivers: [{ name: "a", nodeID: "1" }] } };
  const changed = (change: object) =>
    update("CSINode", node, ({ spec }) => Object.assign(spec.drivers[0], change)).causes;
  assert.deepEqual(changed({ allocatable: { count: 3 } }), []);
  assert.deepEqual(changed({ allocatable: { count: 3 }, topologyKeys: [] }), []);
  assert.deepEqual(changed({ nodeID: "2" }), [
    'spec.drivers: Invalid value: {"Name":"a","NodeID":"2","TopologyKeys":null,"Allocatable":null}: field is immutable',
  ]);
});

test("the secret for expansion may be added to a volume later, and the other fields of its source never change", () => {
  const csi = { driver: "d", volumeHandle: "h" };
  const volume = { spec: { capacity: { storage: "1Gi" }, accessModes: ["ReadWriteOnce"], csi } };
  const changed = (change: object) =>
    update("PersistentVolume", volume, ({ spec }) => Object.assign(spec.csi, change)).causes;
  assert.deepEqual(changed({ controllerExpandSecretRef: { name: "s", namespace: "n" } }), []);
  assert.match(
    changed({ volumeHandle: "other" })[0]!,
    /^spec\.persistentvolumesource: Forbidden: /,
  );
});
