import type { Scenario } from "../scenario.ts";
import { buildReplicatedSpec, template, waitForStatus } from "./templates.ts";

const D = "deployments";
const PDB = "poddisruptionbudgets";

export const CLUSTER: Scenario[] = [
  {
    name: "disruption budgets and evictions",
    steps: {
      async "minAvailable, a percentage, maxUnavailable"(ctx) {
        await ctx.create(D, "d", buildReplicatedSpec("d", 4));
        await waitForStatus(ctx, D, "d", { readyReplicas: 4 });
        const selector = { matchLabels: { app: "d" } };
        await ctx.create(PDB, "number", { spec: { minAvailable: 3, selector } });
        await ctx.untilStatus(PDB, "number", { disruptionsAllowed: 1 });
        await ctx.remove(PDB, "number");
        await ctx.create(PDB, "share", { spec: { minAvailable: "60%", selector } });
        await ctx.untilStatus(PDB, "share", { disruptionsAllowed: 1 });
        await ctx.remove(PDB, "share");
        await ctx.create(PDB, "most", { spec: { maxUnavailable: "30%", selector } });
        await ctx.untilStatus(PDB, "most", { disruptionsAllowed: 2 });
      },
      async "unmanaged pods, and no pods"(ctx) {
        await ctx.create("pods", "alone", {
          ...template("alone"),
          metadata: { labels: { app: "alone" } },
        });
        await ctx.create(PDB, "unmanaged", {
          spec: { maxUnavailable: 1, selector: { matchLabels: { app: "alone" } } },
        });
        await ctx.create(PDB, "none", {
          spec: { minAvailable: 1, selector: { matchLabels: { app: "none" } } },
        });
        await ctx.untilStatus(PDB, "none", { observedGeneration: 1, desiredHealthy: 1 });
      },
      async "evicted until the budget is used up"(ctx) {
        const pods = await ctx.api.list(`${ctx.path("pods")}?labelSelector=app%3Dd`);
        const statusCodes: number[] = [];
        for (const { metadata } of pods.slice(0, 3)) {
          const eviction = {
            apiVersion: "policy/v1",
            kind: "Eviction",
            metadata: { name: metadata.name },
          };
          const evicted = ctx.api.post(ctx.path("pods/eviction", metadata.name), eviction);
          statusCodes.push(await evicted.then(() => 201).catch((error) => error.status));
        }
        await waitForStatus(ctx, D, "d", { readyReplicas: 4 });
        await ctx.untilStatus(PDB, "most", { disruptionsAllowed: 2 });
        await ctx.create("configmaps", "answers", { data: { codes: statusCodes.join(" ") } });
      },
      async "unhealthy pod eviction policies"(ctx) {
        const statusCodes: string[] = [];
        for (const unhealthyPodEvictionPolicy of ["AlwaysAllow", "IfHealthyBudget"]) {
          const name = unhealthyPodEvictionPolicy.toLowerCase();
          await ctx.create(D, name, buildReplicatedSpec(name, 1, "unready"));
          // A budget that the controller sees before the pod would get the event NoPods.
          await ctx.untilStatus(D, name, { replicas: 1 });
          await ctx.create(PDB, name, {
            spec: {
              minAvailable: 1,
              unhealthyPodEvictionPolicy,
              selector: { matchLabels: { app: name } },
            },
          });
          await ctx.untilStatus(PDB, name, { expectedPods: 1, observedGeneration: 1 });

          const [pod] = await ctx.api.list(`${ctx.path("pods")}?labelSelector=app%3D${name}`);
          await ctx.untilStatus("pods", pod.metadata.name, { phase: "Running" });
          const eviction = {
            apiVersion: "policy/v1",
            kind: "Eviction",
            metadata: { name: pod.metadata.name },
          };
          const evicted = ctx.api.post(ctx.path("pods/eviction", pod.metadata.name), eviction);
          statusCodes.push(await evicted.then(() => "201").catch((error) => String(error.status)));
        }

        await ctx.create("configmaps", "unhealthy", { data: { codes: statusCodes.join(" ") } });
      },
    },
  },
  {
    name: "garbage: foreground, orphans, owners that are gone",
    steps: {
      async "in the foreground"(ctx) {
        await ctx.create(D, "d", buildReplicatedSpec("d", 2));
        await waitForStatus(ctx, D, "d", { readyReplicas: 2 });
        await ctx.remove(D, "d", { propagationPolicy: "Foreground" });
        await ctx.waitForDeletion(D, "d");
      },
      async orphaned(ctx) {
        await ctx.create(D, "o", buildReplicatedSpec("o", 1));
        await waitForStatus(ctx, D, "o", { readyReplicas: 1 });
        await ctx.remove(D, "o", { propagationPolicy: "Orphan" });
        await ctx.waitForDeletion(D, "o");
      },
      async "a missing owner, and one of two owners deleted"(ctx) {
        const owners = await Promise.all(
          ["one", "two"].map((name) => ctx.create("configmaps", name, {})),
        );
        const reference = (name: string, uid: string) => ({
          apiVersion: "v1",
          kind: "ConfigMap",
          name,
          uid,
        });
        const ownerReferences = owners.map(({ metadata }) =>
          reference(metadata.name, metadata.uid),
        );

        await ctx.create("configmaps", "owned", { metadata: { ownerReferences } });
        await ctx.create("configmaps", "lost", {
          metadata: {
            ownerReferences: [reference("nobody", "11111111-2222-3333-4444-555555555555")],
          },
        });
        await ctx.waitForDeletion("configmaps", "lost");

        await ctx.remove("configmaps", "one");
        await ctx.until(
          "one owner is left",
          async () => (await ctx.get("configmaps", "owned")).metadata.ownerReferences.length === 1,
        );
        await ctx.remove("configmaps", "two");
        await ctx.waitForDeletion("configmaps", "owned");
      },
    },
  },
  {
    name: "quota, service accounts",
    steps: {
      async "usage is counted"(ctx) {
        await ctx.create("resourcequotas", "q", {
          spec: {
            hard: {
              pods: "5",
              configmaps: "9",
              "requests.cpu": "2",
              "limits.memory": "1Gi",
              "count/deployments.apps": "3",
              services: "4",
              "services.nodeports": "1",
            },
          },
        });
        await ctx.create("resourcequotas", "best-effort", {
          spec: { hard: { pods: "3" }, scopes: ["BestEffort"] },
        });
        await ctx.until(
          "counted",
          async () => (await ctx.get("resourcequotas", "q")).status?.used?.pods !== undefined,
        );

        const resources = {
          requests: { cpu: "500m", memory: "1Mi" },
          limits: { cpu: "1", memory: "100Mi" },
        };
        await ctx.create("pods", "a", {
          spec: { containers: [{ name: "c", image: "run", resources }] },
        });
        await ctx.create("pods", "done", {
          spec: {
            restartPolicy: "Never",
            containers: [{ name: "c", image: "succeed", resources }],
          },
        });
        await ctx.create("services", "s", {
          spec: {
            type: "NodePort",
            ports: [{ port: 80, nodePort: 31234 }],
            selector: { app: "x" },
          },
        });
        await ctx.create(D, "d", buildReplicatedSpec("d", 0));

        await ctx.until(
          "a terminated pod no longer counts",
          async () => (await ctx.get("resourcequotas", "q")).status.used.pods === "1",
        );
      },
      async "usage is released"(ctx) {
        await ctx.remove("pods", "a");
        await ctx.remove("services", "s");
        await ctx.until(
          "counted",
          async () => (await ctx.get("resourcequotas", "q")).status.used.services === "0",
        );
      },
      async "the default account comes back"(ctx) {
        const { metadata } = await ctx.get("serviceaccounts", "default");
        await ctx.remove("serviceaccounts", "default");
        await ctx.until("another one", async () => {
          const found = await ctx.api.find(ctx.path("serviceaccounts", "default"));
          return found !== undefined && found.metadata.uid !== metadata.uid;
        });
      },
      async "a secret gets a token"(ctx) {
        const annotations = { "kubernetes.io/service-account.name": "default" };
        await ctx.create("secrets", "token", {
          metadata: { annotations },
          type: "kubernetes.io/service-account-token",
        });
        await ctx.until(
          "its token",
          async () => (await ctx.get("secrets", "token")).data?.token !== undefined,
        );
      },
    },
  },
  {
    name: "namespace: held back by a finalizer",
    steps: {
      async deleted(ctx) {
        await ctx.create("configmaps", "held", { metadata: { finalizers: ["example.com/wait"] } });
        await ctx.create("configmaps", "free", {});
        await ctx.create("pods", "p", { ...template("p") });
        await ctx.untilStatus("pods", "p", { phase: "Running" });
        await ctx.remove("namespaces", ctx.namespace);
        await ctx.untilCondition("namespaces", ctx.namespace, "NamespaceFinalizersRemaining");
        await ctx.waitForDeletion("pods", "p");
      },
      async "the finalizer is removed"(ctx) {
        await ctx.patch("configmaps", "held", { metadata: { finalizers: null } });
        await ctx.waitForDeletion("namespaces", ctx.namespace);
      },
    },
  },
];
