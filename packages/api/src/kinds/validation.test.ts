/** Tests the messages of each kind's validation, which are the same as upstream's. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { beforeCreate, beforeUpdate } from "../lifecycle.ts";
import {
  collectCauses,
  context,
  createCauses,
  getDefinition,
  make,
  type Tree,
  update,
} from "./testing/causes.ts";

const pod = (more: Tree = {}) => ({
  metadata: { labels: { a: "b" } },
  spec: { containers: [{ name: "c", image: "i" }], ...more },
});
const job = (spec: Tree) => ({ spec: { template: pod({ restartPolicy: "Never" }), ...spec } });
const cron = (spec: Tree) => ({ spec: { schedule: "@daily", jobTemplate: job({}), ...spec } });
const set = (spec: Tree = {}) => ({
  spec: { serviceName: "s", selector: { matchLabels: { a: "b" } }, template: pod(), ...spec },
});
const hpa = (spec: Tree) => ({
  spec: {
    scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "d" },
    maxReplicas: 3,
    ...spec,
  },
});
const backend = { service: { name: "s", port: { number: 80 } } };
const ingress = (path: Tree) => ({
  spec: { rules: [{ http: { paths: [{ path: "/", pathType: "Exact", backend, ...path }] } }] },
});
/** Each row has a kind, an object, and the expected causes as "field: message". */
const INVALID: [string, Tree, string[]][] = [
  [
    "Job",
    { spec: { template: pod() } },
    ['spec.template.spec.restartPolicy: Required value: valid values: "OnFailure", "Never"'],
  ],
  [
    "Job",
    job({ completionMode: "Indexed", parallelism: 1 }),
    ["spec.completions: Required value: when completion mode is Indexed"],
  ],
  [
    "Job",
    job({ parallelism: -1 }),
    ["spec.parallelism: Invalid value: -1: must be greater than or equal to 0"],
  ],
  [
    "Job",
    job({
      podFailurePolicy: {
        rules: [{ action: "FailJob", onExitCodes: { operator: "In", values: [0, 3, 2] } }],
      },
    }),
    [
      "spec.podFailurePolicy.rules[0].onExitCodes.values[0]: Invalid value: 0: must not be 0 for the In operator",
      "spec.podFailurePolicy.rules[0].onExitCodes.values: Invalid value: [0,3,2]: must be ordered",
    ],
  ],
  [
    "Job",
    job({ podFailurePolicy: { rules: [{ action: "Ignore" }] } }),
    [
      "spec.podFailurePolicy.rules[0]: Invalid value: specifying one of OnExitCodes and OnPodConditions is required",
    ],
  ],
  [
    "CronJob",
    cron({ schedule: "* * *" }),
    ['spec.schedule: Invalid value: "* * *": expected exactly 5 fields, found 3: [* * *]'],
  ],
  [
    "CronJob",
    cron({ timeZone: "Mars/Base" }),
    ['spec.timeZone: Invalid value: "Mars/Base": unknown time zone Mars/Base'],
  ],
  [
    "CronJob",
    cron({ concurrencyPolicy: "Odd" }),
    [
      'spec.concurrencyPolicy: Unsupported value: "Odd": supported values: "Allow", "Forbid", "Replace"',
    ],
  ],
  [
    "StatefulSet",
    set({ podManagementPolicy: "Odd" }),
    ["spec.podManagementPolicy: Invalid value: \"Odd\": must be 'OrderedReady' or 'Parallel'"],
  ],
  ["ControllerRevision", { revision: 1 }, ["data: Required value: data is mandatory"]],
  [
    "HorizontalPodAutoscaler",
    hpa({ minReplicas: 5 }),
    ["spec.maxReplicas: Invalid value: 3: must be greater than or equal to `minReplicas`"],
  ],
  [
    "HorizontalPodAutoscaler",
    hpa({
      behavior: {
        scaleDown: { tolerance: "-1m", policies: [{ type: "Pods", value: 1, periodSeconds: 15 }] },
      },
    }),
    ['spec.behavior.scaleDown.tolerance: Invalid value: "-1m": must be greater than or equal to 0'],
  ],
  [
    "EndpointSlice",
    {
      addressType: "IPv4",
      endpoints: [
        { addresses: ["10.1.2.3"], hints: { forZones: [{ name: "a" }, { name: "a" }] } },
        {
          addresses: ["10.1.2.4"],
          hints: { forNodes: Array.from({ length: 9 }, (_, i) => ({ name: `n${i}` })) },
        },
      ],
    },
    [
      'endpoints[0].hints.forZones[1].name: Duplicate value: "a"',
      "endpoints[1].hints.forNodes: Too many: 9: must have at most 8 items",
    ],
  ],
  [
    "Ingress",
    ingress({ path: "a" }),
    ['spec.rules[0].http.paths[0].path: Invalid value: "a": must be an absolute path'],
  ],
  [
    "Ingress",
    ingress({ pathType: undefined }),
    ["spec.rules[0].http.paths[0].pathType: Required value: pathType must be specified"],
  ],
  [
    "NetworkPolicy",
    {
      spec: {
        podSelector: {},
        ingress: [{ from: [{ ipBlock: { cidr: "10.0.0.0/8", except: ["11.0.0.0/16"] } }, {}] }],
      },
    },
    [
      'spec.ingress[0].from[0].ipBlock.except[0]: Invalid value: "11.0.0.0/16": must be a strict subset of `cidr`',
      "spec.ingress[0].from[1]: Required value: must specify a peer",
    ],
  ],
  [
    "PersistentVolume",
    { spec: { capacity: { storage: "1Gi" }, accessModes: ["ReadWriteOnce"] } },
    ["spec: Required value: must specify a volume type"],
  ],
  [
    "PersistentVolumeClaim",
    { spec: { accessModes: [], resources: { requests: { storage: "0" } } } },
    [
      "spec.accessModes: Required value: at least 1 access mode is required",
      'spec.resources[storage]: Invalid value: "0": must be greater than zero',
    ],
  ],
  [
    "StorageClass",
    { provisioner: "p", reclaimPolicy: "Recycle" },
    ['reclaimPolicy: Unsupported value: "Recycle": supported values: "Delete", "Retain"'],
  ],
  [
    "LimitRange",
    { spec: { limits: [{ type: "Container", min: { cpu: "2" }, max: { cpu: "1" } }] } },
    ['spec.limits[0].min[cpu]: Invalid value: "2": min value 2 is greater than max value 1'].concat(
      [
        'spec.limits[0].defaultRequest[cpu]: Invalid value: "1": min value 2 is greater than default request value 1',
        'spec.limits[0].default[cpu]: Invalid value: "2": min value 2 is greater than default value 1',
      ],
    ),
  ],
  [
    "ResourceQuota",
    { spec: { hard: { odd: "1", pods: "1500m" } } },
    [
      'spec.hard[odd]: Invalid value: "odd": must be a standard resource type or fully qualified',
      'spec.hard[odd]: Invalid value: "odd": must be a standard resource for quota',
      'spec.hard[pods]: Invalid value: "1500m": must be an integer',
    ],
  ],
  [
    "PodDisruptionBudget",
    { spec: { minAvailable: 1, maxUnavailable: 1 } },
    [
      'spec: Invalid value: {"MinAvailable":1,"Selector":null,"MaxUnavailable":1,"UnhealthyPodEvictionPolicy":null}: minAvailable and maxUnavailable cannot be both set',
    ],
  ],
  [
    "CSIDriver",
    { spec: { nodeAllocatableUpdatePeriodSeconds: 9, serviceAccountTokenInSecrets: true } },
    [
      "spec.nodeAllocatableUpdatePeriodSeconds: Invalid value: 9: must be greater than or equal to 10 seconds",
      "spec.serviceAccountTokenInSecrets: Invalid value: true: serviceAccountTokenInSecrets is set but no tokenRequests are specified",
    ],
  ],
  [
    "Pod",
    {
      spec: {
        containers: [{ name: "c", image: "i", resources: { claims: [{ name: "gpu" }] } }],
        resourceClaims: [{ name: "nic" }],
      },
    },
    [
      'spec.resourceClaims[0]: Invalid value: {"Name":"nic","ResourceClaimName":null,"ResourceClaimTemplateName":null}: must specify one of: `resourceClaimName`, `resourceClaimTemplateName`',
      'spec.containers[0].resources.claims[0]: Not found: "gpu": must be one of the names in pod.spec.resourceClaims: nic',
    ],
  ],
  [
    "Pod",
    {
      spec: {
        containers: [
          {
            name: "c",
            image: "i",
            resources: { claims: [{ name: "a", request: "r" }, { name: "a" }] },
          },
        ],
        resourceClaims: [{ name: "a", resourceClaimName: "x" }],
      },
    },
    ['spec.containers[0].resources.claims[1]: Duplicate value: "a"'],
  ],
  [
    "Pod",
    {
      spec: {
        containers: [{ name: "c", image: "i", resources: { limits: { "requests.a/b": "1" } } }],
      },
    },
    [
      'spec.containers[0].resources.limits[requests.a/b]: Invalid value: "requests.a/b": doesn\'t follow extended resource name standard',
      'spec.containers[0].resources.requests[requests.a/b]: Invalid value: "requests.a/b": doesn\'t follow extended resource name standard',
    ],
  ],
  // Since 1.36 a missing value is reported as Required, not Invalid.
  ["RuntimeClass", {}, ["handler: Required value"]],
  [
    "PriorityLevelConfiguration",
    {},
    ['spec.type: Unsupported value: "": supported values: "Exempt", "Limited"'],
  ],
  [
    "PriorityLevelConfiguration",
    { spec: { type: "Limited", limited: {} } },
    ['spec.limited.limitResponse.type: Unsupported value: "": supported values: "Queue", "Reject"'],
  ],
  [
    "PriorityLevelConfiguration",
    { spec: { type: "Limited", limited: { limitResponse: { type: "Queue" } } } },
    [
      "spec.limited.limitResponse.queuing: Required value: must not be empty if limited.limitResponse.type is Limited",
    ],
  ],
  [
    "ServiceCIDR",
    { spec: { cidrs: ["10.1.2.3/16", "10.1.0.0/16"] } },
    [
      'spec.cidrs[0]: Invalid value: "10.1.2.3/16": must not have bits set beyond the prefix length',
      'spec.cidrs: Invalid value: ["10.1.2.3/16","10.1.0.0/16"]: may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64',
    ],
  ],
  [
    "ResourceClaimTemplate",
    { spec: { metadata: { name: "a", finalizers: ["a"] }, spec: {} } },
    [
      "spec.metadata.name: Forbidden: cannot be set",
      "spec.metadata.finalizers: Forbidden: cannot be set",
    ],
  ],
  [
    "HorizontalPodAutoscaler",
    { spec: { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "d" } } },
    [
      "spec.maxReplicas: Required value: must be set and greater than 0",
      "spec.maxReplicas: Invalid value: 0: must be greater than or equal to `minReplicas`",
    ],
  ],
  [
    "VolumeAttributesClass",
    { driverName: "d" },
    ["parameters: Required value: must contain at least one key/value pair"],
  ],
  [
    "StatefulSet",
    set({ serviceName: "A.b" }),
    [
      `spec.serviceName: Invalid value: "A.b": a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')`,
    ],
  ],
  [
    "PriorityLevelConfiguration",
    {
      spec: {
        type: "Limited",
        limited: { limitResponse: { type: "Queue", queuing: { queues: 4, handSize: 8 } } },
      },
    },
    [
      "spec.limited.limitResponse.queuing.handSize: Invalid value: 8: should not be greater than queues (4)",
    ],
  ],
];

for (const [kind, body, expected] of INVALID) {
  test(`${kind}: ${expected[0]}`, () => assert.deepEqual(createCauses(kind, body), expected));
}

/** Each row has a kind, an object, the client's change, and the expected causes. */
const UPDATES: [string, Tree, (object: any) => void, string[]][] = [
  [
    "Job",
    job({}),
    (each) => void (each.spec.completions = 2),
    ["spec.completions: Invalid value: 2: field is immutable"],
  ],
  [
    "Job",
    job({ completionMode: "Indexed", completions: 2, parallelism: 2 }),
    (each) => void (each.spec.completions = each.spec.parallelism = 3),
    [],
  ],
  ["Job", job({}), (each) => void (each.spec.parallelism = 7), []],
  [
    "Job",
    job({ suspend: true }),
    (each) => void (each.spec.template.spec.nodeSelector = { zone: "a" }),
    [],
  ],
  [
    "Job",
    job({ suspend: true }),
    (each) => void (each.spec.template.spec.containers[0].resources = { requests: { cpu: "2" } }),
    [],
  ],
  ["StatefulSet", set(), (each) => void (each.spec.replicas = 9), []],
  [
    "StatefulSet",
    set(),
    (each) => void (each.spec.serviceName = "other"),
    [
      "spec: Forbidden: updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template', 'updateStrategy', 'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and 'minReadySeconds' are forbidden",
    ],
  ],
  [
    "StorageClass",
    { provisioner: "p" },
    (each) => void (each.provisioner = "q"),
    ['provisioner: Invalid value: "q": field is immutable'],
  ],
];

for (const [kind, body, change, expected] of UPDATES) {
  test(`update of a ${kind}: ${expected[0] ?? "allowed"}`, () => {
    assert.deepEqual(update(kind, body, change).causes, expected);
  });
}

test("containers of a stateful set mount its claims by their names", () => {
  const container = { name: "c", image: "i", volumeMounts: [{ name: "data", mountPath: "/data" }] };
  const template = { metadata: { labels: { a: "b" } }, spec: { containers: [container] } };
  const create = (spec: Tree) =>
    beforeCreate(
      getDefinition("StatefulSet"),
      make("StatefulSet", set({ template, ...spec })),
      context,
    );
  const claim = {
    metadata: { name: "data" },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
  };
  assert.deepEqual(create({ volumeClaimTemplates: [claim] }), []);
  assert.throws(() => create({}), {
    message: /spec\.template\.spec\.containers\[0\]\.volumeMounts\[0\]\.name: Not found: "data"$/,
  });
});

/**
 * Each row has a kind, an object that an older server has stored, the client's change, and the
 * expected causes.
 */
const STORED: [string, Tree, (object: any) => void, string[]][] = [
  [
    "NetworkPolicy",
    {
      spec: {
        podSelector: {},
        policyTypes: ["Ingress"],
        ingress: [{ from: [{ ipBlock: { cidr: "10.0.0.5/24" } }] }],
      },
    },
    (each) => void each.spec.ingress.unshift({ from: [{ ipBlock: { cidr: "10.1.0.5/24" } }] }),
    [
      'spec.ingress[0].from[0].ipBlock.cidr: Invalid value: "10.1.0.5/24": must not have bits set beyond the prefix length',
    ],
  ],
  [
    "Endpoints",
    { subsets: [{ addresses: [{ ip: "::ffff:1.2.3.4" }], ports: [{ port: 80 }] }] },
    (each) => void (each.metadata.labels = { a: "b" }),
    [],
  ],
];
for (const [kind, body, change, expected] of STORED) {
  test(`${kind}: addresses accepted by an older server are tolerated, new ones are rejected`, () => {
    const old = make(kind, body);
    const object = structuredClone(old);
    change(object);
    assert.deepEqual(
      collectCauses(() => beforeUpdate(getDefinition(kind), undefined, object, old, context)),
      expected,
    );
    assert.ok(createCauses(kind, body).length > 0, "nor may a new object have them");
  });
}

test("a Service name may begin with a digit", () => {
  assert.deepEqual(createCauses("Service", { name: "1-web", spec: { clusterIP: "None" } }), []);
  assert.match(
    createCauses("Service", { name: "web_1", spec: { clusterIP: "None" } })[0]!,
    /a lowercase RFC 1123 label must consist of/,
  );
});
