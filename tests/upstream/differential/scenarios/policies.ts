import type { Scenario, ScenarioContext } from "../scenario.ts";

const VAP = "validatingadmissionpolicies";
const ROLES = "clusterroles";

const policy = (
  ctx: ScenarioContext,
  apiGroup: string,
  resource: string,
  expressions: string[],
) => ({
  metadata: { labels: { scenario: ctx.namespace } },
  spec: {
    matchConstraints: {
      resourceRules: [
        {
          apiGroups: [apiGroup],
          apiVersions: ["v1"],
          operations: ["CREATE"],
          resources: [resource],
        },
      ],
    },
    validations: expressions.map((expression) => ({ expression })),
  },
});

export const POLICIES: Scenario[] = [
  {
    name: "admission policies: types of expressions",
    steps: {
      async "valid and invalid expressions"(ctx) {
        const checked = async (name: string, ...rest: [string, string, string[]]) => {
          await ctx.create(VAP, `${ctx.namespace}-${name}`, policy(ctx, ...rest));
          await ctx.until(`${name} is checked`, async () =>
            Boolean((await ctx.get(VAP, `${ctx.namespace}-${name}`)).status?.typeChecking),
          );
        };
        await checked("sound", "apps", "deployments", ["object.spec.replicas > 1"]);
        await checked("field", "apps", "deployments", ["object.spec.replicass > 1"]);
        await checked("type", "apps", "deployments", [
          "object.spec.replicas > 'many'",
          "object.metadata.name + 1 > 2",
        ]);
        await checked("unknown", "example.com", "things", ["object.spec.x == 1"]);
      },
      async fixed(ctx) {
        const name = `${ctx.namespace}-field`;
        await ctx.patch(VAP, name, {
          spec: { validations: [{ expression: "object.spec.replicas > 1" }] },
        });
        await ctx.until("seen", async () => {
          const { metadata, status } = await ctx.get(VAP, name);
          return status.observedGeneration === metadata.generation;
        });
      },
      async gone(ctx) {
        for (const name of ["sound", "field", "type", "unknown"]) {
          await ctx.remove(VAP, `${ctx.namespace}-${name}`);
        }
      },
    },
  },
  {
    name: "roles that consist of others",
    steps: {
      async "two aggregated roles"(ctx) {
        const matchLabels = { part: ctx.namespace };
        const part = (resource: string) => ({
          metadata: { labels: { ...matchLabels, scenario: ctx.namespace } },
          rules: [{ apiGroups: [""], resources: [resource], verbs: ["get"] }],
        });
        await ctx.create(ROLES, `${ctx.namespace}-b`, part("pods"));
        await ctx.create(ROLES, `${ctx.namespace}-a`, part("secrets"));
        await ctx.create(ROLES, `${ctx.namespace}-whole`, {
          metadata: { labels: { scenario: ctx.namespace } },
          aggregationRule: { clusterRoleSelectors: [{ matchLabels }] },
        });
        await ctx.until(
          "both",
          async () => (await ctx.get(ROLES, `${ctx.namespace}-whole`)).rules?.length === 2,
        );
      },
      async "one is deleted"(ctx) {
        await ctx.remove(ROLES, `${ctx.namespace}-a`);
        await ctx.until(
          "the other",
          async () => (await ctx.get(ROLES, `${ctx.namespace}-whole`)).rules?.length === 1,
        );
        for (const name of ["b", "whole"]) await ctx.remove(ROLES, `${ctx.namespace}-${name}`);
      },
    },
  },
];
