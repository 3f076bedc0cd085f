// Which devices the scheduler chooses, and what it says if it finds none. Each case has a driver
// and a class with its own name.
import type { Json } from "../api.ts";
import type { Scenario, ScenarioContext } from "../scenario.ts";
import { buildPod, on } from "./pods.ts";

interface Case {
  /**
   * A pool that is incomplete or invalid concerns all claims on its node, so such cases have other
   * nodes than n1.
   */
  node?: string;
  /** Parts of the specs of ResourceSlices. */
  slices: Json[];
  /**
   * The claims of pods that are created one after the other. Each request is given without its name
   * and class.
   */
  claims: { requests: Json[]; constraints?: Json[] }[];
}

const named = (...names: string[]) => names.map((name) => ({ name }));
const pool = (name: string, resourceSliceCount = 1) => ({
  name,
  generation: 1,
  resourceSliceCount,
});
const colored = (name: string, string: string) => ({
  name,
  attributes: { "example.com/color": { string } },
});
const sized = (name: string, value: string) => ({ name, capacity: { size: { value } } });
const size = (size: string) => ({ capacity: { requests: { size } } });
const one = (request: Json = {}) => ({ requests: [request] });

const ALL = { allocationMode: "All" };
const RED = {
  selectors: [{ cel: { expression: 'device.attributes["example.com"].color == "red"' } }],
};
const SHARED = { allowMultipleAllocations: true };
const SLOW = { bindingConditions: ["Attached"], bindingFailureConditions: ["Failed"] };
const COUNTERS = { memory: { value: "8" } };
const CONSUMING = { consumesCounters: [{ counterSet: "card", counters: COUNTERS }] };
const STEPS = {
  size: { value: "10G", requestPolicy: { default: "1G", validRange: { min: "1G", step: "1G" } } },
};
const LINUX = {
  nodeSelectorTerms: [
    { matchExpressions: [{ key: "kubernetes.io/os", operator: "In", values: ["linux"] }] },
  ],
};

const CASES: Record<string, Case> = {
  incomplete: {
    node: "n2",
    slices: [{ pool: pool("p", 2), devices: named("a") }],
    claims: [one(), one(ALL)],
  },
  twice: {
    node: "n3",
    slices: [1, 2].map(() => ({ pool: pool("p", 2), devices: named("a") })),
    claims: [one(), one(ALL)],
  },
  tainted: {
    slices: [
      { devices: [{ name: "a", taints: [{ key: "k", effect: "NoSchedule" }] }, { name: "b" }] },
    ],
    claims: [one(ALL)],
  },
  large: {
    slices: [{ devices: [sized("a", "1"), sized("b", "5")] }],
    claims: [one({ ...ALL, ...size("3") })],
  },
  mixed: {
    slices: [{ devices: [colored("a", "red"), colored("b", "blue")] }],
    claims: [{ requests: [ALL], constraints: [{ matchAttribute: "example.com/color" }] }],
  },
  greedy: {
    slices: [{ devices: named("a") }],
    claims: [{ requests: [{ count: 20 }, { count: 13 }] }],
  },
  colorless: {
    slices: [{ devices: [colored("a", "red"), { name: "b" }] }],
    claims: [one(RED), one(RED)],
  },
  partition: {
    slices: [
      { pool: pool("p", 2), sharedCounters: [{ name: "card", counters: COUNTERS }] },
      {
        pool: pool("p", 2),
        devices: [
          { ...sized("a", "4"), ...SHARED, ...CONSUMING },
          { ...sized("b", "4"), ...CONSUMING },
        ],
      },
    ],
    claims: [one(size("2")), one(size("2")), one(size("2"))],
  },
  boundless: { slices: [{ devices: [{ name: "a", ...SHARED }] }], claims: [one(), one()] },
  rounded: {
    slices: [{ devices: [{ name: "a", ...SHARED, capacity: STEPS }] }],
    claims: [one(size("1500M")), one(), one(size("1M"))],
  },
  slow: {
    slices: [
      { pool: pool("p"), devices: [{ name: "a" }, { name: "b", ...SLOW }] },
      { pool: pool("q"), devices: named("c") },
    ],
    claims: [one(), one()],
  },
  near: {
    slices: [
      { pool: pool("p"), nodeName: undefined, nodeSelector: LINUX, devices: named("a") },
      { pool: pool("q"), devices: named("b") },
    ],
    claims: [one({ count: 2 })],
  },
  admin: {
    slices: [{ devices: named("a", "b") }],
    claims: [{ requests: [{ adminAccess: true }, {}] }],
  },
};

async function publishDevices(
  ctx: ScenarioContext,
  name: string,
  { node = "n1", slices }: Case,
): Promise<void> {
  const driver = `${name}.example.com`;
  await ctx.create("deviceclasses", name, {
    spec: { selectors: [{ cel: { expression: `device.driver == "${driver}"` } }] },
  });
  for (const [index, spec] of slices.entries()) {
    await ctx.create("resourceslices", `${name}-${index}`, {
      spec: { driver, nodeName: node, pool: pool("p"), ...spec },
    });
  }
}

const create = (ctx: ScenarioContext, name: string, claim: string, node = "n1") =>
  ctx.create(
    "pods",
    name,
    buildPod({ ...on(node), resourceClaims: [{ name: "d", resourceClaimName: claim }] }),
  );

/** Creates a pod, and waits until the scheduler has scheduled it or marked it unschedulable. */
async function createAndAwaitScheduling(
  ctx: ScenarioContext,
  name: string,
  claim: string,
  node?: string,
): Promise<void> {
  await create(ctx, name, claim, node);
  await ctx.until(
    `${name} has a scheduling result`,
    async () => (await ctx.get("pods", name)).status.conditions !== undefined,
  );
}

const CLAIMS = Object.entries(CASES).flatMap(([deviceClassName, { node, claims }]) =>
  claims.map(({ requests, constraints }, index) => ({
    name: `${deviceClassName}-${index}`,
    node,
    devices: {
      requests: requests.map((request, at) => ({
        name: `r${at}`,
        exactly: { deviceClassName, ...request },
      })),
      constraints,
    },
  })),
);
const FAILING: Case = { slices: [{ devices: [{ name: "a", ...SLOW }] }], claims: [] };

export const DEVICE_CHOICE: Scenario[] = [
  {
    name: "devices: which are chosen",
    serial: true,
    comparesNodes: true,
    steps: {
      async "drivers and claims"(ctx) {
        await ctx.patch("namespaces", ctx.namespace, {
          metadata: { labels: { "resource.kubernetes.io/admin-access": "true" } },
        });
        for (const [name, each] of Object.entries({ ...CASES, failing: FAILING })) {
          await publishDevices(ctx, name, each);
        }
        for (const { name, devices } of CLAIMS) {
          await ctx.create("resourceclaims", name, { spec: { devices } });
        }
        const spec = (request: Json) => ({
          spec: { devices: { requests: [{ name: "r", ...request }] } },
        });
        await ctx.create(
          "resourceclaims",
          "classless",
          spec({ firstAvailable: [{ name: "s", deviceClassName: "nowhere" }] }),
        );
        await ctx.create(
          "resourceclaims",
          "failing",
          spec({ exactly: { deviceClassName: "failing" } }),
        );
      },
      async "a pod for each claim"(ctx) {
        for (const { name, node } of CLAIMS) await createAndAwaitScheduling(ctx, name, name, node);
        await createAndAwaitScheduling(ctx, "classless", "classless");
      },
      async "the class of an allocated claim is deleted"(ctx) {
        await ctx.remove("deviceclasses", "near");
      },
      async "another pod uses that claim"(ctx) {
        await createAndAwaitScheduling(ctx, "latecomer", "near-0");
      },
      async "a driver can't prepare its device"(ctx) {
        await create(ctx, "failing", "failing");
        await ctx.untilEvent("BindingConditionsPending");

        const conditions = [
          {
            type: "Failed",
            status: "True",
            reason: "LinkDown",
            message: "dark",
            lastTransitionTime: "2026-01-01T00:00:00Z",
          },
        ];
        await ctx.patch("resourceclaims/status", "failing", {
          status: {
            devices: [{ driver: "failing.example.com", pool: "p", device: "a", conditions }],
          },
        });
        await ctx.until("the failure is reported", async () =>
          (await ctx.list("events")).some(({ message }) => message.includes("LinkDown")),
        );

        // What follows depends on whether the scheduler or the controller frees the claim first.
        await ctx.remove("pods", "failing");
        await ctx.remove("resourceclaims", "failing");
        for (const { metadata, involvedObject, message } of await ctx.list("events")) {
          if (involvedObject.name === "failing" && !message.includes("LinkDown")) {
            await ctx.remove("events", metadata.name);
          }
        }
      },
      async "the drivers are removed"(ctx) {
        for (const { metadata } of await ctx.list("pods")) await ctx.remove("pods", metadata.name);
        await ctx.untilCount("pods", 0);
        for (const resource of ["resourceslices", "deviceclasses"]) {
          await ctx.api.remove(ctx.path(resource));
        }
      },
    },
  },
];
