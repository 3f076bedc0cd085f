import assert from "node:assert/strict";
import { test } from "node:test";
import { beforeCreate, beforeUpdate } from "../../../../lifecycle.ts";
import { context, getDefinition, make, type Tree } from "../../../testing/causes.ts";
import { podTemplateWarnings } from "./index.ts";

const created = (kind: string, body: Tree): string[] =>
  beforeCreate(getDefinition(kind), make(kind, body), context);
const pod = (spec: Tree = {}, container: Tree = {}): Tree => ({
  spec: { containers: [{ name: "c", image: "i", ...container }], ...spec },
});

const WARNED: [body: Tree, warnings: string[]][] = [
  [pod(), []],
  [
    pod({}, { resources: { requests: { memory: "100m" } } }),
    [
      'spec.containers[0].resources.requests[memory]: fractional byte value "100m" is invalid, must be an integer',
    ],
  ],
  [
    pod({
      nodeSelector: { "beta.kubernetes.io/os": "linux" },
      volumes: [{ name: "v", gitRepo: { repository: "r" } }],
    }),
    [
      'spec.nodeSelector[beta.kubernetes.io/os]: deprecated since v1.14; use "kubernetes.io/os" instead',
      "spec.volumes[0].gitRepo: deprecated in v1.11, and disabled by default in v1.33+",
    ],
  ],
  [
    pod({
      topologySpreadConstraints: [
        {
          maxSkew: 1,
          topologyKey: "failure-domain.beta.kubernetes.io/zone",
          whenUnsatisfiable: "ScheduleAnyway",
        },
      ],
    }),
    [
      'spec.topologySpreadConstraints[0].topologyKey: failure-domain.beta.kubernetes.io/zone is deprecated since v1.17; use "topology.kubernetes.io/zone" instead',
      "spec.topologySpreadConstraints[0].labelSelector: a null labelSelector results in matching no pod",
    ],
  ],
  [
    pod(
      {},
      {
        env: [
          { name: "PATH", value: "/bin" },
          { name: "PATH", value: "/x:$(PATH)" },
          { name: "PATH", value: "/y" },
        ],
      },
    ),
    [
      'spec.containers[0].env[2]: hides previous definition of "PATH", which may be dropped when using apply',
    ],
  ],
  [
    {
      spec: {
        containers: [
          { name: "a", image: "i", ports: [{ name: "web", containerPort: 80 }] },
          {
            name: "b",
            image: "i",
            ports: [
              { containerPort: 80 },
              { containerPort: 80, hostPort: 8080 },
              { name: "web", containerPort: 81 },
            ],
          },
        ],
      },
    },
    [
      "spec.containers[1].ports[0]: duplicate port definition with spec.containers[0].ports[0]",
      "spec.containers[1].ports[1]: overlapping port definition with spec.containers[0].ports[0]",
      "spec.containers[1].ports[1]: overlapping port definition with spec.containers[1].ports[0]",
      'spec.containers[1].ports[2]: duplicate port name "web" with spec.containers[0].ports[0], services and probes that select ports by name will use spec.containers[0].ports[0]',
    ],
  ],
  [
    pod({
      serviceAccountName: "a",
      imagePullSecrets: [{ name: "s" }, { name: "s" }],
      volumes: [
        {
          name: "v",
          projected: {
            sources: [
              { configMap: { name: "c", items: [{ key: "k", path: "a/b" }] } },
              { serviceAccountToken: { path: "a" } },
              {},
            ],
          },
        },
      ],
    }),
    [
      'volume "v" (Projected) has no sources provided',
      'volume "v" (Projected): overlapping paths: "a" (ServiceAccountToken) with "a/b" (ConfigMap "c")',
      'spec.imagePullSecrets[1].name: duplicate name "s"',
    ],
  ],
];

for (const [body, expected] of WARNED) {
  test(`a pod is warned about: ${expected[0] ?? "nothing"}`, () =>
    assert.deepEqual(created("Pod", body), expected));
}

test("a negative grace period becomes 1 in a pod, and is only warned about in a template", () => {
  const spec = { terminationGracePeriodSeconds: -1 };
  assert.equal((make("Pod", pod(spec)) as any).spec.terminationGracePeriodSeconds, 1);
  const template = { metadata: { labels: { a: "b" } }, ...pod(spec) };
  assert.deepEqual(
    created("Deployment", { spec: { selector: { matchLabels: { a: "b" } }, template } }),
    [
      "spec.template.spec.terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be treated as 1",
    ],
  );
});

test("the templates of workloads are checked when they are new or their spec changes, but not if only metadata changes", () => {
  const template = {
    metadata: { labels: { a: "b" } },
    ...pod({}, { resources: { limits: { memory: "1m" } } }),
  };
  for (const kind of ["Deployment", "DaemonSet", "StatefulSet"]) {
    const old = make(kind, { spec: { selector: { matchLabels: { a: "b" } }, template } }) as any;
    const limits =
      'spec.template.spec.containers[0].resources.limits[memory]: fractional byte value "1m" is invalid, must be an integer';
    assert.ok(beforeCreate(getDefinition(kind), old, context).includes(limits), kind);
    const labelled = structuredClone(old);
    labelled.metadata.labels = { c: "d" };
    assert.deepEqual(beforeUpdate(getDefinition(kind), undefined, labelled, old, context), []);
    const changed = structuredClone(old);
    changed.spec.template.spec.containers[0].image = "j";
    assert.ok(
      beforeUpdate(getDefinition(kind), undefined, changed, old, context).includes(limits),
      kind,
    );
  }
});

test("warnings for duplicate ports and paths are bounded", () => {
  const many = <T>(item: T): T[] => Array.from({ length: 5000 }, () => item);
  const containers = [{ name: "a", ports: many({ containerPort: 80 }) }];
  const volumes = [{ name: "a", configMap: { name: "a", items: many({ key: "a", path: "a" }) } }];
  assert.ok(podTemplateWarnings({ spec: { containers, volumes } }, "").length < 60_000);
});
