import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, test } from "node:test";
import type { Deployment, PodDisruptionBudget, Service } from "@flotilla/api";
import type { Sample } from "@flotilla/chaos-runner";
import { asStored } from "@flotilla/client/fake/index.ts";
import { applyPatch } from "../copies/relocate.ts";
import type { Obstacle, PodRecord } from "../model/records.ts";
import {
  BASELINE,
  BEFORE_MS,
  connect,
  createEvidence,
  createPod,
  createWorkload,
  every100Ms,
  fail,
} from "../testing/fixtures.ts";
import type { Evidence } from "./diagnosis.ts";
import { diagnose as diagnoseAll, FINDING_NAMES } from "./index.ts";

const diagnose = (evidence: Evidence, failures: Sample[]) => diagnoseAll({ ...evidence, failures });
const summarize = (evidence: Evidence, failures: Sample[]) =>
  diagnose(evidence, failures).map(({ name, failures }) => `${name} ${failures.length}`);

/** Returns the only cause, and the first workload as its patches change it. */
function diagnoseOne(evidence: Evidence, failures: Sample[], name: string) {
  assert.deepEqual(summarize(evidence, failures), [`${name} ${failures.length}`]);
  const [cause] = diagnose(evidence, failures);
  const patches = cause!.hypotheses?.[0]?.patches;
  const objects = (patches ?? []).reduce(applyPatch, [evidence.workloads[0]!.object]);
  const { spec } = objects[0] as Deployment;
  return {
    ...cause!,
    patches,
    objects,
    spec,
    pod: spec.template.spec!,
    container: spec.template.spec!.containers[0]!,
  };
}

const SLEEPS = { lifecycle: { preStop: { sleep: { seconds: 3 } } } };
const BLOCKED = [{ kind: "unavailable", reason: "blocked", blocked: {} } as const];

const failBetween = (fromMs: number, toMs: number, error?: string) =>
  every100Ms(fromMs, toMs).map((atMs) => fail(atMs, 5, error));
const refuse = (pod: PodRecord, fromMs: number, toMs: number) =>
  every100Ms(fromMs, toMs).map((atMs) => connect(pod, atMs + 20, { isAccepted: false }));
const closeAt = (pod: PodRecord, atMs: number, client?: PodRecord) =>
  connect(pod, BEFORE_MS, { client, end: { atMs, how: "closedByServer" } });
const exitAt = (atMs: number, exitCode: number, reason = "Error") => [
  { container: "web", exitCode, reason, finishedMs: atMs, atMs: atMs + 400 },
];

const logAt = ({ name }: PodRecord, atMs: number, text: string) =>
  ({ source: name, atMs, kind: "log", text }) as const;

/** A pod that is deleted after a second. */
const deleted = (
  termination: Partial<PodRecord["termination"]> = {},
  fields: Partial<PodRecord> = {},
) =>
  createPod("web-old", {
    ready: [[BEFORE_MS, 1000]],
    termination: { sinceMs: 1000, gracePeriodMs: 30_000, ...termination },
    ...fields,
  });

function rollOut(
  pod: PodRecord,
  fields: Partial<Evidence>,
  options: Parameters<typeof createWorkload>[1] = {},
) {
  const web = createWorkload("web", { pods: [pod, createPod("web-other")], ...options });
  return createEvidence("rollout", "web", [web], fields);
}

describe("shutdown", () => {
  test("connections that a terminating pod refuses need a preStop hook", () => {
    const pod = deleted();
    const evidence = rollOut(pod, { connections: refuse(pod, 1100, 2000) });
    const { text, container } = diagnoseOne(evidence, failBetween(1100, 2000), "no-prestop");

    assert.equal(text, "web-old closed its port 0.9 s before kube-proxy removed it");
    assert.deepEqual(container.lifecycle, { preStop: { sleep: { seconds: 5 } } });
  });

  test("a patch never replaces the user's own hook", () => {
    const pod = deleted();
    const patchHook = (preStop: object) => {
      const container = { lifecycle: { preStop } };
      const evidence = rollOut(pod, { connections: refuse(pod, 1100, 2000) }, { container });
      return diagnoseOne(evidence, failBetween(1100, 2000), "no-prestop");
    };

    assert.deepEqual(patchHook({ exec: { command: ["/quit", "a b"] } }).container.lifecycle, {
      preStop: { exec: { command: ["sh", "-c", 'sleep 5; exec "$@"', "sh", "/quit", "a b"] } },
    });
    assert.equal(patchHook({ httpGet: { port: 80 } }).patches, undefined);
  });

  test("a hook that has failed is named as the reason", () => {
    const pod = deleted({ hasHookFailed: true });
    const evidence = rollOut(pod, { connections: refuse(pod, 1100, 2000) });
    assert.match(diagnoseOne(evidence, failBetween(1100, 2000), "no-prestop").text, /hook failed$/);
  });

  test("errors after SIGTERM aren't requests that were cut off, and a second hook isn't tried", () => {
    const pod = deleted({ goneMs: 7000 });
    const connections = [closeAt(pod, 4200)];
    const errors = failBetween(4100, 6000, "HTTP 503");

    const withHook = rollOut(pod, { connections }, { container: SLEEPS });
    assert.equal(diagnoseOne(withHook, errors, "errors-after-sigterm").patches, undefined);
    const { hypotheses } = diagnoseOne(
      rollOut(pod, { connections }),
      errors,
      "errors-after-sigterm",
    );
    assert.equal(hypotheses?.[0]?.proves, "no-prestop");
    diagnoseOne(withHook, failBetween(1500, 3000, "HTTP 503"), "unknown");
  });

  test("an unanswered connection explains the requests that waited for it, and no others", () => {
    const pod = deleted();
    const evidence = rollOut(pod, { connections: refuse(pod, 1100, 1100) });
    assert.deepEqual(summarize(evidence, [fail(1100, 2000), fail(2900, 200)]), ["no-prestop 2"]);
    assert.deepEqual(summarize(evidence, [fail(7000)]), ["unknown 1"]);
    assert.deepEqual(summarize(evidence, []), [], "a client has retried it");
  });

  test("requests in progress are cut off, but one on an idle connection is unavoidable", () => {
    const pod = deleted();
    const evidence = rollOut(pod, { connections: [closeAt(pod, 4000)] });
    diagnoseOne(evidence, [fail(3600, 400), fail(3800, 200), fail(3990, 10)], "requests-cut-off");
    assert.ok(diagnoseOne(evidence, [fail(3998, 4)], "idle-connection-closed").isUnavoidable);

    const findProof = (container: object) => {
      const withContainer = rollOut(pod, { connections: [closeAt(pod, 4000)] }, { container });
      return diagnoseOne(withContainer, [fail(3000, 1000)], "requests-cut-off").hypotheses?.[0]
        ?.proves;
    };
    assert.deepEqual([findProof({}), findProof(SLEEPS)], ["no-prestop", undefined]);
    assert.deepEqual(summarize(evidence, [fail(3998, 4, "HTTP 503")]), ["unknown 1"]);
    assert.deepEqual(summarize(evidence, [fail(3990), fail(3994), fail(3998)]), [
      "keep-alive-pins-pod 3",
    ]);
  });

  test("a killed pod has ignored SIGTERM if it still listened, and otherwise needs more time", () => {
    const killed = (portClosedMs: number, container = {}, exits = exitAt(6000, 137)) => {
      const pod = deleted({ gracePeriodMs: 5000, portClosedMs }, { exits });
      const podSpec = { terminationGracePeriodSeconds: 5 };
      return rollOut(pod, { connections: [closeAt(pod, 6000)] }, { podSpec, container });
    };

    assert.equal(diagnoseOne(killed(6100), [], "sigterm-ignored").patches, undefined);
    const { pod } = diagnoseOne(killed(1200), [fail(3000, 3000)], "grace-period-too-short");
    assert.equal(pod.terminationGracePeriodSeconds, 30);

    diagnoseOne(killed(1200), [fail(5900, 100)], "keep-alive-pins-pod");

    // With a hook of unknown length, or a log of its shutdown, it may only have been slow.
    const script = { lifecycle: { preStop: { exec: { command: ["/drain.sh"] } } } };
    const source = killed(6100).workloads[0]?.pods[0]?.name ?? "";
    const line = { kind: "log", atMs: 2000, source, text: "SIGTERM: draining" } as const;
    for (const evidence of [killed(6100, script), { ...killed(6100), logs: [line] }]) {
      const [cause] = diagnose(evidence, []);
      assert.ok(cause && !cause.isObserved);
      assert.equal(cause.hypotheses?.[0]?.proves, "grace-period-too-short");
    }

    const slowHook = { lifecycle: { preStop: { exec: { command: ["sh", "-c", "sleep 10"] } } } };
    assert.match(diagnoseOne(killed(6100, slowHook), [], "grace-period-too-short").text, /preStop/);

    for (const exits of [exitAt(6000, 0), exitAt(1500, 137), exitAt(6000, 137, "OOMKilled")]) {
      assert.deepEqual(summarize(killed(6100, {}, exits), []), []);
    }
  });

  test("a container that exits before the others gets the hook, and not the one that has one", () => {
    const exits = [{ ...exitAt(1000, 0)[0]!, container: "fpm" }, ...exitAt(4000, 0)];
    const containers = [
      { name: "web", lifecycle: { preStop: { sleep: { seconds: 3 } } } },
      { name: "fpm" },
    ];
    const evidence = rollOut(deleted({}, { exits }), {}, { podSpec: { containers } });
    const { pod } = diagnoseOne(evidence, [fail(1500, 5, "HTTP 502")], "container-exits-early");

    assert.deepEqual(
      pod.containers.map(({ lifecycle }) => lifecycle?.preStop?.sleep?.seconds),
      [3, 5],
    );
    assert.deepEqual(summarize(evidence, [fail(9000, 5, "HTTP 502")]), ["unknown 1"]);
  });

  test("a 502 for requests in progress at SIGTERM means that the server behind a proxy dropped them", () => {
    const evidence = rollOut(deleted({ goneMs: 5000 }), {}, { container: SLEEPS });
    const errors = [fail(3200, 900, "HTTP 502"), fail(3600, 500, "HTTP 502")];
    diagnoseOne(evidence, errors, "requests-cut-off");
  });

  test("a caller that fails once for each closed connection to a database must test them", () => {
    const pod = deleted();
    const client = createPod("web-1");
    const api = createWorkload("api", { pods: [pod], service: { ports: [{ port: 5432 }] } });
    const connections = [1, 2, 3].map(() => closeAt(pod, 4000, client));
    const workloads = [api, createWorkload("web", { pods: [client] })];
    const evidence = createEvidence("rollout", "api", workloads, { connections });

    const errors = failBetween(4000, 4200, "HTTP 500");
    assert.equal(diagnoseOne(evidence, errors, "stale-connections").workload, "web");
    assert.doesNotMatch(summarize(evidence, failBetween(4000, 9000, "HTTP 500")).join(), /stale/);
  });

  test("failures until a StatefulSet's pod is back mean that its caller doesn't fail over", () => {
    const pods = [
      deleted({ goneMs: 4000 }, { name: "api-1" }),
      createPod("api-1", { createdMs: 4000, ready: [[8000, Infinity]] }),
      createPod("api-0"),
    ];
    const client = createPod("web-1");
    const workloads = [
      createWorkload("api", { kind: "StatefulSet", pods }),
      createWorkload("backup"),
      createWorkload("web", { pods: [client] }),
    ];
    const evidence = createEvidence("rollout", "api", workloads, {
      calls: ["backup", "web"].map((from) => ({ from, to: "api" })),
      connections: pods.slice(0, 1).map((pod) => connect(pod, -5000, { client })),
    });

    const errors = failBetween(2000, 8000, "HTTP 502");
    assert.equal(diagnoseOne(evidence, errors, "no-failover").workload, "web");
    for (const part of [failBetween(2000, 4000, "HTTP 502"), failBetween(5000, 8000, "HTTP 502")]) {
      assert.doesNotMatch(summarize(evidence, part).join(), /no-failover/);
    }
  });

  test("a caller that keeps connecting to a pod that is gone has stale addresses", () => {
    const pod = deleted({ goneMs: 4500 });
    const client = createPod("front-1");
    const api = createWorkload("api", {
      pods: [pod, createPod("api-2")],
      service: { clusterIP: "None" },
    });
    const callUntil = (toMs: number) => {
      const connections = refuse(pod, 4000, toMs).map((each) => ({
        ...each,
        client,
        isToService: false,
      }));
      const workloads = [api, createWorkload("front", { pods: [client] })];
      return diagnose(
        createEvidence("rollout", "api", workloads, { connections }),
        failBetween(4000, toMs),
      );
    };

    const [cause, ...others] = callUntil(20_000);
    assert.deepEqual([cause?.name, cause?.workload, others], ["stale-addresses", "front", []]);
    const service = { ...api.services[0]!, apiVersion: "v1", kind: "Service" };
    const [patched] = applyPatch([service], cause!.hypotheses![0]!.patches[0]!) as Service[];
    assert.equal(patched?.spec?.clusterIP, undefined);
    assert.deepEqual(
      callUntil(4400).map(({ name }) => name),
      ["no-prestop"],
    );
  });
});

test("a blocked rollout is explained by what its new pod waits for", () => {
  const blocked = BLOCKED;
  const wait = (reason: Obstacle["reason"]) =>
    rollOut(
      createPod("web-new", { ready: [], obstacle: { reason, message: "why. preemption: no" } }),
      { blocked },
    );

  const { text, spec } = diagnoseOne(wait("Unschedulable"), [], "unschedulable");
  assert.deepEqual(
    [text, spec.strategy?.rollingUpdate?.maxSurge],
    ["no node accepts web-new: why", 0],
  );
  assert.equal(
    diagnoseOne(wait("MultiAttach"), [], "volume-attached-elsewhere").spec.strategy?.type,
    "Recreate",
  );
  diagnoseOne(
    rollOut(createPod("web-1"), { blocked }, { creationError: "exceeded quota: pods" }),
    [],
    "quota-exceeded",
  );
  diagnoseOne(rollOut(createPod("web-1"), { blocked }), [], "operation-blocked");
});

test("failures like those of the control run are no finding, unless they are more frequent", () => {
  const errors = (count: number, error = "HTTP 500") =>
    Array.from({ length: count }, (_, i) => fail(1000 * i, 5, error));
  const evidence = rollOut(createPod("web-1"), { baseline: { ...BASELINE, failures: errors(4) } });

  assert.deepEqual(summarize(evidence, [...errors(40), ...errors(2, "HTTP 502")]), [
    "background 40",
    "unknown 2",
  ]);
  assert.deepEqual(summarize(evidence, errors(200)), ["unknown 200"]);
  const burst = every100Ms(0, 1900).map((atMs) => fail(atMs, 5, "HTTP 500"));
  assert.deepEqual(summarize(evidence, burst), ["unknown 20"]);
});

describe("startup", () => {
  const pod = createPod("web-new", { ready: [[500, Infinity]] });

  test("a pod that is ready before it listens needs a readiness probe", () => {
    const evidence = rollOut(pod, { connections: [...refuse(pod, 600, 3500), connect(pod, 3600)] });
    const { text, container } = diagnoseOne(evidence, failBetween(600, 3500), "no-readiness-probe");

    assert.match(text, /^web-new counted as ready for 3 s without listening on port 8080/);
    assert.deepEqual(container.readinessProbe?.tcpSocket, { port: 8080 });
  });

  test("a pod that has listened before has another problem", () => {
    const evidence = rollOut(pod, { connections: [connect(pod, 600), ...refuse(pod, 2000, 2500)] });
    const { hypotheses = [] } = diagnoseOne(evidence, failBetween(2000, 2500), "unknown");
    assert.deepEqual(
      hypotheses.map(({ proves }) => proves),
      ["no-prestop", "no-readiness-probe"],
    );
  });

  test("errors from a new pod's first connection on need a probe of what is requested", () => {
    const web = createWorkload("web", {
      pods: [pod, deleted({ sinceMs: 500 })],
      container: SLEEPS,
    });
    const evidence = createEvidence("rollout", "web", [web], { connections: [connect(pod, 900)] });
    const { container } = diagnoseOne(
      evidence,
      failBetween(900, 5000, "HTTP 502"),
      "ready-too-early",
    );

    assert.deepEqual(container.startupProbe?.httpGet, { path: "/cart", port: 8080 });
    diagnoseOne(evidence, failBetween(3600, 5000, "HTTP 502"), "errors-after-sigterm");
  });

  test("a Service that publishes unready pods is blamed instead of their probe", () => {
    const starting = createPod("web-new", { ready: [[5000, Infinity]] });
    const connections = refuse(starting, 600, 3500);
    const service = { publishNotReadyAddresses: true };
    const failures = failBetween(600, 3500);
    diagnoseOne(
      rollOut(starting, { connections }, { service }),
      failures,
      "unready-pods-published",
    );
    diagnoseOne(rollOut(starting, { connections }), failures, "unknown");
  });
});

describe("pods that don't come up again", () => {
  const exits = [...exitAt(0, 137), { ...exitAt(2000, 1)[0]!, logLine: "web.pid exists" }];
  const crash = (fields: Partial<PodRecord>, container = {}) => {
    const pods = [createPod("web-1", { ready: [[BEFORE_MS, 400]], ...fields }), createPod("web-2")];
    const web = createWorkload("web", { pods, container });
    return createEvidence("crash", "web", [web], { hasRecovered: false, faultEndMs: 0 });
  };

  test("a container that keeps exiting is reported with its log, and once", () => {
    const { text } = diagnoseOne(crash({ exits }), [], "crash-loop");
    assert.match(text, /^web-1 exited with 1 \("web.pid exists"\) each time it restarted/);

    const pod = createPod("web-new", { createdMs: 100, ready: [], exits });
    const { spec } = diagnoseOne(rollOut(pod, { blocked: BLOCKED }), [], "crash-loop");
    assert.equal(spec.strategy?.type, "Recreate");
  });

  test("a liveness probe that kills a starting container needs a startup probe", () => {
    const livenessKills = [{ container: "web", atMs: 1900 }];
    const evidence = crash(
      { exits, livenessKills },
      { livenessProbe: { tcpSocket: { port: 80 } } },
    );
    const { container } = diagnoseOne(evidence, [], "liveness-kills-startup");
    assert.deepEqual(container.startupProbe?.tcpSocket, { port: 80 });
  });

  test("a StatefulSet's first pod that stays unready may wait for the others", () => {
    const pods = [createPod("web-0", { createdMs: 100, ready: [] })];
    const web = createWorkload("web", { kind: "StatefulSet", pods });
    const evidence = createEvidence("cold-start", undefined, [web], { hasRecovered: false });
    const [cause, ...others] = diagnose(evidence, []);
    assert.deepEqual(
      [cause?.name, cause?.hypotheses?.[0]?.change, others],
      ["startup-deadlock", "podManagementPolicy: Parallel", []],
    );
  });
});

describe("outages", () => {
  const crashed = createPod("web-1", {
    ready: [
      [BEFORE_MS, 400],
      [4000, Infinity],
    ],
    exits: exitAt(0, 137),
  });
  const crash = (options: Parameters<typeof createWorkload>[1]) =>
    createEvidence("crash", "web", [createWorkload("web", options)]);

  test("a crash of the only replica is a finding, and of one among two it isn't", () => {
    const { spec } = diagnoseOne(
      crash({ replicas: 1, pods: [crashed] }),
      failBetween(0, 4500),
      "single-replica",
    );
    assert.equal(spec.replicas, 2);

    const two = crash({ pods: [crashed, createPod("web-2")] });
    assert.ok(diagnoseOne(two, failBetween(0, 1200), "undetected-crash").isUnavoidable);
    assert.deepEqual(summarize(two, [fail(100), fail(9000)]), ["undetected-crash 1", "unknown 1"]);
  });

  test("a container that restarts at once is only blamed for what it refuses afterward", () => {
    const restarted = createPod("web-1", {
      ready: [
        [BEFORE_MS, 400],
        [700, Infinity],
      ],
      exits: exitAt(0, 137),
    });
    const refuseUntil = (toMs: number) => ({
      ...crash({ pods: [restarted, createPod("web-2")] }),
      connections: [...refuse(restarted, 0, toMs), connect(restarted, toMs + 100)],
    });

    diagnoseOne(refuseUntil(600), failBetween(0, 600), "undetected-crash");
    assert.deepEqual(summarize(refuseUntil(4000), failBetween(0, 4000)), [
      "no-readiness-probe 33",
      "undetected-crash 8",
    ]);
  });

  test("what may be a database gets no second replica", () => {
    const claim = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] };
    for (const options of [{ service: { ports: [{ port: 6379 }] } }, { podSpec: claim }]) {
      const evidence = crash({ replicas: 1, pods: [crashed], ...options });
      assert.equal(
        diagnoseOne(evidence, failBetween(0, 4500), "single-replica").patches,
        undefined,
      );
    }
  });

  const loseNode = (otherNode: string) => {
    const lost = {
      ready: [
        [BEFORE_MS, 50_000],
        [65_000, Infinity],
      ] as [number, number][],
    };
    const pods = [
      createPod("web-1", { ...lost, node: "worker1" }),
      createPod("web-2", { ...(otherNode === "worker1" && lost), node: otherNode }),
    ];
    const podSpec = { nodeSelector: { "kubernetes.io/hostname": "worker1", disk: "ssd" } };
    const fields = { nodes: ["worker1"], faultEndMs: 62_000, endMs: 70_000 };
    return createEvidence(
      "power-failure",
      undefined,
      [createWorkload("web", { pods, podSpec })],
      fields,
    );
  };

  test("requests to a dead node are unavoidable until it is detected, unless all replicas are there", () => {
    assert.ok(
      diagnoseOne(loseNode("worker2"), failBetween(0, 51_000), "undetected-node-failure")
        .isUnavoidable,
    );
    assert.deepEqual(summarize(loseNode("worker2"), [fail(58_000)]), ["unknown 1"]);
    const addonPods = [createPod("coredns", { node: "worker1", ready: [[BEFORE_MS, 57_000]] })];
    diagnoseOne({ ...loseNode("worker2"), addonPods }, [fail(58_000)], "undetected-node-failure");

    const { pod } = diagnoseOne(
      loseNode("worker1"),
      failBetween(0, 65_000),
      "replicas-on-one-node",
    );
    assert.deepEqual(pod.nodeSelector, { disk: "ssd" });
    assert.equal(pod.topologySpreadConstraints?.[0]?.whenUnsatisfiable, "DoNotSchedule");
  });

  const replaced = [deleted(), createPod("web-new", { ready: [[8000, Infinity]] })];

  test("a drain that takes the last pod needs a budget, and a rollout another strategy", () => {
    const drain = createEvidence("drain", undefined, [createWorkload("web", { pods: replaced })]);
    const { objects } = diagnoseOne(drain, failBetween(4000, 8500), "no-budget");
    assert.equal((objects[1] as PodDisruptionBudget).spec?.maxUnavailable, 1);

    const web = createWorkload("web", { pods: replaced, strategy: { type: "Recreate" } });
    const rollout = createEvidence("rollout", "web", [web]);
    assert.equal(
      diagnoseOne(rollout, failBetween(4000, 8500), "rollout-strategy").spec.strategy?.type,
      "RollingUpdate",
    );
  });

  test("a workload isn't blamed for failures that ended while it was still down", () => {
    const drain = createEvidence("drain", undefined, [createWorkload("web", { pods: replaced })]);
    diagnoseOne(drain, failBetween(1000, 2000), "unknown");
  });

  test("a budget that blocks a drain is a finding without any failed request", () => {
    const metadata = { name: "all", namespace: "copy" };
    const web = createWorkload("web", {
      budget: asStored<PodDisruptionBudget>({ metadata }),
      pods: [createPod("web-1")],
    });
    const blocked = [
      { kind: "unavailable", reason: "blocked", blocked: { budget: metadata } } as const,
    ];
    const [cause, ...others] = diagnose(createEvidence("drain", undefined, [web], { blocked }), []);

    assert.deepEqual([cause?.name, others], ["budget-blocks-drain", []]);
    assert.deepEqual(cause?.hypotheses?.[0]?.patches[0]?.object.metadata, {
      name: "all",
      namespace: "shop",
    });
  });
});

describe("dependencies", () => {
  const old = createPod("api-1", {
    ready: [
      [BEFORE_MS, 100],
      [12_000, Infinity],
    ],
  });
  const livenessProbe = { httpGet: { path: "/", port: "http" }, periodSeconds: 1 };
  const loseApi = (
    pod: PodRecord,
    fields: Partial<Evidence> = {},
    type: "dependency-down" | "dependency-slow" = "dependency-down",
  ) => {
    const web = createWorkload("web", { pods: [pod], container: { livenessProbe } });
    return createEvidence(type, "api", [web, createWorkload("api", { pods: [old] })], fields);
  };

  test("errors while a dependency is down are expected", () => {
    assert.ok(
      diagnoseOne(loseApi(createPod("web-1")), failBetween(0, 13_000), "dependency-unavailable")
        .isUnavoidable,
    );
  });

  test("a restart of the caller is blamed on its liveness probe, or else on its code", () => {
    const exits = exitAt(3000, 1);
    const killed = createPod("web-1", { exits, livenessKills: [{ container: "web", atMs: 2900 }] });
    const { container } = diagnoseOne(loseApi(killed), [], "liveness-checks-dependency");
    assert.deepEqual(container.livenessProbe, { tcpSocket: { port: "http" }, periodSeconds: 1 });

    diagnoseOne(loseApi({ ...killed, hasLivenessTimedOut: true }), [], "liveness-probe-blocked");
    diagnoseOne(loseApi(killed, {}, "dependency-slow"), [], "liveness-probe-blocked");
    diagnoseOne(loseApi(createPod("web-1", { exits })), [], "exits-without-dependency");
  });

  test("the exit of a worker only fails the check if it doesn't come back", () => {
    const judge = (fields: Partial<Evidence>) =>
      diagnose(loseApi(createPod("web-1", { exits: exitAt(3000, 1) }), fields), []).find(
        ({ name }) => name === "exits-without-dependency",
      );
    assert.match(judge({ reached: [] })?.harmless ?? "", /^No request depended on web/);
    for (const fields of [{ reached: [], hasRecovered: false }, { reached: ["web"] }]) {
      const cause = judge(fields);
      assert.ok(cause && !cause.harmless);
    }
  });

  test("a readiness probe is only blamed if requests succeeded without the dependency", () => {
    const evidence = loseApi(
      createPod("web-1", {
        ready: [
          [BEFORE_MS, 3000],
          [13_000, Infinity],
        ],
      }),
    );
    diagnoseOne(evidence, failBetween(3500, 13_000), "readiness-checks-dependency");
    const slowLoad = { ...evidence, baseline: { ...BASELINE, perSecond: 10 } };
    diagnoseOne(slowLoad, failBetween(0, 13_000), "dependency-unavailable");
  });

  test("a caller that pauses long after its dependency is back is slow to reconnect", () => {
    const client = createPod("web-1");
    const reconnectAt = (atMs: number) =>
      summarize(
        loseApi(client, {
          connections: [closeAt(old, 50, client), connect(old, atMs, { client })],
        }),
        failBetween(100, atMs - 100, "HTTP 503"),
      ).map((summary) => summary.split(" ")[0]);
    assert.deepEqual(reconnectAt(30_000), ["slow-reconnection", "dependency-unavailable"]);
    assert.deepEqual(reconnectAt(16_000), ["dependency-unavailable"]);
  });

  test("a caller that has started before its dependency must still connect to it", () => {
    const pod = createPod("web-1", { createdMs: 100, ready: [[1000, Infinity]] });
    const evidence = loseApi(pod, { hasRecovered: false });
    const { text } = diagnoseOne(evidence, failBetween(1000, 39_000), "no-reconnection");
    assert.match(text, /^web-1 started before api, and never connected to it/);
  });

  test("a caller that holds all the connections of an outage is blamed, and not the proxy behind it", () => {
    const [client, proxy] = [createPod("web-1"), createPod("proxy-1")];
    const workloads = [
      createWorkload("web", { pods: [client] }),
      createWorkload("proxy", { pods: [proxy] }),
      createWorkload("api", { pods: [old] }),
    ];
    const calls = [
      { from: "web", to: "proxy" },
      { from: "proxy", to: "api" },
    ];
    const blame = (held: number[]) => {
      const connections = [
        closeAt(old, 50, proxy),
        ...held.map((atMs) => connect(proxy, atMs, { client })),
      ];
      const fields = { calls, connections, hasRecovered: false };
      const evidence = createEvidence("dependency-down", "api", workloads, fields);
      return diagnose(evidence, failBetween(100, 39_000))
        .filter(({ isUnavoidable }) => !isUnavoidable)
        .map(({ name, workload }) => `${name} ${workload}`);
    };
    assert.deepEqual(blame([BEFORE_MS, ...every100Ms(100, 1000)]), ["connection-leak web"]);
    assert.deepEqual(blame([BEFORE_MS]), ["no-reconnection proxy"]);
  });

  test("in a rollout of its dependency, a caller's exit only counts after it has lost a connection", () => {
    const pod = deleted();
    const client = createPod("web-1", { exits: exitAt(4000, 1) });
    const workloads = [
      createWorkload("web", { pods: [client] }),
      createWorkload("api", { pods: [pod] }),
    ];
    const closeAfter = (atMs: number) =>
      summarize(
        createEvidence("rollout", "api", workloads, { connections: [closeAt(pod, atMs, client)] }),
        [],
      );
    assert.deepEqual([closeAfter(4000), closeAfter(9000)], [["exits-without-dependency 0"], []]);
  });

  test("a sound pool that grows during a power failure isn't slow to reconnect", () => {
    const [client, server] = [createPod("web-2"), createPod("api-1")];
    const lost = createPod("web-1", { node: "worker1", ready: [[BEFORE_MS, 50_000]] });
    const workloads = [
      createWorkload("web", { pods: [lost, client] }),
      createWorkload("api", { pods: [server] }),
    ];
    const connections = [BEFORE_MS, 12_000].map((atMs) => connect(server, atMs, { client }));
    const fields = { connections, nodes: ["worker1"], faultEndMs: 62_000, endMs: 70_000 };
    const evidence = createEvidence("power-failure", undefined, workloads, fields);
    diagnoseOne(evidence, failBetween(0, 50_000, "HTTP 504"), "undetected-node-failure");
  });

  test("replicas that are all in a lost zone should be spread over zones", () => {
    const nodes = ["worker1", "worker4"];
    const pods = nodes.map((node) =>
      createPod(`web-${node}`, { node, ready: [[BEFORE_MS, 50_000]] }),
    );
    const evidence = createEvidence("zone-failure", undefined, [createWorkload("web", { pods })], {
      nodes,
    });
    const { pod } = diagnoseOne(evidence, failBetween(0, 40_000), "replicas-in-one-zone");
    assert.equal(pod.topologySpreadConstraints?.[0]?.topologyKey, "topology.kubernetes.io/zone");
  });

  test("a pod that fails next to a noisy neighbor gets a CPU request within its limit", () => {
    const container = { resources: { limits: { cpu: "100m" }, requests: { cpu: "1m" } } };
    const workloads = [
      createWorkload("web", { container, pods: [createPod("web-1", { node: "worker1" })] }),
    ];
    const evidence = createEvidence("cpu-starvation", undefined, workloads, { nodes: ["worker1"] });
    assert.deepEqual(summarize(evidence, []), []);
    const cause = diagnoseOne(evidence, failBetween(1000, 5000), "starved-of-cpu");
    assert.equal(cause.container.resources?.requests?.["cpu"], "100m");
  });

  test("failures at the memory limit are only unavoidable while it is reached", () => {
    const evidence = createEvidence("memory-limit", "web", [
      createWorkload("web", { pods: [createPod("web-1")] }),
    ]);
    assert.deepEqual(summarize(evidence, [fail(1000), fail(20_000)]), [
      "out-of-memory 1",
      "unknown 1",
    ]);
  });

  test("a memory limit doesn't excuse the failures of other pods that exit", () => {
    const pods = ["web-1", "web-2"].map((name) => createPod(name, { exits: exitAt(500, 137) }));
    const evidence = createEvidence("memory-limit", "web", [createWorkload("web", { pods })]);
    assert.ok(!summarize(evidence, [fail(1000)]).includes("out-of-memory 1"));
  });

  test("requests that hang with a slow dependency need a timeout", () => {
    const evidence = loseApi(createPod("web-1"), {}, "dependency-slow");
    const timeouts = every100Ms(0, 4000).map((atMs) =>
      fail(atMs, 5000, "no response within 5000 ms"),
    );
    assert.equal(diagnoseOne(evidence, timeouts, "no-client-timeout").workload, "web");
    diagnoseOne(evidence, failBetween(0, 4000), "dependency-unavailable");
  });

  test("a caller doesn't reconnect if requests keep failing and it makes no attempt", () => {
    const client = createPod("web-1");
    const lost = closeAt(old, 50, client);
    const failures = failBetween(100, 39_000);
    diagnoseOne(
      loseApi(client, { connections: [lost], hasRecovered: false }),
      failures,
      "no-reconnection",
    );

    const connections = [lost, connect(old, 13_000, { client })];
    const logs = [logAt(client, 5000, "error: refused"), logAt(client, 30_000, "error: NOSCRIPT")];
    const causes = diagnose(loseApi(client, { connections, logs, hasRecovered: false }), failures);
    assert.deepEqual(
      causes.map(({ name }) => name),
      ["no-recovery", "dependency-unavailable"],
    );
    assert.match(causes[0]?.text ?? "", /^web kept failing \("error: NOSCRIPT"\), although it had/);
  });

  test("a caller that remembers a failed lookup for long is slow to reconnect", () => {
    const [client, server] = [createPod("web-1"), createPod("api-1")];
    const workloads = [
      createWorkload("web", { pods: [client] }),
      createWorkload("api", { pods: [server] }),
    ];
    const connections = [-100, 30_000].map((atMs) => connect(server, atMs, { client }));
    const evidence = createEvidence("dns-outage", undefined, workloads, { connections });
    assert.equal(diagnose(evidence, failBetween(100, 29_900))[0]?.name, "slow-reconnection");
  });
});

test("a new pod that stays unready may wait for the old one", () => {
  const pod = createPod("web-new", { createdMs: 100, ready: [] });
  const logs = [logAt(pod, 900, "waiting for the lock")];
  const { text, spec } = diagnoseOne(
    rollOut(pod, { blocked: BLOCKED, logs }),
    [],
    "startup-deadlock",
  );
  assert.match(text, /^web-new ran but didn't become ready \("waiting for the lock"\)/);
  assert.equal(spec.strategy?.type, "Recreate");
});

test("of the pods that hang after a cold start, only the one that others wait for is blamed", () => {
  const workloads = ["web", "api"].map((name) =>
    createWorkload(name, { pods: [createPod(`${name}-1`, { createdMs: 100, ready: [] })] }),
  );
  const evidence = createEvidence("cold-start", undefined, workloads, { hasRecovered: false });
  assert.equal(diagnoseOne(evidence, [], "startup-hangs").workload, "api");
});

test("failures between a pod's creation and its readiness are blamed on its start", () => {
  const pod = createPod("web-new", { createdMs: 1000, ready: [[4000, Infinity]] });
  const evidence = rollOut(pod, { connections: [connect(pod, 4100)] });
  diagnoseOne(evidence, failBetween(2000, 6000, "HTTP 500"), "startup-disrupts-others");
  diagnoseOne(evidence, failBetween(4100, 6000, "HTTP 500"), "ready-too-early");
  diagnoseOne(evidence, failBetween(0, 500, "HTTP 500"), "unknown");
});

test("failures from a pod's readiness aren't blamed on the next pod, which starts at that moment", () => {
  const pod = createPod("web-new", { createdMs: 1000, ready: [[4000, Infinity]] });
  const next = createPod("web-next", { createdMs: 4000, ready: [[7000, Infinity]] });
  const workloads = [createWorkload("web", { pods: [pod, next] })];
  const evidence = createEvidence("rollout", "web", workloads, {
    connections: [connect(pod, 4500)],
  });
  diagnoseOne(evidence, failBetween(4500, 6000, "HTTP 500"), "ready-too-early");
});

test("a pod that never becomes ready again is a finding, even if no request fails", () => {
  const evidence = rollOut(createPod("web-1", { ready: [[BEFORE_MS, 0]] }), {
    hasRecovered: false,
  });
  assert.match(diagnoseOne(evidence, [], "unknown").text, /web-1 wasn't ready 30 s after it ended/);
});

test("the user guide explains every cause", () => {
  const page = readFileSync(join(import.meta.dirname, "../../../../docs/guides/check.md"), "utf8");
  const firstColumn = page.match(/^\| `[^|]+/gm)?.join() ?? "";
  for (const name of FINDING_NAMES) assert.ok(firstColumn.includes(`\`${name}\``), name);
});
