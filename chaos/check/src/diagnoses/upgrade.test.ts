import assert from "node:assert/strict";
import { test } from "node:test";
import type { Sample } from "@flotilla/chaos-runner";
import {
  BEFORE_MS,
  createEvidence,
  createPod,
  createWorkload,
  every100Ms,
  fail,
} from "../testing/fixtures.ts";
import type { Evidence, ObservedRelease } from "./diagnosis.ts";
import { diagnose } from "./index.ts";

const BLOCKED = [{ kind: "unavailable", reason: "blocked", blocked: {} } as const];
const HOOK = { name: "migrate", createdMs: 100, isHook: true };

const failBetween = (fromMs: number, toMs: number, error = "HTTP 500") =>
  every100Ms(fromMs, toMs).map((atMs) => fail(atMs, 5, error));

/** Creates a workload whose new pod replaces the old one at a time. */
const replaceAt = (name: string, atMs: number) =>
  createWorkload(name, {
    container: { lifecycle: { preStop: { sleep: { seconds: 3 } } } },
    pods: [
      createPod(`${name}-old`, {
        ready: [[BEFORE_MS, atMs]],
        termination: { sinceMs: atMs, gracePeriodMs: 30_000, goneMs: atMs + 3500 },
      }),
      createPod(`${name}-new`, { createdMs: 3000, ready: [[atMs, Infinity]] }),
    ],
  });

/** Diagnoses an upgrade that applies its objects after 3 s, and replaces web's pod after 5 s. */
function summarize(
  release: Partial<ObservedRelease>,
  failures: Sample[],
  fields: Partial<Evidence> = {},
) {
  const empty = {
    jobs: [],
    appliedMs: 3000,
    rejections: [],
    recreated: [],
    pruned: [],
    changedServices: [],
  };
  const evidence = createEvidence("upgrade", undefined, [replaceAt("web", 5000)], {
    release: { ...empty, ...release },
    failures,
    ...fields,
  });
  return diagnose(evidence).map(
    ({ name, workload, isObserved }) => `${name} ${workload}${isObserved ? " observed" : ""}`,
  );
}

test("a hook is only observed to be the cause if requests fail before anything else changes", () => {
  const jobs = [HOOK];
  assert.deepEqual(summarize({ jobs }, failBetween(1000, 8000)), [
    "migration-breaks-old-pods migrate observed",
  ]);
  assert.deepEqual(summarize({ jobs }, failBetween(4000, 8000)), [
    "migration-breaks-old-pods migrate",
  ]);
  assert.deepEqual(summarize({ jobs }, failBetween(8100, 8400)), ["errors-after-sigterm web"]);
  assert.deepEqual(summarize({ jobs }, []), []);
});

test("a rejected change is named by its field, and isn't also a blocked operation", () => {
  const reject = (message: string) =>
    summarize({ rejections: [{ kind: "Deployment", name: "web", message }] }, [], {
      blocked: BLOCKED,
    });
  assert.deepEqual(reject("spec.selector: Invalid value: {}: field is immutable"), [
    "changed-selector web observed",
  ]);
  assert.deepEqual(reject("spec.template: Invalid value: {}: field is immutable"), [
    "immutable-field web observed",
  ]);
  assert.deepEqual(reject("spec.rollingUpdate: Forbidden"), ["change-rejected web observed"]);
});

test("a changed Service is only blamed for failures that begin with its change", () => {
  const changedServices = [{ service: "web", workload: "web", field: "selector" } as const];
  assert.deepEqual(summarize({ changedServices }, failBetween(3500, 5500, "refused")), [
    "changed-service web",
  ]);
  assert.deepEqual(summarize({ changedServices }, failBetween(20_000, 20_500)), [
    "unknown undefined",
  ]);
});

test("failures between the replacements of a caller and its dependency are a skew", () => {
  const workloads = [replaceAt("web", 5000), replaceAt("api", 12_000)];
  assert.deepEqual(summarize({}, failBetween(5100, 12_500), { workloads }), ["version-skew web"]);
});

test("a version whose requests keep failing has failed to replace the other", () => {
  const scenario = { name: "rollback", type: "rollback", title: "the rollback" } as const;
  assert.deepEqual(summarize({}, failBetween(5100, 39_000), { scenario, hasRecovered: false }), [
    "rollback-fails undefined observed",
  ]);
});

test("a hook that the running pods need is the cause, instead of the Job that follows it", () => {
  const recreate = (kind: string, name: string, text = "GET /") => {
    const web = replaceAt("web", 5000);
    Object.assign(web.object.spec.template.spec ?? {}, { serviceAccountName: "web" });
    const release = { jobs: [HOOK], recreated: [{ kind, name, atMs: 50 }] };
    const logs = [{ kind: "log" as const, atMs: 1000, source: "web-old", text }];
    return summarize(release, failBetween(1000, 8000), { workloads: [web], logs });
  };
  assert.deepEqual(recreate("ServiceAccount", "web", "list pods: Unauthorized"), [
    "recreated-hook web",
  ]);
  // Nothing shows that the pods use their token.
  assert.deepEqual(recreate("ServiceAccount", "web"), ["migration-breaks-old-pods migrate"]);
  assert.deepEqual(recreate("Deployment", "web"), ["recreated-hook web"]);
  // Another object may be the cause too, so the Job is only suspected.
  assert.deepEqual(recreate("Secret", "db"), ["migration-breaks-old-pods migrate"]);
});
