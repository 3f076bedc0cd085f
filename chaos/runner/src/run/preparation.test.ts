import assert from "node:assert/strict";
import { test } from "node:test";
import type { Pod, Stored } from "@flotilla/api";
import { readExperiment } from "@flotilla/chaos-experiment";
import { planPreparations } from "./preparation.ts";

const DB = { name: "db", volumeMounts: [{ name: "data", mountPath: "/data/" }] };
const pod = (name: string, spec: object = {}, metadata: object = {}) =>
  ({
    metadata: { name, namespace: "default", uid: name, labels: { app: "db" }, ...metadata },
    spec: { nodeName: "worker1", containers: [{ name: "proxy" }, DB], ...spec },
    status: { phase: "Running" },
  }) as unknown as Stored<Pod>;

const EIO = { action: "fault", errno: 5, volumePath: "/data", percent: 100, mode: "all" } as const;

test("an experiment prepares each candidate of a role once, and none for damage", () => {
  const pods = [
    pod("db-0"),
    pod("db-1"),
    pod("db-2", { nodeName: undefined }),
    pod("web", {}, { labels: {} }),
  ];

  const prepared = (...specs: object[]) => {
    const steps = specs.map((ioChaos, i) => ({
      name: `io-${i}`,
      templateType: "IOChaos",
      deadline: "1s",
      ioChaos,
    }));
    const faults = {
      entry: "all",
      templates: [
        { name: "all", templateType: "Serial", children: steps.map(({ name }) => name) },
        ...steps,
      ],
    };
    const roles = [{ name: "primary", labelSelector: "app=db", service: "db" }];
    const file = {
      apiVersion: "flotilla.dev/v1alpha1",
      kind: "Experiment",
      metadata: { name: "x" },
      spec: { roles, faults },
    };
    return planPreparations(readExperiment(JSON.stringify(file), "x.yaml"), {
      pods,
      nodes: [],
    }).map(({ pod }) => pod.metadata.name);
  };

  const selector = { role: "primary" };
  assert.deepEqual(prepared({ ...EIO, selector }, { ...EIO, errno: 28, selector }), [
    "db-0",
    "db-1",
  ]);
  assert.deepEqual(
    prepared({ action: "corrupt", volumePath: "/data", path: "/data/*", mode: "all", selector }),
    [],
  );
});
