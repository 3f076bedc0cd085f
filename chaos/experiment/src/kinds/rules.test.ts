import assert from "node:assert/strict";
import { test } from "node:test";
import { FieldErrors } from "@flotilla/api";
import { checkSpec } from "./fault-kind.ts";
import { FAULT_KINDS } from "./index.ts";

const one = { mode: "one", selector: {} };

/** Specs that would otherwise be accepted and then do nothing, or something unintended. */
const INVALID: [kind: string, spec: object, error: string][] = [
  [
    "PodChaos",
    { ...one, mode: "fixed", action: "pod-kill" },
    "spec.value: Required value: the number or percentage of targets, for this mode",
  ],
  [
    "PodChaos",
    { ...one, mode: "fixed-percent", value: "150", action: "pod-kill" },
    'spec.value: Invalid value: "150": must be at most 100, for this mode',
  ],
  [
    "PodChaos",
    {
      ...one,
      action: "pod-kill",
      selector: { expressionSelectors: [{ key: "app", operator: "NotIn" }] },
    },
    "spec.selector.expressionSelectors[0].values: Required value: for this operator",
  ],
  [
    "PodChaos",
    { ...one, action: "container-kill" },
    "spec.containerNames: Required value: for the action container-kill",
  ],
  [
    "PodChaos",
    { ...one, action: "pod-kill", containerNames: ["a"] },
    "spec.containerNames: Forbidden: pod-kill deletes the whole pod",
  ],
  ["NetworkChaos", { ...one, action: "delay" }, "spec.delay: Required value: for the action delay"],
  [
    "NetworkChaos",
    { ...one, action: "loss", loss: { loss: "0.01" } },
    'spec.loss.loss: Invalid value: "0.01": must be zero or at least 0.1 percent',
  ],
  [
    "PodChaos",
    { ...one, mode: "fixed-percent", value: "", action: "pod-kill" },
    'spec.value: Invalid value: "": must be at least 1, for this mode',
  ],
  [
    "NetworkChaos",
    { ...one, action: "partition", delay: { latency: "1s" } },
    "spec.delay: Forbidden: does not apply to this action",
  ],
  [
    "NetworkChaos",
    { ...one, action: "partition", target: { mode: "fixed", selector: {} } },
    "spec.target.value: Required value: the number or percentage of targets, for this mode",
  ],
  [
    "NetworkChaos",
    { ...one, action: "partition", shape: "ring" },
    "spec.shape: Forbidden: needs the action partition, and a mode such as all",
  ],
  [
    "NetworkChaos",
    { ...one, mode: "all", action: "partition", shape: "ring", target: one },
    "spec.target: Forbidden: a shape partitions the selected pods",
  ],
  [
    "PhysicalMachineChaos",
    { ...one, action: "pause" },
    "spec: Required value: one of address, nodeOf, peersOf, zoneOf",
  ],
  [
    "PhysicalMachineChaos",
    { ...one, action: "pause", address: ["a"], nodeOf: "b" },
    "spec: Forbidden: only one of address, nodeOf, peersOf, zoneOf may be set",
  ],
  [
    "PhysicalMachineChaos",
    { ...one, address: ["a"], action: "network-partition", "network-partition": { shape: "ring" } },
    'spec.mode: Invalid value: "one": a shape needs several nodes; use a mode such as all',
  ],
  ["StressChaos", { ...one, stressors: {} }, "spec.stressors: Required value: cpu, memory or both"],
  [
    "HTTPChaos",
    { ...one, target: "Request", port: 80 },
    "spec: Required value: abort, delay, replace or patch must be set",
  ],
  [
    "HTTPChaos",
    { ...one, target: "Request", port: 80, replace: { code: 404 } },
    "spec.replace.code: Forbidden: the target is Request",
  ],
  ...["0", "101%", "much"].map((size): [string, object, string] => [
    "StressChaos",
    { ...one, stressors: { memory: { workers: 1, size } } },
    `spec.stressors.memory.size: Invalid value: "${size}": must be a size such as "256MB", or a percentage such as "50%"`,
  ]),
  [
    "TimeChaos",
    { ...one, timeOffset: "-10us" },
    'spec.timeOffset: Invalid value: "-10us": must be at least a millisecond',
  ],
  ...(
    [
      [
        { action: "full", delay: "1s" },
        "spec.delay: Forbidden: only applies to the action latency",
      ],
      [{ action: "corrupt" }, "spec.path: Required value: the files to damage"],
      [
        { action: "full", path: "/database/*" },
        'spec.path: Invalid value: "/database/*": matches nothing in the volume at /data',
      ],
      [
        { action: "full", path: "*.log" },
        'spec.path: Invalid value: "*.log": must begin with / or **/, and may only have the wildcards *, ? and **',
      ],
      [
        {
          action: "mistake",
          mistake: { filling: "zero", maxOccurrences: 1, maxLength: 1 },
          methods: ["fsync"],
        },
        'spec.methods: Invalid value: ["fsync"]: the action mistake only applies to read, write',
      ],
    ] as const
  ).map(([spec, error]): [string, object, string] => [
    "IOChaos",
    { ...one, volumePath: "/data", ...spec },
    error,
  ]),
  [
    "PhysicalMachineChaos",
    { ...one, address: ["a"], action: "network-delay" },
    "spec.network-delay: Required value: for the action network-delay",
  ],
  [
    "PhysicalMachineChaos",
    { ...one, address: ["a"], action: "pause", "network-loss": { percent: "5" } },
    "spec.network-loss: Forbidden: does not apply to this action",
  ],
];

for (const [name, spec, error] of INVALID) {
  test(`${name} rejects ${JSON.stringify(spec)}`, () => {
    const errors = new FieldErrors();
    checkSpec(FAULT_KINDS.find((kind) => kind.name === name)!, spec, "spec", errors);
    assert.deepEqual(
      errors.list.map(({ field, message }) => `${field}: ${message}`),
      [error],
    );
  });
}

test("valid specs are accepted", () => {
  const errors = new FieldErrors();
  const spec = (kind: string, more: object) =>
    checkSpec(FAULT_KINDS.find(({ name }) => name === kind)!, { ...one, ...more }, kind, errors);
  for (const size of ["256MB", "1.5 GiB", "4096", "100%"]) {
    spec("StressChaos", { stressors: { memory: { workers: 1, size } } });
  }
  for (const timeOffset of ["-10m100ns", "1h", "1ms"]) spec("TimeChaos", { timeOffset });
  spec("PodChaos", { action: "pod-failure", value: "" });
  spec("NetworkChaos", { action: "netem", delay: { latency: "0ms" }, loss: { loss: "0" } });
  spec("IOChaos", {
    action: "latency",
    delay: "1s",
    volumePath: "/data",
    path: "/data/**/*",
    percent: 50,
  });
  spec("IOChaos", { action: "fault", errno: 28, volumePath: "/", methods: ["write"] });
  spec("IOChaos", { action: "latency", delay: "1s", volumePath: "/", methods: ["fsync"] });
  spec("PhysicalMachineChaos", {
    address: ["a"],
    action: "network-delay",
    "network-delay": { latency: "1s" },
  });
  assert.deepEqual(errors.list, []);
});
