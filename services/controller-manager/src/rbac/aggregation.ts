import { type ClusterRole, ClusterRoles, matchesLabelSelector, type Stored } from "@flotilla/api";
import { type Needs, startReconciler } from "../context.ts";

type Rules = NonNullable<ClusterRole["rules"]>;

/**
 * Returns the combined rules of all roles that an aggregated role selects, without duplicates.
 * Returns undefined if the role already has them.
 */
export function planRules(role: ClusterRole, all: Stored<ClusterRole>[]): Rules | undefined {
  const others = all
    .filter((r) => r.metadata.name !== role.metadata.name)
    .sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
  const rules = new Map<string, Rules[number]>();
  for (const selector of role.aggregationRule?.clusterRoleSelectors ?? []) {
    for (const other of others.filter((r) => matchesLabelSelector(selector, r.metadata.labels))) {
      for (const rule of other.rules ?? []) rules.set(canonical(rule), rule);
    }
  }
  const existing = new Set((role.rules ?? []).map(canonical));
  const same = existing.size === rules.size && [...rules.keys()].every((key) => existing.has(key));
  return same ? undefined : [...rules.values()];
}

const canonical = (rule: Rules[number]): string =>
  JSON.stringify(Object.entries(rule).sort(([a], [b]) => (a < b ? -1 : 1)));

/**
 * Updates aggregated roles, such as admin, edit and view, with the rules of the roles that they
 * select.
 */
export function startClusterRoleAggregation(context: Needs<"client" | "informers">): void {
  const { client, informers } = context;
  const roles = informers.informer(ClusterRoles);
  const controller = startReconciler(context, [roles], {
    name: "clusterrole_aggregation",
    reconcile: async (name) => {
      const role = roles.lister.get(name);
      if (!role?.aggregationRule || role.metadata.deletionTimestamp) return;
      const rules = planRules(role, roles.lister.list());
      if (rules) await client.update(ClusterRoles, { ...role, rules });
    },
  });
  const aggregated = () => roles.lister.list().filter(({ aggregationRule }) => aggregationRule);
  controller.watch(roles, () => aggregated().map(({ metadata }) => metadata.name));
}
