import type { Scenario } from "../scenario.ts";
import { NODES } from "../side.ts";
import { buildPod, on } from "./pods.ts";
import { buildReplicatedSpec, template, waitForStatus } from "./templates.ts";

const ports = [{ name: "http", port: 80, targetPort: 8080 }];

export const SERVICES: Scenario[] = [
  {
    name: "services: endpoints and slices",
    steps: {
      async "ready pods"(ctx) {
        await ctx.create("services", "s", { spec: { selector: { app: "d" }, ports } });
        await ctx.create("deployments", "d", buildReplicatedSpec("d", 2));
        await waitForStatus(ctx, "deployments", "d", { readyReplicas: 2 });
      },
      async "one that isn't ready"(ctx) {
        await ctx.create("pods", "late", {
          ...template("d", "unready"),
          metadata: { labels: { app: "d" } },
        });
        await ctx.untilStatus("pods", "late", { phase: "Running" });
      },
      async "published all the same, without a cluster IP"(ctx) {
        const spec = {
          clusterIP: "None",
          publishNotReadyAddresses: true,
          selector: { app: "d" },
          ports,
        };
        await ctx.create("services", "early", { spec });
        await ctx.until("endpoints", async () =>
          Boolean(await ctx.api.find(ctx.path("endpoints", "early"))),
        );
      },
      async "a port by its name, a pod with a host name"(ctx) {
        const containers = [
          { name: "c", image: "run", ports: [{ name: "web", containerPort: 7070 }] },
        ];
        const spec = { containers, hostname: "h", subdomain: "named" };
        await ctx.create("pods", "named", { metadata: { labels: { app: "named" } }, spec });
        await ctx.create("services", "named", {
          spec: {
            clusterIP: "None",
            selector: { app: "named" },
            ports: [{ port: 80, targetPort: "web" }],
          },
        });
        await ctx.untilStatus("pods", "named", { phase: "Running" });
      },
      async "without a selector: made by hand, mirrored"(ctx) {
        await ctx.create("services", "hand", { spec: { ports } });
        await ctx.create("endpoints", "hand", {
          subsets: [{ addresses: [{ ip: "192.0.2.1" }], ports: [{ name: "http", port: 8080 }] }],
        });
        const mirrored = async () =>
          (await ctx.list("endpointslices")).some(
            ({ metadata }) => metadata.labels["kubernetes.io/service-name"] === "hand",
          );
        await ctx.until("its slice", mirrored);
      },
      async "nothing left"(ctx) {
        await ctx.remove("deployments", "d");
        await ctx.remove("pods", "late");
        await ctx.remove("services", "early");
        await ctx.untilCount("pods", 1);
      },
    },
  },
  {
    name: "services: endpoints for the near",
    comparesNodes: true,
    steps: {
      async "of the same zone"(ctx) {
        for (const node of NODES) {
          await ctx.create("pods", `on-${node}`, buildPod(on(node), { app: "near" }));
          await ctx.untilStatus("pods", `on-${node}`, { phase: "Running" });
        }
        await ctx.create("services", "near", {
          spec: { selector: { app: "near" }, ports, trafficDistribution: "PreferSameZone" },
        });
        await ctx.untilCount("endpointslices", 1);
      },
      async "of the same node"(ctx) {
        await ctx.patch("services", "near", { spec: { trafficDistribution: "PreferSameNode" } });
      },
      async "a terminating pod still serves"(ctx) {
        await ctx.create(
          "pods",
          "ends",
          buildPod({ ...on("n1"), containers: [{ name: "c", image: "linger" }] }, { app: "near" }),
        );
        await ctx.untilStatus("pods", "ends", { phase: "Running" });
        await ctx.remove("pods", "ends");
      },
      async "of any"(ctx) {
        await ctx.patch("pods", "ends", { metadata: { annotations: { end: "now" } } });
        await ctx.patch("services", "near", { spec: { trafficDistribution: null } });
      },
    },
  },
];
