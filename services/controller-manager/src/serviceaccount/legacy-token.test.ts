import assert from "node:assert/strict";
import { test } from "node:test";
import {
  apiError,
  ConfigMaps,
  INVALID_SINCE,
  LAST_USED,
  type Pod,
  Pods,
  type Secret,
  Secrets,
  type ServiceAccount,
  ServiceAccounts,
} from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import { startControllers } from "../testing/controllers.ts";
import { startLegacyTokenCleaner } from "./legacy-token-cleaner.ts";
import { formatDay } from "./legacy-token-plan.ts";

const DAY_MS = 24 * 3600_000;
const CREATED = "2020-01-01T00:00:00Z";

/**
 * Runs the controller on one token, which was generated long ago for the account `bot`. Uses have
 * been recorded for 11 days, and the period is 10 days. Returns "kept", "invalid" or "deleted".
 */
async function runController(
  labels: (day: (ago: number) => string) => Record<string, string>,
  change: Partial<Setup> = {},
): Promise<string> {
  const { trackedDays = 11, generated = true, pod, created = CREATED } = change;
  const c = startControllers([startLegacyTokenCleaner], {
    legacyTokenCleanUpPeriodMs: 10 * DAY_MS,
  });
  const day = (ago: number) => formatDay(c.clock.now() - ago * DAY_MS);

  c.api.seed(ConfigMaps, {
    metadata: {
      name: "kube-apiserver-legacy-service-account-token-tracking",
      namespace: "kube-system",
    },
    data: { since: day(trackedDays) },
  });
  const secrets = generated ? [{ name: "bot-token" }] : [];
  c.api.seed(ServiceAccounts, {
    metadata: { name: "bot", namespace: "ns", uid: "u1" },
    secrets,
  } as ServiceAccount);

  const annotations = {
    "kubernetes.io/service-account.name": "bot",
    "kubernetes.io/service-account.uid": "u1",
  };
  const creationTimestamp = created === CREATED ? CREATED : rfc3339(c.clock.now());
  const metadata = {
    name: "bot-token",
    namespace: "ns",
    uid: "s1",
    annotations,
    labels: labels(day),
    creationTimestamp,
  };
  c.api.seed(Secrets, { metadata, type: "kubernetes.io/service-account-token" } as Secret);
  if (pod) {
    c.api.seed(Pods, {
      metadata: { name: "p", namespace: "ns" },
      spec: { containers: [], ...pod },
    } as Pod);
  }

  await c.run();
  c.stop.abort();
  const [secret] = c.api.all(Secrets);
  if (!secret) return "deleted";
  return secret.metadata.labels?.[INVALID_SINCE] === day(0) ? "invalid" : "kept";
}

interface Setup {
  trackedDays: number;
  generated: boolean;
  pod: object;
  created: string;
}

const none = () => ({});

test("an unused auto-generated token is invalidated, and deleted after another period", async () => {
  assert.equal(await runController(none), "invalid");
  assert.equal(await runController((day) => ({ [LAST_USED]: day(11) })), "invalid");
  assert.equal(await runController((day) => ({ [INVALID_SINCE]: day(10) })), "kept");
  assert.equal(await runController((day) => ({ [INVALID_SINCE]: day(11) })), "deleted");
  assert.equal(await runController(() => ({ [INVALID_SINCE]: "soon" })), "invalid");
});

test("a token stays if it may still be needed", async () => {
  assert.equal(await runController((day) => ({ [LAST_USED]: day(10) })), "kept");
  assert.equal(
    await runController((day) => ({ [LAST_USED]: day(1), [INVALID_SINCE]: day(11) })),
    "kept",
  );
  assert.equal(await runController(() => ({ [LAST_USED]: "2020-02-31" })), "kept");
  assert.equal(await runController(none, { trackedDays: 10 }), "kept");
  assert.equal(await runController(none, { generated: false }), "kept");
  assert.equal(await runController(none, { created: "now" }), "kept");
  assert.equal(
    await runController(none, {
      pod: { volumes: [{ name: "v", secret: { secretName: "bot-token" } }] },
    }),
    "kept",
  );
});

test("a token that can't be changed doesn't keep the others from being cleaned up", async () => {
  const c = startControllers([]);
  c.api.seed(ConfigMaps, {
    metadata: {
      name: "kube-apiserver-legacy-service-account-token-tracking",
      namespace: "kube-system",
    },
    data: { since: "2020-01-01" },
  });
  c.api.seed(ServiceAccounts, {
    metadata: { name: "bot", namespace: "ns" },
    secrets: [{ name: "guarded" }, { name: "invalid" }],
  });

  const annotations = { "kubernetes.io/service-account.name": "bot" };
  const token = (name: string, labels: Record<string, string>): Secret => ({
    metadata: { name, namespace: "ns", uid: name, annotations, labels, creationTimestamp: CREATED },
    type: "kubernetes.io/service-account-token",
  });
  c.api.seed(Secrets, token("guarded", {}), token("invalid", { [INVALID_SINCE]: "2021-01-01" }));
  c.api.react("patch", "secrets", () => {
    throw apiError("Forbidden", "a webhook denied the request");
  });

  // The cleaner runs only once a day, so both tokens must exist when it starts.
  const cleaner = startControllers(
    [startLegacyTokenCleaner],
    { legacyTokenCleanUpPeriodMs: 10 * DAY_MS },
    c,
  );
  await c.run();
  assert.deepEqual(
    c.api.all(Secrets).map((s) => s.metadata.name),
    ["guarded"],
  );
  cleaner.stop.abort();
  c.stop.abort();
});
