import assert from "node:assert/strict";
import { dirname, join } from "node:path/posix";
import { test } from "node:test";
import { readText } from "../../tools/lib/repository.ts";
import { allSources, imports, sources, TEST_DIRECTORY, WORKSPACES } from "./sources.ts";

/** A directory may import only those before it. This includes its tests, and imports of types. */
const TOP_LEVEL_ORDER = [
  "packages",
  "services",
  "cluster",
  "chaos",
  "learn",
  "extras",
  "cli",
  "examples",
  "tools",
  "tests",
];

/** For each workspace, the workspaces that it may import. docs/design/packages.md has the rules. */
const ALLOWED_IMPORTS: Record<string, string[]> = {
  "packages/base": [],
  "packages/raft": ["base"],
  "packages/mvcc": ["base"],
  "packages/api": ["base"],
  "packages/cel": ["base", "api"],
  "packages/kube-cel": ["base", "api", "cel"],
  "packages/rpc": ["base", "api"],
  "packages/pki": ["base"],
  "packages/client": ["base", "api", "rpc"],
  "packages/cloud-api": ["base"],
  "packages/federation-api": ["api"],
  "packages/controller": ["base", "api", "client"],
  "packages/streaming": ["base"],
  "packages/linux": ["base"],
  "packages/forwarding": ["base", "process"],
  "packages/oci": ["base", "process"],
  "packages/cri": ["base", "rpc", "process", "streaming", "oci"],
  "packages/process": ["base"],
  "packages/tracing": ["base", "process"],
  "packages/testing": ["base"],
  "packages/checkers": ["base", "rpc"],
  "packages/faults": ["base", "rpc"],
  "packages/recording": ["base", "faults"],
  "packages/explain": ["base", "api"],
  "packages/kubectl": ["base", "api", "client"],
  "learn/shell": ["base", "kubectl"],
  "learn/exercises": ["base", "api", "cel", "recording"],
  "packages/testcontainers": [],
  "services/etcd": ["base", "raft", "mvcc", "rpc", "process", "tracing"],
  "services/apiserver": [
    "base",
    "api",
    "cel",
    "kube-cel",
    "client",
    "controller",
    "rpc",
    "pki",
    "process",
    "streaming",
    "tracing",
  ],
  "services/scheduler": ["base", "api", "cel", "kube-cel", "client", "pki", "process", "tracing"],
  "services/controller-manager": [
    "base",
    "api",
    "kube-cel",
    "client",
    "controller",
    "pki",
    "process",
    "tracing",
  ],
  "services/kubelet": [
    "base",
    "api",
    "client",
    "cri",
    "linux",
    "rpc",
    "pki",
    "process",
    "streaming",
    "oci",
    "tracing",
  ],
  "services/kube-proxy": ["base", "api", "client", "forwarding", "linux", "process"],
  "cluster/overlay": ["base", "api", "client", "linux", "forwarding", "process"],
  "extras/cloud/provider": ["base", "api", "cloud-api", "forwarding", "pki", "process", "rpc"],
  "extras/cloud/controller-manager": [
    "base",
    "api",
    "client",
    "cloud-api",
    "controller",
    "process",
  ],
  "extras/federation/controller": [
    "base",
    "api",
    "client",
    "controller",
    "federation-api",
    "process",
  ],
  "extras/cloud/csi": ["base", "cloud-api", "process", "rpc"],
  "extras/cloud/autoscaler": ["base", "api", "client", "controller", "process", "rpc"],
  "extras/classroom": ["base", "api", "client", "controller", "exercises", "process", "streaming"],
  "services/dns": ["base", "api", "client", "process"],
  "services/container-runtime": ["base", "cri", "rpc", "linux", "process", "oci"],
  "chaos/experiment": [
    "api",
    "base",
    "cel",
    "checkers",
    "client",
    "faults",
    "rpc",
    "workload-clients",
  ],
  "chaos/runner": [
    "cluster-client",
    "api",
    "base",
    "chaos-experiment",
    "checkers",
    "client",
    "cluster-spec",
    "cri",
    "faults",
    "kubectl",
    "node-agent",
    "process",
    "rpc",
  ],
  "chaos/controller": [
    "api",
    "base",
    "cel",
    "chaos-experiment",
    "chaos-runner",
    "client",
    "controller",
    "process",
    "rpc",
  ],
  "chaos/check": [
    "api",
    "base",

    "chaos-experiment",
    "chaos-runner",
    "client",
    "cluster-client",
    "cluster-spec",
    "cluster-tools",
    "cri",
    "explain",
    "faults",
    "kubectl",
    "oci",
    "pki",
    "process",
    "rpc",
  ],
  "chaos/clients": ["api", "base", "checkers", "client", "process", "rpc"],
  "chaos/fault-agent": ["api", "base", "linux", "pki", "process", "rpc"],
  "learn/exercise-runner": [
    "base",
    "api",
    "client",
    "cluster-client",
    "cluster-spec",
    "cluster-tools",
    "exercises",
    "kube-proxy", // its evaluation of NetworkPolicies, for grading
    "kubectl",
    "node-agent",
    "oci",
    "process",
    "recording",
    "rpc",
    "shell",
  ],
  "services/ingress": ["base", "api", "client", "controller", "pki", "process"],
  "packages/cluster-spec": ["api", "base", "client", "cri", "pki", "process", "tracing"],
  "cluster/supervisor": ["base", "linux", "oci", "process", "rpc"],
  // It knows its node, and nothing about the cluster: neither its spec nor its API.
  "cluster/node-agent": ["base", "control", "cri", "linux", "process", "rpc", "supervisor"],
  "cluster/control": [
    "api",
    "base",
    "faults",
    "client",
    "cluster-spec",
    "process",
    "recording",
    "rpc",
  ],
  "cluster/dashboard-server": [
    "api",
    "base",
    "faults",
    "client",
    "cluster-spec",
    "control",
    "cri",
    "process",
    "recording",
    "rpc",
  ],
  "cluster/bootstrap": [
    "node-agent",
    "api",
    "base",
    "faults",
    "client",
    "cluster-spec",
    "control",
    "dashboard-server",
    "forwarding",
    "oci",
    "pki",
    "process",
    "recording",
    "rpc",
    "supervisor",
  ],
  "cluster/flotillad": [
    "linux",
    "node-agent",
    "api",
    "base",
    "faults",
    "client",
    "cloud-api",
    "cluster-spec",
    "control",
    "cri",
    "dashboard-server",
    "forwarding",
    "oci",
    "pki",
    "process",
    "recording",
    "rpc",
    "streaming",
    "supervisor",
  ],
  "cluster/client": [
    "api",
    "base",
    "client",
    "cluster-spec",
    "explain",
    "process",
    "recording",
    "rpc",
  ],
  "cluster/portable-commands": ["base", "cluster-client", "faults", "recording", "rpc"],
  "cluster/tools": ["api", "base", "client", "cri", "kubectl", "process", "rpc"],
  cli: [
    "chaos-runner",
    "check",
    "bootstrap",
    "exercise-runner",
    "api",
    "base",
    "client",
    "cloud-api",
    "cluster-client",
    "cluster-spec",
    "federation-api",
    "node-agent",
    "portable-commands",
    "process",
    "rpc",
  ],
  "learn/playground": [
    ...[
      "api",
      "base",
      "faults",
      "client",
      "explain",
      "kubectl",
      "exercises",
      "mvcc",
      "oci",
      "process",
      "recording",
      "rpc",
      "streaming",
    ],
    ...[
      "apiserver",
      "controller-manager",
      "dns",
      "etcd",
      "kube-proxy",
      "kubelet",
      "scheduler",
      "exercise-runner",
    ],
    "cluster-client",
    "cluster-spec",
    "cluster-tools",
    "portable-commands",
    "control",
    "dashboard-server",
    "shell",
  ],
  "learn/dashboard": ["base", "faults", "api", "exercises", "recording"],
};

/**
 * Workspaces that must not import node: modules, because they also run in browsers or contain only
 * pure logic.
 */
const NO_NODE = [
  "packages/base",
  "packages/raft",
  "packages/mvcc",
  "packages/api",
  "packages/cel",
  "packages/kube-cel",
  "packages/faults",
  "packages/recording",
  "packages/explain",
  "packages/kubectl",
  "learn/exercises",
];

test("workspaces have only allowed imports", () => {
  const violations: string[] = [];
  for (const source of sources()) {
    const allowed = ALLOWED_IMPORTS[source.workspace];
    assert.ok(allowed, `${source.workspace} is not in ALLOWED_IMPORTS: add it with its reason`);
    for (const specifier of imports(source.text)) {
      const workspace = /^@flotilla\/([^/]+)/.exec(specifier)?.[1];
      if (workspace === undefined) continue;
      const itself = WORKSPACES.some(
        ({ directory, manifest }) =>
          directory === source.workspace && manifest.name === `@flotilla/${workspace}`,
      );
      const testing = source.isTest && ["testing", "checkers"].includes(workspace);
      if (!itself && !testing && !allowed.includes(workspace)) {
        violations.push(`${source.path} imports ${specifier}`);
      }
    }
  }
  assert.deepEqual(violations, []);
});

test("imports between top-level directories point one way", () => {
  const directories = new Map(WORKSPACES.map((each) => [each.manifest.name, each.directory]));
  const getLevel = (path: string) => {
    const level = TOP_LEVEL_ORDER.indexOf(path.split("/")[0]!);
    assert.notEqual(level, -1, `add the directory of ${path} to TOP_LEVEL_ORDER`);
    return level;
  };

  const violations: string[] = [];
  for (const [path, text] of allSources()) {
    for (const specifier of imports(text)) {
      const target = specifier.startsWith(".")
        ? join(dirname(path), specifier)
        : directories.get(specifier.split("/", 2).join("/"));
      if (target && getLevel(target) > getLevel(path)) {
        violations.push(`${path} imports ${specifier}`);
      }
    }
  }
  assert.deepEqual(violations, [], "move the shared code to a lower directory");
});

test("ARCHITECTURE.md shows the order of the top-level directories", () => {
  assert.ok(readText("ARCHITECTURE.md").includes(TOP_LEVEL_ORDER.join(" ◄─ ")));
});

test("workspaces do not depend on each other in a cycle", () => {
  const remaining = new Map(
    WORKSPACES.map(({ directory, manifest }) => [
      manifest.name.replace("@flotilla/", ""),
      ALLOWED_IMPORTS[directory] ?? [],
    ]),
  );
  // A topological sort: what can't be removed is part of a cycle, or depends on one.
  for (let size = 0; size !== remaining.size;) {
    size = remaining.size;
    for (const [name, allowed] of remaining) {
      if (!allowed.some((other) => remaining.has(other))) remaining.delete(name);
    }
  }
  assert.deepEqual([...remaining.keys()], []);
});

test("no source imports from another workspace by a relative path", () => {
  const violations: string[] = [];
  for (const source of sources()) {
    const depth = source.path.split("/").length - source.workspace.split("/").length - 1;
    for (const specifier of imports(source.text)) {
      const ups = specifier.split("/").filter((part) => part === "..").length;
      if (specifier.startsWith(".") && ups > depth) {
        violations.push(`${source.path} imports ${specifier}`);
      }
    }
  }
  assert.deepEqual(violations, []);
});

test("pure workspaces do not import node:", () => {
  const violations = sources()
    .filter((s) => NO_NODE.includes(s.workspace) && !s.isTest)
    .flatMap((s) =>
      imports(s.text)
        .filter((i) => i.startsWith("node:"))
        .map((i) => `${s.path} imports ${i}`),
    );
  assert.deepEqual(violations, []);
});

test("code that is shipped does not import code that is only for tests", () => {
  const violations = sources()
    .filter((s) => !s.isTest)
    .flatMap((s) =>
      imports(s.text)
        .filter((i) => TEST_DIRECTORY.test(`${i}/`))
        .map((i) => `${s.path} imports ${i}`),
    );
  assert.deepEqual(violations, []);
});
