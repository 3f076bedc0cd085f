/** Tests the rules for pods one by one. The expected messages are those of a real API server. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { FieldErrors } from "../../../field-error.ts";
import { createCauses, make, type Tree, update } from "../../testing/causes.ts";
import type { Pod } from "../types.ts";
import { keepAllButResources, validatePodResize } from "./resize.ts";

const pod = (spec: Tree = {}, container: Tree = {}): Tree => ({
  spec: { containers: [{ name: "c", image: "i", ...container }], ...spec },
});
const volume = (source: Tree): Tree => pod({ volumes: [{ name: "v", ...source }] });
const nodeTerm = (requirement: Tree): Tree =>
  pod({
    affinity: {
      nodeAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [requirement] },
      },
    },
  });
const NODE_TERM =
  "spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0]";
const NOT_IP = "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)";

const INVALID: [body: Tree, causes: string[]][] = [
  [
    pod(
      { hostUsers: false, hostNetwork: true, hostPID: true },
      { volumeDevices: [{ name: "v", devicePath: "/dev/x" }] },
    ),
    [
      'spec.containers[0].volumeDevices[0].name: Not found: "v"',
      "spec.hostNetwork: Forbidden: when `hostUsers` is false",
      "spec.HostPID: Forbidden: when `hostUsers` is false",
      "spec.containers[0].volumeDevices: Forbidden: when `hostUsers` is false",
    ],
  ],
  [
    volume({ emptyDir: {}, secret: { secretName: "s" } }),
    ["spec.volumes[0].secret: Forbidden: may not specify more than 1 volume type"],
  ],
  [
    volume({ hostPath: { path: "/a/../b" } }),
    ["spec.volumes[0].hostPath.path: Invalid value: \"/a/../b\": must not contain '..'"],
  ],
  [
    volume({ nfs: { path: "x" } }),
    [
      "spec.volumes[0].nfs.server: Required value",
      'spec.volumes[0].nfs.path: Invalid value: "x": must be an absolute path',
    ],
  ],
  [
    volume({
      projected: { sources: [{ serviceAccountToken: { path: "t", expirationSeconds: 5 } }] },
    }),
    [
      "spec.volumes[0].projected.sources[0].serviceAccountToken.expirationSeconds: Invalid value: 5: may not specify a duration less than 10 minutes",
      "spec.volumes[0].projected.sources[0].serviceAccountToken: Forbidden: must not be specified when serviceAccountName is not set",
    ],
  ],
  [
    volume({ downwardAPI: { items: [{ path: "..x", fieldRef: { fieldPath: "spec.nodeName" } }] } }),
    [
      "spec.volumes[0].downwardAPI.path: Invalid value: \"..x\": must not start with '..'",
      'spec.volumes[0].downwardAPI.fieldRef.fieldPath: Unsupported value: "spec.nodeName": supported values: "metadata.annotations", "metadata.labels", "metadata.name", "metadata.namespace", "metadata.uid"',
    ],
  ],
  [
    pod({}, { volumeMounts: [{ name: "v", mountPath: "/v" }] }),
    ['spec.containers[0].volumeMounts[0].name: Not found: "v"'],
  ],
  [
    pod(
      { volumes: [{ name: "v", emptyDir: {} }] },
      { volumeMounts: [{ name: "v", mountPath: "/v", subPath: "../x" }] },
    ),
    ["spec.containers[0].volumeMounts.subPath: Invalid value: \"../x\": must not contain '..'"],
  ],
  [
    pod({}, { livenessProbe: { httpGet: { port: 0, httpHeaders: [{ name: "a b" }] } } }),
    [
      "spec.containers[0].livenessProbe.httpGet.port: Invalid value: 0: must be between 1 and 65535, inclusive",
      "spec.containers[0].livenessProbe.httpGet.httpHeaders: Invalid value: \"a b\": a valid HTTP header must consist of alphanumeric characters or '-' (e.g. 'X-Header-Name', regex used for validation is '[-A-Za-z0-9]+')",
    ],
  ],
  [
    pod({}, { env: [{ name: "A", valueFrom: { resourceFieldRef: { resource: "limits.gpu" } } }] }),
    [
      'spec.containers[0].env[0].valueFrom.resourceFieldRef.resource: Unsupported value: "limits.gpu": supported values: "limits.cpu", "limits.ephemeral-storage", "limits.memory", "requests.cpu", "requests.ephemeral-storage", "requests.memory"',
    ],
  ],
  [
    pod(
      {},
      {
        restartPolicyRules: [
          { action: "Stop", exitCodes: { operator: "In", values: [1, 1] } },
          { action: "Restart" },
        ],
      },
    ),
    [
      "spec.containers[0].restartPolicy: Required value: must specify restartPolicy when restart rules are used",
      'spec.containers[0].restartPolicyRules[0].action: Unsupported value: "Stop": supported values: "Restart", "RestartAllContainers"',
      "spec.containers[0].restartPolicyRules[1].exitCodes: Required value: must be specified",
    ],
  ],
  [
    pod(
      { restartPolicy: "Never" },
      { resizePolicy: [{ resourceName: "cpu", restartPolicy: "RestartContainer" }] },
    ),
    [
      "spec.containers[0].resizePolicy: Invalid value: \"RestartContainer\": must be 'NotRequired' when pod `restartPolicy` is 'Never'",
    ],
  ],
  [{ spec: { resources: { limits: { cpu: "1" } } } }, ["spec.containers: Required value"]],
  [volume({ image: {} }), ["spec.volumes[0].image.reference: Required value"]],
  [
    pod(
      { volumes: [{ name: "v", configMap: { name: "c" } }] },
      {
        env: [
          { name: "A", valueFrom: { fileKeyRef: { volumeName: "v", path: "../f", key: "A" } } },
        ],
      },
    ),
    [
      "spec.containers[0].env[0].valueFrom.fileKeyRef.path: Invalid value: \"../f\": must not contain '..'",
      'spec.containers[0].env[0].valueFrom.fileKeyRef.volumeName: Invalid value: "v": referenced volume must be of type emptyDir',
    ],
  ],
  [
    pod({ hostnameOverride: "a_b", setHostnameAsFQDN: true }),
    [
      "spec.hostnameOverride: Forbidden: may not be specified when setHostnameAsFQDN is true",
      "spec.hostnameOverride: Invalid value: \"a_b\": a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')",
    ],
  ],
  [
    pod(
      { resources: { requests: { cpu: "1", "ephemeral-storage": "1" }, limits: { cpu: "2" } } },
      { resources: { requests: { cpu: "1500m" }, limits: { cpu: "3" } } },
    ),
    [
      'spec.resources.requests[ephemeral-storage]: Unsupported value: "ephemeral-storage": supported values: "cpu", "hugepages-", "memory"',
      'spec.resources.requests[cpu]: Invalid value: "1": must be greater than or equal to aggregate container requests of 1500m',
      'spec.resources.containers[0][cpu].limits: Invalid value: "3": must be less than or equal to pod limits of 2',
    ],
  ],
  [
    pod({
      topologySpreadConstraints: [
        {
          maxSkew: 1,
          topologyKey: "zone",
          whenUnsatisfiable: "DoNotSchedule",
          matchLabelKeys: ["a"],
        },
      ],
    }),
    [
      "spec.topologySpreadConstraints[0].matchLabelKeys: Forbidden: must not be specified when labelSelector is not set",
    ],
  ],
  [
    pod({}, { securityContext: { runAsUser: -1, seccompProfile: { type: "Localhost" } } }),
    [
      "spec.containers[0].securityContext.runAsUser: Invalid value: -1: must be between 0 and 2147483647, inclusive",
      "spec.containers[0].securityContext.seccompProfile.localhostProfile: Required value: must be set when seccomp type is Localhost",
    ],
  ],
  [
    pod({
      securityContext: {
        sysctls: [
          { name: "a.b", value: "1" },
          { name: "a.b", value: "1" },
        ],
      },
    }),
    ['spec.securityContext.sysctls[1].name: Duplicate value: "a.b"'],
  ],
  [
    pod({ dnsPolicy: "None" }),
    ["spec.dnsConfig: Required value: must provide `dnsConfig` when `dnsPolicy` is None"],
  ],
  [
    pod({ dnsConfig: { nameservers: ["dns"] } }),
    [`spec.dnsConfig.nameservers[0]: Invalid value: "dns": ${NOT_IP}`],
  ],
  [
    pod({ hostAliases: [{ ip: "x", hostnames: ["h"] }] }),
    [`spec.hostAliases[0].ip: Invalid value: "x": ${NOT_IP}`],
  ],
  [
    nodeTerm({ matchExpressions: [{ key: "cores", operator: "Gt", values: ["1", "2"] }] }),
    [
      `${NODE_TERM}.matchExpressions[0].values: Required value: must be specified single value when \`operator\` is 'Lt' or 'Gt'`,
    ],
  ],
  [
    nodeTerm({ matchFields: [{ key: "spec.x", operator: "In", values: ["a"] }] }),
    [`${NODE_TERM}.matchFields[0].key: Invalid value: "spec.x": not a valid field selector key`],
  ],
  [
    pod({
      topologySpreadConstraints: [{ maxSkew: 0, topologyKey: "z", whenUnsatisfiable: "Maybe" }],
    }),
    [
      "spec.topologySpreadConstraints[0].maxSkew: Invalid value: 0: must be greater than zero",
      'spec.topologySpreadConstraints[0].whenUnsatisfiable: Unsupported value: "Maybe": supported values: "DoNotSchedule", "ScheduleAnyway"',
    ],
  ],
  [
    pod({ tolerations: [{ key: "k", operator: "Exists", effect: "Sometimes" }] }),
    [
      'spec.tolerations[0].effect: Unsupported value: "Sometimes": supported values: "NoSchedule", "PreferNoSchedule", "NoExecute"',
    ],
  ],
  [
    pod({}, { image: " i" }),
    ['spec.containers[0].image: Invalid value: " i": must not have leading or trailing whitespace'],
  ],
];

for (const [body, expected] of INVALID) {
  test(`a pod: ${expected[0]}`, () => assert.deepEqual(createCauses("Pod", body), expected));
}

test("a pod without containers is rejected", () => {
  const { causes } = update("Pod", pod(), (object) => delete object.spec.containers);
  assert.deepEqual(causes, [
    "spec.containers: Required value",
    "spec.containers: Forbidden: pod updates may not add or remove containers",
  ]);
});

test("volumes get their sources' defaults", () => {
  const { spec } = make("Pod", volume({ rbd: { monitors: ["m"], image: "i" } })) as any;
  assert.deepEqual(spec.volumes[0].rbd, {
    monitors: ["m"],
    image: "i",
    pool: "rbd",
    user: "admin",
    keyring: "/etc/ceph/keyring",
  });
});

test("counts that clients rely on are written even if they are zero", () => {
  const template = { metadata: { labels: { a: "b" } }, ...pod() };
  const body = { spec: { selector: { matchLabels: { a: "b" } }, template } };
  const { object } = update("DaemonSet", body, (set) => {
    set.spec.template.spec.containers[0].image = "j";
  });
  assert.deepEqual(object.status, {
    currentNumberScheduled: 0,
    desiredNumberScheduled: 0,
    numberMisscheduled: 0,
    numberReady: 0,
  });
  assert.equal(object.metadata.annotations["deprecated.daemonset.template.generation"], "2");
});

test("a resize changes cpu and memory, and rejects other changes with a reason", () => {
  const of = (resources: Tree, status: Tree = {}) =>
    make("Pod", { ...pod({}, { resources }), status }) as Pod;

  const causes = (before: Tree, now: Tree, status: Tree = {}): string[] => {
    const old = of(before, status);
    const next = of(now);
    keepAllButResources(next, old);
    const errors = new FieldErrors();
    validatePodResize(next, old, errors);
    return errors.list.map(({ field, message }) => `${field}: ${message}`);
  };

  const small = { requests: { cpu: "1" }, limits: { cpu: "2" } };
  assert.deepEqual(causes(small, { requests: { cpu: "1500m" }, limits: { cpu: "3" } }), []);
  assert.deepEqual(causes(small, { requests: { cpu: "1" } }), [
    "spec.containers[0].resources.limits: Forbidden: resource limits cannot be removed",
  ]);
  assert.deepEqual(causes(small, { ...small, limits: { cpu: "2", "ephemeral-storage": "1Gi" } }), [
    "spec: Forbidden: only cpu and memory resources are mutable",
  ]);
  assert.deepEqual(causes(small, { requests: { cpu: "3" }, limits: { cpu: "2" } }), [
    'spec.containers[0].resources.requests: Invalid value: "3": must be less than or equal to cpu limit of 2',
  ]);

  const exact = { requests: { cpu: "1", memory: "1Gi" }, limits: { cpu: "1", memory: "2Gi" } };
  assert.deepEqual(causes(exact, { ...exact, requests: exact.limits }), [
    'spec: Invalid value: "Burstable": Pod QOS Class may not change as a result of resizing',
  ]);
  assert.deepEqual(causes(small, small, { containerStatuses: [{ state: { running: {} } }] }), [
    "spec: Forbidden: Pod running on node without support for resize",
  ]);
});

test("a resize rejects different or reordered containers", () => {
  const of = (...names: string[]) =>
    make("Pod", { spec: { containers: names.map((name) => ({ name, image: "i" })) } }) as Pod;
  const causes = (before: Pod, next: Pod): string[] => {
    keepAllButResources(next, before);
    const errors = new FieldErrors();
    validatePodResize(next, before, errors);
    return errors.list.map(({ field, message }) => `${field}: ${message}`);
  };
  const reordered = "Forbidden: containers may not be renamed or reordered on resize";
  assert.deepEqual(causes(of("a", "b"), of("b", "a")), [
    `spec.containers[0].name: ${reordered}`,
    `spec.containers[1].name: ${reordered}`,
  ]);
  assert.deepEqual(causes(of("a"), of("a", "b")), [
    "spec.containers: Forbidden: containers may not be added or removed on resize",
  ]);
  assert.deepEqual(causes(of("a", "b"), of("a", "b")), []);
});
