import type { Scenario } from "../scenario.ts";
import { replicated, template, waitForStatus } from "./templates.ts";

const D = "deployments";
const PDB = "poddisruptionbudgets";

export const CLUSTER: Scenario[] = [
  {
    name: "disruption budgets and evictions",
    steps: {
      async "minAvailable, a percentage, maxUnavailable"(stage) {
        await stage.create(D, "d", replicated("d", 4));
        await waitForStatus(stage, D, "d", { readyReplicas: 4 });
        const selector = { matchLabels: { app: "d" } };
        await stage.create(PDB, "number", { spec: { minAvailable: 3, selector } });
        await stage.untilStatus(PDB, "number", { disruptionsAllowed: 1 });
        await stage.remove(PDB, "number");
        await stage.create(PDB, "share", { spec: { minAvailable: "60%", selector } });
        await stage.untilStatus(PDB, "share", { disruptionsAllowed: 1 });
        await stage.remove(PDB, "share");
        await stage.create(PDB, "most", { spec: { maxUnavailable: "30%", selector } });
        await stage.untilStatus(PDB, "most", { disruptionsAllowed: 2 });
      },
      async "unmanaged pods, and no pods"(stage) {
        await stage.create("pods", "alone", { ...template("alone"), metadata: { labels: { app: "alone" } } });
        await stage.create(PDB, "unmanaged", { spec: { maxUnavailable: 1, selector: { matchLabels: { app: "alone" } } } });
        await stage.create(PDB, "none", { spec: { minAvailable: 1, selector: { matchLabels: { app: "none" } } } });
        await stage.untilStatus(PDB, "none", { observedGeneration: 1, desiredHealthy: 1 });
      },
      async "evicted until the budget is used up"(stage) {
        const pods = await stage.api.list(`${stage.path("pods")}?labelSelector=app%3Dd`);
        const answers: number[] = [];
        for (const { metadata } of pods.slice(0, 3)) {
          const eviction = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name: metadata.name } };
          const evicted = stage.api.post(stage.path("pods/eviction", metadata.name), eviction);
          answers.push(await evicted.then(() => 201).catch((error) => error.status));
        }
        await waitForStatus(stage, D, "d", { readyReplicas: 4 });
        await stage.untilStatus(PDB, "most", { disruptionsAllowed: 2 });
        await stage.create("configmaps", "answers", { data: { codes: answers.join(" ") } });
      },
      async "unhealthy pod eviction policies"(stage) {
        const answers: string[] = [];
        for (const unhealthyPodEvictionPolicy of ["AlwaysAllow", "IfHealthyBudget"]) {
          const name = unhealthyPodEvictionPolicy.toLowerCase();
          await stage.create(D, name, replicated(name, 1, "unready"));
          // A budget that the controller sees before the pod would get the event NoPods.
          await stage.untilStatus(D, name, { replicas: 1 });
          await stage.create(PDB, name, {
            spec: { minAvailable: 1, unhealthyPodEvictionPolicy, selector: { matchLabels: { app: name } } },
          });
          await stage.untilStatus(PDB, name, { expectedPods: 1, observedGeneration: 1 });
          const [pod] = await stage.api.list(`${stage.path("pods")}?labelSelector=app%3D${name}`);
          await stage.untilStatus("pods", pod.metadata.name, { phase: "Running" });
          const eviction = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name: pod.metadata.name } };
          const evicted = stage.api.post(stage.path("pods/eviction", pod.metadata.name), eviction);
          answers.push(await evicted.then(() => "201").catch((error) => String(error.status)));
        }
        await stage.create("configmaps", "unhealthy", { data: { codes: answers.join(" ") } });
      },
    },
  },
  {
    name: "garbage: foreground, orphans, owners that are gone",
    steps: {
      async "in the foreground"(stage) {
        await stage.create(D, "d", replicated("d", 2));
        await waitForStatus(stage, D, "d", { readyReplicas: 2 });
        await stage.remove(D, "d", { propagationPolicy: "Foreground" });
        await stage.untilGone(D, "d");
      },
      async orphaned(stage) {
        await stage.create(D, "o", replicated("o", 1));
        await waitForStatus(stage, D, "o", { readyReplicas: 1 });
        await stage.remove(D, "o", { propagationPolicy: "Orphan" });
        await stage.untilGone(D, "o");
      },
      async "a missing owner, and one of two owners deleted"(stage) {
        const owners = await Promise.all(["one", "two"].map((name) => stage.create("configmaps", name, {})));
        const reference = (name: string, uid: string) => ({ apiVersion: "v1", kind: "ConfigMap", name, uid });
        const ownerReferences = owners.map(({ metadata }) => reference(metadata.name, metadata.uid));
        await stage.create("configmaps", "owned", { metadata: { ownerReferences } });
        await stage.create("configmaps", "lost", {
          metadata: { ownerReferences: [reference("nobody", "11111111-2222-3333-4444-555555555555")] },
        });
        await stage.untilGone("configmaps", "lost");
        await stage.remove("configmaps", "one");
        await stage.until("one owner is left", async () => (await stage.get("configmaps", "owned")).metadata.ownerReferences.length === 1);
        await stage.remove("configmaps", "two");
        await stage.untilGone("configmaps", "owned");
      },
    },
  },
  {
    name: "quota, service accounts",
    steps: {
      async "usage is counted"(stage) {
        await stage.create("resourcequotas", "q", {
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
        await stage.create("resourcequotas", "best-effort", { spec: { hard: { pods: "3" }, scopes: ["BestEffort"] } });
        await stage.until("counted", async () => (await stage.get("resourcequotas", "q")).status?.used?.pods !== undefined);
        const resources = { requests: { cpu: "500m", memory: "1Mi" }, limits: { cpu: "1", memory: "100Mi" } };
        await stage.create("pods", "a", { spec: { containers: [{ name: "c", image: "run", resources }] } });
        await stage.create("pods", "done", { spec: { restartPolicy: "Never", containers: [{ name: "c", image: "succeed", resources }] } });
        await stage.create("services", "s", { spec: { type: "NodePort", ports: [{ port: 80, nodePort: 31234 }], selector: { app: "x" } } });
        await stage.create(D, "d", replicated("d", 0));
        await stage.until(
          "a terminated pod no longer counts",
          async () => (await stage.get("resourcequotas", "q")).status.used.pods === "1",
        );
      },
      async "usage is released"(stage) {
        await stage.remove("pods", "a");
        await stage.remove("services", "s");
        await stage.until("counted", async () => (await stage.get("resourcequotas", "q")).status.used.services === "0");
      },
      async "the default account comes back"(stage) {
        const { metadata } = await stage.get("serviceaccounts", "default");
        await stage.remove("serviceaccounts", "default");
        await stage.until("another one", async () => {
          const found = await stage.api.find(stage.path("serviceaccounts", "default"));
          return found !== undefined && found.metadata.uid !== metadata.uid;
        });
      },
      async "a secret gets a token"(stage) {
        const annotations = { "kubernetes.io/service-account.name": "default" };
        await stage.create("secrets", "token", { metadata: { annotations }, type: "kubernetes.io/service-account-token" });
        await stage.until("its token", async () => (await stage.get("secrets", "token")).data?.token !== undefined);
      },
    },
  },
  {
    name: "namespace: held back by a finalizer",
    steps: {
      async deleted(stage) {
        await stage.create("configmaps", "held", { metadata: { finalizers: ["example.com/wait"] } });
        await stage.create("configmaps", "free", {});
        await stage.create("pods", "p", { ...template("p") });
        await stage.untilStatus("pods", "p", { phase: "Running" });
        await stage.remove("namespaces", stage.namespace);
        await stage.untilCondition("namespaces", stage.namespace, "NamespaceFinalizersRemaining");
        await stage.untilGone("pods", "p");
      },
      async "the finalizer is removed"(stage) {
        await stage.patch("configmaps", "held", { metadata: { finalizers: null } });
        await stage.untilGone("namespaces", stage.namespace);
      },
    },
  },
];
