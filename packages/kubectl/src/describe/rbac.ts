import type { ClusterRole, ClusterRoleBinding, Role, RoleBinding } from "@flotilla/api";
import { isNonEmpty } from "@flotilla/base";
import { describer } from "./describer.ts";
import type { Description } from "./description.ts";

const roleDescriber = (kind: string) =>
  describer<Role | ClusterRole>({
    kind: `${kind}.rbac.authorization.k8s.io`,
    events: false,
    describe({ metadata, rules }, out) {
      out.line(0, "Name:", metadata.name);
      out.labels("Labels", metadata.labels);
      out.annotations("Annotations", metadata.annotations);
      out.line(0, "PolicyRule:");
      out.line(1, "Resources", "Non-Resource URLs", "Resource Names", "Verbs");
      out.line(1, "---------", "-----------------", "--------------", "-----");
      for (const { resource, url, names, verbs } of compactRules(rules ?? [])) {
        out.line(1, resource, `[${url}]`, `[${names.join(" ")}]`, `[${verbs.join(" ")}]`);
      }
    },
  });

export const role = roleDescriber("Role");
export const clusterRole = roleDescriber("ClusterRole");

/** A rule for one resource or one path. */
interface SimpleRule {
  readonly group: string;
  readonly resource: string;
  readonly url: string;
  readonly names: readonly string[];
  readonly verbs: readonly string[];
}

export type PolicyRule = NonNullable<Role["rules"]>[number];

/** Splits the rules into one per resource, then merges those that differ only in their verbs. */
export function compactRules(rules: readonly PolicyRule[]): (SimpleRule & { resource: string })[] {
  const simple = rules.flatMap(
    ({ apiGroups = [], resources = [], resourceNames = [], nonResourceURLs = [], verbs = [] }) => {
      const names = resourceNames.length === 0 ? [[]] : resourceNames.map((name) => [name]);
      return [
        ...apiGroups.flatMap((group) =>
          resources.flatMap((resource) =>
            names.map((one) => ({ group, resource, url: "", names: one, verbs })),
          ),
        ),
        ...nonResourceURLs.flatMap((url) =>
          verbs.map((verb) => ({ group: "", resource: "", url, names: [], verbs: [verb] })),
        ),
      ];
    },
  );
  const same = Map.groupBy(simple, ({ group, resource, url, names, verbs }) =>
    JSON.stringify([group, resource, names, url, url && verbs]),
  );
  return [...same.values()]
    .filter((all) => isNonEmpty(all))
    .map((all) => ({ ...all[0], verbs: [...new Set(all.flatMap(({ verbs }) => verbs))] }))
    .sort((a, b) => (getSortKey(a) < getSortKey(b) ? -1 : 1))
    .map((rule) => ({ ...rule, resource: shownResource(rule) }));
}

/**
 * Returns a rule's sort key. Upstream sorts the rules by the text of their Go structs, in which the
 * verbs come first.
 */
function getSortKey({ verbs, group, resource, names, url }: SimpleRule): string {
  const about =
    url === "" ? `APIGroups:[${group}],Resources:[${resource}]` : "APIGroups:[],Resources:[]";
  return `Verbs:[${verbs.join(" ")}],${about},ResourceNames:[${names.join(" ")}],NonResourceURLs:[${url}]`;
}

function shownResource({ group, resource }: SimpleRule): string {
  const slash = resource.indexOf("/");
  const [name, subresource] =
    slash < 0 ? [resource, ""] : [resource.slice(0, slash), resource.slice(slash)];
  return name + (group && `.${group}`) + subresource;
}

const bindingDescriber = (kind: string) =>
  describer<RoleBinding | ClusterRoleBinding>({
    kind: `${kind}.rbac.authorization.k8s.io`,
    events: false,
    describe({ metadata, roleRef, subjects }, out: Description) {
      out.line(0, "Name:", metadata.name);
      out.labels("Labels", metadata.labels);
      out.annotations("Annotations", metadata.annotations);
      out.line(0, "Role:");
      out.line(1, "Kind:", roleRef?.kind);
      out.line(1, "Name:", roleRef?.name);
      out.line(0, "Subjects:");
      out.line(1, "Kind", "Name", "Namespace");
      out.line(1, "----", "----", "---------");
      for (const subject of subjects ?? []) {
        out.line(1, subject.kind, subject.name, subject.namespace);
      }
    },
  });

export const roleBinding = bindingDescriber("RoleBinding");
export const clusterRoleBinding = bindingDescriber("ClusterRoleBinding");
