import type { Scenario } from "../scenario.ts";
import { NODES } from "../side.ts";
import { on, podOf } from "./pods.ts";
import { replicated, template, waitForStatus } from "./templates.ts";

const ports = [{ name: "http", port: 80, targetPort: 8080 }];

export const SERVICES: Scenario[] = [
  {
    name: "services: endpoints and slices",
    steps: {
      async "ready pods"(stage) {
        await stage.create("services", "s", { spec: { selector: { app: "d" }, ports } });
        await stage.create("deployments", "d", replicated("d", 2));
        await waitForStatus(stage, "deployments", "d", { readyReplicas: 2 });
      },
      async "one that isn't ready"(stage) {
        await stage.create("pods", "late", { ...template("d", "unready"), metadata: { labels: { app: "d" } } });
        await stage.untilStatus("pods", "late", { phase: "Running" });
      },
      async "published all the same, without a cluster IP"(stage) {
        const spec = { clusterIP: "None", publishNotReadyAddresses: true, selector: { app: "d" }, ports };
        await stage.create("services", "early", { spec });
        await stage.until("endpoints", async () => Boolean(await stage.api.find(stage.path("endpoints", "early"))));
      },
      async "a port by its name, a pod with a host name"(stage) {
        const containers = [{ name: "c", image: "run", ports: [{ name: "web", containerPort: 7070 }] }];
        const spec = { containers, hostname: "h", subdomain: "named" };
        await stage.create("pods", "named", { metadata: { labels: { app: "named" } }, spec });
        await stage.create("services", "named", {
          spec: { clusterIP: "None", selector: { app: "named" }, ports: [{ port: 80, targetPort: "web" }] },
        });
        await stage.untilStatus("pods", "named", { phase: "Running" });
      },
      async "without a selector: made by hand, mirrored"(stage) {
        await stage.create("services", "hand", { spec: { ports } });
        await stage.create("endpoints", "hand", { subsets: [{ addresses: [{ ip: "192.0.2.1" }], ports: [{ name: "http", port: 8080 }] }] });
        const mirrored = async () =>
          (await stage.list("endpointslices")).some(({ metadata }) => metadata.labels["kubernetes.io/service-name"] === "hand");
        await stage.until("its slice", mirrored);
      },
      async "nothing left"(stage) {
        await stage.remove("deployments", "d");
        await stage.remove("pods", "late");
        await stage.remove("services", "early");
        await stage.untilCount("pods", 1);
      },
    },
  },
  {
    name: "services: endpoints for the near",
    comparesNodes: true,
    steps: {
      async "of the same zone"(stage) {
        for (const node of NODES) {
          await stage.create("pods", `on-${node}`, podOf(on(node), { app: "near" }));
          await stage.untilStatus("pods", `on-${node}`, { phase: "Running" });
        }
        await stage.create("services", "near", { spec: { selector: { app: "near" }, ports, trafficDistribution: "PreferSameZone" } });
        await stage.untilCount("endpointslices", 1);
      },
      async "of the same node"(stage) {
        await stage.patch("services", "near", { spec: { trafficDistribution: "PreferSameNode" } });
      },
      async "a terminating pod still serves"(stage) {
        await stage.create("pods", "ends", podOf({ ...on("n1"), containers: [{ name: "c", image: "linger" }] }, { app: "near" }));
        await stage.untilStatus("pods", "ends", { phase: "Running" });
        await stage.remove("pods", "ends");
      },
      async "of any"(stage) {
        await stage.patch("pods", "ends", { metadata: { annotations: { end: "now" } } });
        await stage.patch("services", "near", { spec: { trafficDistribution: null } });
      },
    },
  },
];
