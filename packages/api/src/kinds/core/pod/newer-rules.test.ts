/**
 * Tests rules for fields that Kubernetes got after 1.20, with whose API server the older rules are
 * compared.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { beforeUpdate } from "../../../lifecycle.ts";
import {
  collectCauses,
  context,
  createCauses,
  getDefinition,
  make,
  rejects,
  type Tree,
  update,
} from "../../testing/causes.ts";

const pod = (spec: Tree = {}, container: Tree = {}): Tree => ({
  spec: { containers: [{ name: "c", image: "i", ...container }], ...spec },
});
const mounted = (mount: Tree): Tree =>
  pod(
    { volumes: [{ name: "v", emptyDir: {} }] },
    { volumeMounts: [{ name: "v", mountPath: "/v", ...mount }] },
  );
const withPodAffinity = (term: Tree): Tree =>
  pod({
    affinity: {
      podAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: "zone", ...term }],
      },
    },
  });
const TERM = "spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution[0]";
const sysctl = (name: string, spec: Tree): Tree =>
  pod({ ...spec, securityContext: { sysctls: [{ name, value: "1" }] } });
const onNodes = (...terms: Tree[]): Tree => ({
  nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: terms } },
});
const hasLabel = (key: string, ...values: string[]): Tree => ({ key, operator: "In", values });

rejects("Pod", [
  [
    pod({}, { resources: { limits: { "hugepages-2Mi": "3Mi", "hugepages-big": "4Mi" } } }),
    [
      'spec.containers[0].resources.limits[hugepages-2Mi]: Invalid value: "3Mi": 3Mi is not positive integer multiple of hugepages-2Mi',
      'spec.containers[0].resources.limits[hugepages-big]: Invalid value: "4Mi": 4Mi is not positive integer multiple of hugepages-big',
      'spec.containers[0].resources.requests[hugepages-2Mi]: Invalid value: "3Mi": 3Mi is not positive integer multiple of hugepages-2Mi',
      'spec.containers[0].resources.requests[hugepages-big]: Invalid value: "4Mi": 4Mi is not positive integer multiple of hugepages-big',
      "spec.containers[0].resources: Forbidden: HugePages require cpu or memory",
    ],
  ],
  [
    pod(
      { terminationGracePeriodSeconds: 5 },
      { lifecycle: { postStart: { sleep: { seconds: -1 } }, preStop: { sleep: { seconds: 6 } } } },
    ),
    [
      "spec.containers[0].lifecycle.postStart.sleep: Invalid value: -1: must be non-negative and less than terminationGracePeriodSeconds (5)",
      "spec.containers[0].lifecycle.preStop.sleep: Invalid value: 6: must be non-negative and less than terminationGracePeriodSeconds (5)",
    ],
  ],
  [
    mounted({ recursiveReadOnly: "Enabled", mountPropagation: "HostToContainer" }),
    [
      "spec.containers[0].volumeMounts.recursiveReadOnly: Forbidden: may only be specified when readOnly is true",
      "spec.containers[0].volumeMounts.recursiveReadOnly: Forbidden: may only be specified when mountPropagation is None or not specified",
    ],
  ],
  [
    mounted({ recursiveReadOnly: "Yes" }),
    [
      'spec.containers[0].volumeMounts.recursiveReadOnly: Unsupported value: "Yes": supported values: "Disabled", "Enabled", "IfPossible"',
    ],
  ],
  [
    pod({ securityContext: { seLinuxChangePolicy: "Never" } }),
    [
      'spec.securityContext.seLinuxChangePolicy: Unsupported value: "Never": supported values: "Recursive"',
    ],
  ],
  [
    pod({
      nodeName: "n",
      schedulingGates: [{ name: "g" }],
      ephemeralContainers: [{ name: "e", image: "i" }],
    }),
    [
      "spec.ephemeralContainers: Forbidden: cannot be set on create",
      "spec.nodeName: Forbidden: cannot be set until all schedulingGates have been cleared",
    ],
  ],
  [
    sysctl("net/ipv4/tcp_rmem", { hostNetwork: true }),
    [
      "spec.securityContext.sysctls[0].name: Invalid value: \"net/ipv4/tcp_rmem\": may not be specified when 'hostNetwork' is true",
    ],
  ],
  [
    sysctl("kernel.shmmax", { hostIPC: true }),
    [
      "spec.securityContext.sysctls[0].name: Invalid value: \"kernel.shmmax\": may not be specified when 'hostIPC' is true",
    ],
  ],
  [
    withPodAffinity({ matchLabelKeys: ["a"] }),
    [`${TERM}.matchLabelKeys: Forbidden: must not be specified when labelSelector is not set`],
  ],
  [
    withPodAffinity({
      labelSelector: {
        matchLabels: { a: "b" },
        matchExpressions: [{ key: "a", operator: "In", values: ["c"] }],
      },
      matchLabelKeys: ["a", "c"],
      mismatchLabelKeys: ["c"],
    }),
    [
      `${TERM}[0]: Invalid value: "a": exists in both matchLabelKeys and labelSelector`,
      `${TERM}.matchLabelKeys[1]: Invalid value: "c": exists in both matchLabelKeys and mismatchLabelKeys`,
    ],
  ],
  [
    pod({ os: { name: "linux" }, securityContext: { windowsOptions: { runAsUserName: "x" } } }),
    [
      "spec.securityContext.windowsOptions: Forbidden: windows options cannot be set for a linux pod",
    ],
  ],
  [
    pod(
      { os: { name: "windows" }, hostPID: true, securityContext: { fsGroup: 1 } },
      { securityContext: { privileged: true } },
    ),
    [
      "spec.hostPID: Forbidden: cannot be set for a windows pod",
      "spec.securityContext.fsGroup: Forbidden: cannot be set for a windows pod",
      "spec.containers[0].securityContext.privileged: Forbidden: cannot be set for a windows pod",
    ],
  ],
]);

test("values that older servers accepted are tolerated on update, but not on create", () => {
  const body = pod({ affinity: onNodes({ matchExpressions: [hasLabel("disk", "very fast")] }) });
  assert.equal(createCauses("Pod", body).length, 1);
  const old = make("Pod", body);
  const object = structuredClone(old);
  object.metadata.labels = { a: "b" };
  assert.deepEqual(
    collectCauses(() => beforeUpdate(getDefinition("Pod"), undefined, object, old, context)),
    [],
  );
});

test("a gated pod's node selection may be narrowed, but not widened", () => {
  const gated = (affinity?: Tree) =>
    pod({ schedulingGates: [{ name: "g" }], ...(affinity ? { affinity } : {}) });
  const change = (from: Tree | undefined, to: Tree | undefined, spec: Tree = gated(from)) =>
    update("Pod", spec, (object) => {
      object.spec.affinity = to;
    }).causes.length;

  const zone = hasLabel("zone", "a");
  const disk = hasLabel("disk", "ssd");
  assert.equal(change(undefined, onNodes({ matchExpressions: [zone] })), 0);
  assert.equal(
    change(onNodes({ matchExpressions: [zone] }), onNodes({ matchExpressions: [zone, disk] })),
    0,
  );
  assert.equal(
    change(onNodes({ matchExpressions: [zone] }), onNodes({ matchExpressions: [disk] })),
    1,
  );
  assert.equal(
    change(
      onNodes({ matchExpressions: [zone] }),
      onNodes({ matchExpressions: [zone] }, { matchExpressions: [disk] }),
    ),
    1,
  );
  assert.equal(change(onNodes({ matchExpressions: [zone] }), undefined), 1);
  assert.equal(change(undefined, onNodes({ matchExpressions: [zone] }), pod()), 1); // without gates
});

test("a bound pod gets no nominated node, and generations aren't negative", () => {
  const set = (object: any) => {
    object.status = { ...object.status, nominatedNodeName: "m", observedGeneration: -1 };
  };
  assert.deepEqual(update("Pod", pod({ nodeName: "n" }), set, "status").causes, [
    "status.nominatedNodeName: Forbidden: may not be set on pods that are already bound to a node",
    "status.observedGeneration: Invalid value: -1: must be a non-negative integer",
  ]);
});
