import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { test } from "node:test";
import { experimentJsonSchema, readExperiment, readExperimentWithoutFaults } from "./read.ts";

const EXAMPLES = join(import.meta.dirname, "../../../../examples/chaos");

for (const file of globSync("**/*.yaml", { cwd: EXAMPLES, exclude: ["**/clusters"] })) {
  test(`the example ${file} is valid`, () => {
    const read = file.startsWith("explore/") ? readExperimentWithoutFaults : readExperiment;
    const { metadata } = read(readFileSync(join(EXAMPLES, file), "utf8"), file);
    assert.equal(`${metadata.name}.yaml`, basename(file));
  });
}

test("the example in the documentation is valid", () => {
  const [, text = ""] =
    /```yaml\n(apiVersion: flotilla[^`]*)```/.exec(
      readFileSync(join(EXAMPLES, "../../docs/guides/chaos.md"), "utf8"),
    ) ?? [];
  assert.equal(readExperiment(text, "docs/guides/chaos.md").metadata.name, "shop-failover");
});

const experiment = (templates: object[], spec: object = {}) =>
  JSON.stringify({
    apiVersion: "flotilla.dev/v1alpha1",
    kind: "Experiment",
    metadata: { name: "x" },
    spec: { faults: { entry: "a", templates }, ...spec },
  });

const podChaos = { action: "pod-kill", mode: "one", selector: {} };
const kill = { name: "a", templateType: "PodChaos", podChaos };
const task = (container: object) => ({ name: "a", templateType: "Task", task: { container } });

test("a task's container keeps its fields, and quantities may be numbers", () => {
  const container = {
    name: "c",
    image: "busybox",
    resources: { limits: { cpu: 0.5, memory: "1Gi" } },
  };
  assert.deepEqual(
    readExperiment(experiment([task(container)]), "x.yaml").spec.faults.templates[0]?.task,
    { container },
  );
});

test("the JSON Schema forbids additional properties, and has no Kubernetes extensions", () => {
  const text = experimentJsonSchema();
  assert.doesNotMatch(text, /"x-kubernetes-/);
  const schema = JSON.parse(text, (_key, value) => {
    if (value?.type === "object" && value.properties) {
      assert.equal(value.additionalProperties, false, value.description);
    }
    return value;
  });
  const { task } = schema.properties.spec.properties.faults.properties.templates.items.properties;
  assert.deepEqual(task.properties.container.properties.args, {
    type: "array",
    items: { type: "string" },
  });
});

test("omitted fields are defaulted", () => {
  const { spec } = readExperiment(experiment([kill]), "x.yaml");
  assert.equal(spec.runs, 1);
  assert.equal(spec.expect.recovery, "2m");
  assert.deepEqual(
    spec.load.map(({ name, api, perSecond }) => [name, api, perSecond]),
    [["writes", { verb: "write" }, 20]],
  );
});

const WRONG: [string, string, RegExp][] = [
  [
    "an unknown field",
    experiment([{ ...kill, podChaos: { ...podChaos, sort: 1 } }]),
    /podChaos\.sort: Forbidden: unknown field; allowed fields: action, containerNames, gracePeriod, mode, .*selector, value$/,
  ],
  [
    "a misspelled field",
    experiment([kill], { expects: {} }),
    /spec\.expects: Forbidden: unknown field \(did you mean "expect"\?\); allowed/,
  ],
  [
    "a namespace, which would be ignored,",
    experiment([kill]).replace('"name":"x"', '"name":"x","namespace":"y"'),
    /metadata\.namespace: Forbidden: unknown field; allowed fields: name$/,
  ],
  [
    "an unknown field in a task's container",
    experiment([task({ env: [{ name: "A", val: "b" }] })]),
    /container\.env\[0\]\.val: Forbidden: unknown field; allowed fields: name, value, valueFrom$/,
  ],
  [
    "a wrong type in a task's container",
    experiment([task({ command: "ls" })]),
    /container\.command in body must be of type array/,
  ],
  [
    "a role that isn't defined",
    experiment([{ ...kill, podChaos: { ...podChaos, selector: { peersOf: "boss" } } }], {
      roles: [{ name: "primary", labelSelector: "a", lease: "l" }],
    }),
    /podChaos\.selector\.peersOf: Invalid value: "boss": must name a role; spec\.roles has primary/,
  ],
  [
    "a role without a command, lease or service",
    experiment([kill], { roles: [{ name: "p", labelSelector: "a" }] }),
    /roles\[0\]: Required value: one of command, lease, service/,
  ],
  [
    "a missing template",
    experiment([{ name: "b", templateType: "Suspend", deadline: "1s" }]),
    /spec\.faults\.entry: Not found: "a"/,
  ],
  [
    "a fault without a deadline",
    experiment([{ ...kill, podChaos: { ...podChaos, action: "pod-failure" } }]),
    /deadline: Required value: how long/,
  ],
  [
    "the spec of another kind",
    experiment([{ name: "a", templateType: "Suspend", deadline: "1s", podChaos }]),
    /podChaos: Forbidden/,
  ],
  [
    "a schedule that never starts",
    experiment([
      {
        name: "a",
        templateType: "Schedule",
        deadline: "1m",
        schedule: { schedule: "often", type: "PodChaos", podChaos },
      },
    ]),
    /schedule\.schedule: Invalid value: "often": expected exactly 5 fields/,
  ],
  [
    "an expression that can't be evaluated",
    experiment([
      {
        name: "a",
        templateType: "Task",
        task: { container: {} },
        conditionalBranches: [{ target: "a", expression: "code == 0" }],
      },
    ]),
    /conditionalBranches\[0\]\.expression: Invalid value: "code == 0"/,
  ],
  [
    "a linearizability check without an etcd load",
    experiment([kill], { expect: { linearizable: true } }),
    /spec\.load: Required value: spec\.expect\.linearizable needs a load with `etcd`/,
  ],
  [
    "a staleness limit without a read load",
    experiment([kill], { expect: { staleness: "1s" } }),
    /spec\.load: Required value: spec\.expect\.staleness needs a load that reads/,
  ],
  [
    "a write load with a resourceVersion",
    experiment([kill], { load: [{ name: "w", api: { verb: "write", resourceVersion: "0" } }] }),
    /load\[0\]\.api\.resourceVersion: Forbidden/,
  ],
  [
    "an unknown template type",
    experiment([{ name: "a", templateType: "Magic" }]),
    /Unsupported value: "Magic": supported values: "CloudChaos"/,
  ],
  [
    "a cycle of templates",
    experiment([
      { name: "a", templateType: "Serial", children: ["b"] },
      { name: "b", templateType: "Parallel", children: ["a"] },
    ]),
    /"a -> b -> a": templates must not contain themselves/,
  ],
  [
    "a probe that checks nothing",
    experiment([kill], { steadyState: [{ name: "p" }] }),
    /steadyState\[0\]: Required value: one of http/,
  ],
  [
    "a duplicate load name",
    experiment([kill], { load: [1, 2].map(() => ({ name: "w", api: { verb: "read" } })) }),
    /load\[1\]\.name: Duplicate/,
  ],
  [
    "an errno that does not exist",
    experiment([
      {
        name: "a",
        templateType: "IOChaos",
        deadline: "1s",
        ioChaos: { action: "fault", errno: 300, volumePath: "/", mode: "one", selector: {} },
      },
    ]),
    /errno: Invalid value: 300/,
  ],
];

for (const [what, text, message] of WRONG) {
  test(`${what} is rejected`, () => assert.throws(() => readExperiment(text, "x.yaml"), message));
}

test("limits that an HTTP load can't measure are rejected, and so is a load without a bound", () => {
  const load = { name: "web", http: { url: "http://web/" } };
  const read = (spec: object) => () => readExperiment(experiment([kill], spec), "x.yaml");

  assert.throws(read({ expect: { errorRate: "1%" } }), /errorRate needs a load with `http`/);
  assert.throws(read({ load: [load], expect: { errorRate: 0.01 } }), /errorRate/);
  assert.throws(
    read({ load: [load], expect: { latencyP99: "2s" } }),
    /must be less than the timeout of the load web, 2s/,
  );
  assert.throws(
    read({ load: [{ ...load, perSecond: 1000, timeout: "1m" }] }),
    /60000 HTTP requests in flight/,
  );
});
