import assert from "node:assert/strict";
import { test } from "node:test";
import {
  Deployments,
  type KubeObject,
  type ResourceType,
  Services,
  StatefulSets,
} from "@flotilla/api";
import { readExperiment } from "@flotilla/chaos-experiment";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { APP_ACTIONS, findApps } from "./app.ts";
import { create, type FlagValues } from "./wizard.ts";

/**
 * Runs the wizard. The namespace "shop" has a Deployment "frontend" behind the Service "web", and a
 * StatefulSet behind the headless Service "db". No workload manages the pods of "lonely".
 */
async function experiment(provided: FlagValues, inputs?: string[]) {
  const api = new FakeApiClient(new FakeClock());
  const seed = (type: ResourceType<any>, name: string, spec: object) =>
    api.seed(
      type as ResourceType<KubeObject>,
      { metadata: { name, namespace: "shop" }, spec } as KubeObject,
    );
  const template = (app: string) => ({ template: { metadata: { labels: { app, tier: "x" } } } });

  seed(Deployments, "frontend", template("web"));
  seed(StatefulSets, "db", template("db"));
  seed(Services, "web", {
    clusterIP: "10.96.0.7",
    selector: { app: "web" },
    ports: [{ port: 80 }],
  });
  seed(Services, "lonely", {
    clusterIP: "10.96.0.8",
    selector: { app: "lonely", tier: "y" },
    ports: [{ port: 5432 }, { port: 9187 }],
  });
  seed(Services, "db", { clusterIP: "None", selector: { app: "db" } });
  seed(Services, "sentinel", {
    clusterIP: "10.96.0.9",
    selector: { app: "db" },
    ports: [{ port: 26379 }],
  });
  seed(Deployments, "backend", template("api"));
  for (const name of ["public", "admin"]) {
    seed(Services, name, {
      clusterIP: "10.96.0.10",
      selector: { app: "api" },
      ports: [{ port: 80 }],
    });
  }

  const questions: string[] = [];
  const prompt = async (question: string) => {
    questions.push(question);
    return inputs!.shift()!;
  };

  const { name, text, note } = await create(provided, inputs && prompt, (namespace) =>
    findApps(api, namespace),
  );
  return { name, note, questions, spec: readExperiment(text, "new.yaml").spec };
}

const web = { target: "app", namespace: "shop", app: "web" };

test("every application fault produces a valid experiment", async () => {
  for (const action of APP_ACTIONS) {
    assert.equal((await experiment({ ...web, action })).name, `web-${action}`);
  }
});

test("an application experiment sends requests to its Service, targets one of its pods, and expects its Deployment to recover", async () => {
  for (const app of ["web", "frontend"]) {
    const { spec } = await experiment({
      ...web,
      app,
      action: "pod-kill",
      path: "/cart",
      gap: "1s",
    });
    assert.deepEqual(spec.steadyState[0]!.ready, {
      kind: "Deployment",
      namespace: "shop",
      name: "frontend",
    });
    assert.deepEqual(spec.load[0]!.http!.service, {
      namespace: "shop",
      name: "web",
      port: 80,
      path: "/cart",
    });
    assert.deepEqual((spec.faults.templates[0]!["podChaos"] as { selector: object }).selector, {
      namespaces: ["shop"],
      labelSelectors: app === "web" ? { app: "web" } : { app: "web", tier: "x" },
    });
    assert.deepEqual(spec.expect, { longestGap: "1s", rescheduling: "1m", recovery: "1m" });
  }
});

test("if no known workload manages a Service's pods, the pods themselves must be ready", async () => {
  const { spec } = await experiment({ ...web, app: "lonely", action: "pod-kill" });
  assert.deepEqual(spec.steadyState[0]!.ready, {
    kind: "Pod",
    namespace: "shop",
    labelSelector: "app=lonely,tier=y",
  });
  assert.equal(spec.expect.rescheduling, undefined);
});

test("the wizard only uses the named Service, and sends HTTP only to HTTP ports", async () => {
  const reasons = {
    db: /Service db is headless/,
    sentinel: /26379 is redis/,
    backend: /several Services select its pods \(public, admin;/,
  };
  for (const [app, reason] of Object.entries(reasons)) {
    const { spec, note } = await experiment({ ...web, app, action: "pod-kill" });
    assert.deepEqual(spec.load, []);
    assert.deepEqual(spec.expect, { rescheduling: "1m", recovery: "1m" });
    assert.match(note, reason);
    await assert.rejects(experiment({ ...web, app, action: "pod-kill", gap: "1s" }), reason);
  }
});

test("the wizard reports which Service and port get the requests", async () => {
  assert.match(
    (await experiment({ ...web, app: "frontend", action: "pod-kill" })).note,
    /Deployment frontend.* port 80 of the Service web/,
  );
  const { spec } = await experiment({
    ...web,
    app: "lonely",
    action: "pod-kill",
    path: "/metrics",
  });
  assert.deepEqual(spec.load[0]!.http!.service, {
    namespace: "shop",
    name: "lonely",
    port: 9187,
    path: "/metrics",
  });
});

test("the wizard prompts for application settings that no flag provides", async () => {
  const { name, questions, spec } = await experiment({}, [
    "app",
    "shop",
    "web",
    "",
    "2",
    "20s",
    "",
    "",
    "",
  ]);
  assert.match(
    questions[2]!,
    /1\. Deployment frontend \(frontend\)\n.*\. Service web \(web\)\n.*\[1\]: $/s,
  );
  assert.deepEqual(
    [name, spec.faults.templates[0]!.deadline, spec.expect.longestGap],
    ["web-pause", "20s", "5s"],
  );
});

test("a script gets an error for an application that doesn't exist, and for flags that would be ignored", async () => {
  await assert.rejects(
    experiment({ ...web, app: "shop", action: "pod-kill" }),
    /--app can't be "shop" here; use frontend, backend, db, web/,
  );
  await assert.rejects(
    experiment({ target: "app", action: "pod-kill" }),
    /the namespace default has no workload/,
  );
  await assert.rejects(
    experiment({ ...web, action: "pod-kill", load: "etcd" }),
    /--load cannot be used with --target app/,
  );
  await assert.rejects(
    experiment({ ...web, target: "api-server" }),
    /--namespace cannot be used with --target api-server/,
  );
  await assert.rejects(
    experiment({ ...web, action: "pod-kill", duration: "5s" }),
    /--for cannot be used with --action pod-kill, which is instantaneous/,
  );
});
