import type { Scenario, Stage } from "../scenario.ts";

const VAP = "validatingadmissionpolicies";
const ROLES = "clusterroles";

const policy = (stage: Stage, apiGroup: string, resource: string, expressions: string[]) => ({
  metadata: { labels: { scenario: stage.namespace } },
  spec: {
    matchConstraints: { resourceRules: [{ apiGroups: [apiGroup], apiVersions: ["v1"], operations: ["CREATE"], resources: [resource] }] },
    validations: expressions.map((expression) => ({ expression })),
  },
});

export const POLICIES: Scenario[] = [
  {
    name: "admission policies: types of expressions",
    steps: {
      async "valid and invalid expressions"(stage) {
        const checked = async (name: string, ...rest: [string, string, string[]]) => {
          await stage.create(VAP, `${stage.namespace}-${name}`, policy(stage, ...rest));
          await stage.until(`${name} is checked`, async () =>
            Boolean((await stage.get(VAP, `${stage.namespace}-${name}`)).status?.typeChecking),
          );
        };
        await checked("sound", "apps", "deployments", ["object.spec.replicas > 1"]);
        await checked("field", "apps", "deployments", ["object.spec.replicass > 1"]);
        await checked("type", "apps", "deployments", ["object.spec.replicas > 'many'", "object.metadata.name + 1 > 2"]);
        await checked("unknown", "example.com", "things", ["object.spec.x == 1"]);
      },
      async fixed(stage) {
        const name = `${stage.namespace}-field`;
        await stage.patch(VAP, name, { spec: { validations: [{ expression: "object.spec.replicas > 1" }] } });
        await stage.until("seen", async () => {
          const { metadata, status } = await stage.get(VAP, name);
          return status.observedGeneration === metadata.generation;
        });
      },
      async gone(stage) {
        for (const name of ["sound", "field", "type", "unknown"]) await stage.remove(VAP, `${stage.namespace}-${name}`);
      },
    },
  },
  {
    name: "roles that consist of others",
    steps: {
      async "two aggregated roles"(stage) {
        const matchLabels = { part: stage.namespace };
        const part = (resource: string) => ({
          metadata: { labels: { ...matchLabels, scenario: stage.namespace } },
          rules: [{ apiGroups: [""], resources: [resource], verbs: ["get"] }],
        });
        await stage.create(ROLES, `${stage.namespace}-b`, part("pods"));
        await stage.create(ROLES, `${stage.namespace}-a`, part("secrets"));
        await stage.create(ROLES, `${stage.namespace}-whole`, {
          metadata: { labels: { scenario: stage.namespace } },
          aggregationRule: { clusterRoleSelectors: [{ matchLabels }] },
        });
        await stage.until("both", async () => (await stage.get(ROLES, `${stage.namespace}-whole`)).rules?.length === 2);
      },
      async "one is deleted"(stage) {
        await stage.remove(ROLES, `${stage.namespace}-a`);
        await stage.until("the other", async () => (await stage.get(ROLES, `${stage.namespace}-whole`)).rules?.length === 1);
        for (const name of ["b", "whole"]) await stage.remove(ROLES, `${stage.namespace}-${name}`);
      },
    },
  },
];
