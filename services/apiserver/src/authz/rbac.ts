import {
  type ClusterRole,
  type ClusterRoleBinding,
  labelSelectorMatcher,
  type RoleBinding,
} from "@flotilla/api";
import { hasLength } from "@flotilla/base";
import type { User } from "../request/call.ts";
import { cachedObjects } from "../storage/cached.ts";
import type { EtcdStore } from "../storage/etcd-store.ts";
import type { WatchCache } from "../storage/watch-cache.ts";
import {
  type Attributes,
  type Authorizer,
  type Decision,
  NO_OPINION,
  type PolicyRule,
} from "./authorizer.ts";
import { ruleAllows } from "./rules.ts";

const MAX_DECISIONS = 20_000;
const MAX_KEY_LENGTH = 1_024;

interface Grant {
  rules: readonly PolicyRule[];
  /** Why the rules apply to a user or, if the role doesn't exist, what is invalid. */
  reason: string;
  broken?: boolean;
}

interface Index {
  /**
   * Grants by subject, such as "u:jane" for a user and "g:dev" for a group. Service accounts count
   * as users.
   */
  cluster: Map<string, Grant[]>;
  byNamespace: Map<string, Map<string, Grant[]>>;
}

/**
 * Authorizes by the roles and bindings in the watch cache. The grant index is rebuilt when an
 * object of these four kinds changes, and decisions are cached until then.
 */
export class RbacAuthorizer implements Authorizer {
  private readonly sources: WatchCache[];
  private index: Index = { cluster: new Map(), byNamespace: new Map() };
  private builtAt = "";
  private readonly decisions = new Map<string, Decision>();
  private readonly store: EtcdStore;

  constructor(store: EtcdStore) {
    this.store = store;
    this.sources = ["roles", "clusterroles", "rolebindings", "clusterrolebindings"].map(
      (resource) => store.cache(resource),
    );
  }

  authorize(a: Attributes): Decision {
    this.refresh();
    const key = JSON.stringify([
      a.user.name,
      a.user.groups,
      a.verb,
      a.isResource ? [a.group, a.resource, a.subresource, a.namespace, a.name] : a.path,
    ]);
    const known = this.decisions.get(key);
    if (known) return known;
    const decision = this.decide(a);
    // Clients control the path length, so long keys are not cached, to bound memory.
    if (key.length > MAX_KEY_LENGTH) return decision;
    if (this.decisions.size >= MAX_DECISIONS) this.decisions.clear();
    this.decisions.set(key, decision);
    return decision;
  }

  rulesFor(user: User, namespace: string): PolicyRule[] {
    this.refresh();
    return [...this.grants(user, namespace)].flatMap((grant) => grant.rules);
  }

  listProblems(user: User, namespace: string): string[] {
    this.refresh();
    const broken = [...this.grants(user, namespace)].filter((grant) => grant.broken);
    return [...new Set(broken.map(({ reason }) => reason))];
  }

  private decide(a: Attributes): Decision {
    const problems = new Set<string>();
    for (const { rules, reason, broken } of this.grants(a.user, a.namespace)) {
      if (rules.some((rule) => ruleAllows(rule, a))) {
        return { allowed: true, reason: `RBAC: allowed by ${reason}` };
      }
      if (broken) problems.add(reason);
    }
    if (problems.size === 0) return NO_OPINION;
    return { allowed: false, denied: false, reason: `RBAC: ${aggregate([...problems])}` };
  }

  private *grants(user: User, namespace: string): Generator<Grant> {
    const subjects = [`u:${user.name}`, ...user.groups.map((group) => `g:${group}`)];
    for (const subject of subjects) yield* this.index.cluster.get(subject) ?? [];
    const local = namespace === "" ? undefined : this.index.byNamespace.get(namespace);
    if (local) for (const subject of subjects) yield* local.get(subject) ?? [];
  }

  private refresh(): void {
    const version = this.sources.map((cache) => `${cache.lastRevision}.${cache.size}`).join();
    if (version === this.builtAt) return;
    this.decisions.clear();
    this.index = this.build();
    this.builtAt = version;
  }

  private build(): Index {
    const index: Index = { cluster: new Map(), byNamespace: new Map() };
    const clusterRoleObjects = cachedObjects(this.store, "clusterroles");
    const clusterRoles = new Map(
      clusterRoleObjects.map((role) => [
        role.metadata.name,
        effectiveRules(role, clusterRoleObjects),
      ]),
    );
    const roles = new Map(
      cachedObjects(this.store, "roles").map((role) => [
        `${role.metadata.namespace}/${role.metadata.name}`,
        role.rules ?? [],
      ]),
    );

    for (const binding of cachedObjects(this.store, "clusterrolebindings")) {
      addGrants(index.cluster, binding, clusterRoles.get(binding.roleRef.name));
    }
    for (const binding of cachedObjects(this.store, "rolebindings")) {
      const { namespace = "" } = binding.metadata;
      const { kind, name } = binding.roleRef;
      const rules =
        kind === "ClusterRole" ? clusterRoles.get(name) : roles.get(`${namespace}/${name}`);
      let local = index.byNamespace.get(namespace);
      if (!local) {
        local = new Map();
        index.byNamespace.set(namespace, local);
      }
      addGrants(local, binding, rules as PolicyRule[] | undefined);
    }

    return index;
  }
}

/**
 * Returns the rules of a role. An aggregated role also has the rules of the roles that it selects,
 * and so on, even before a controller has written them into it.
 */
export function effectiveRules(role: ClusterRole, all: readonly ClusterRole[]): PolicyRule[] {
  const selectedRoles = new Set([role]);
  // The set grows during the loop. It contains each role once, even if roles select each other.
  for (const { aggregationRule } of selectedRoles) {
    const selectors = (aggregationRule?.clusterRoleSelectors ?? []).map(labelSelectorMatcher);
    if (selectors.length === 0) continue;
    for (const other of all) {
      if (selectors.some((selector) => selector.matches(other.metadata.labels))) {
        selectedRoles.add(other);
      }
    }
  }
  return [...selectedRoles].flatMap(({ rules }) => (rules ?? []) as PolicyRule[]);
}

/** Adds what a binding grants to its subjects. `rules` is undefined if its role doesn't exist. */
function addGrants(
  into: Map<string, Grant[]>,
  binding: RoleBinding | ClusterRoleBinding,
  rules: PolicyRule[] | undefined,
): void {
  const { kind, name } = binding.roleRef;
  const bindingNamespace = binding.metadata.namespace ?? "";
  const source =
    bindingNamespace === ""
      ? `ClusterRoleBinding "${binding.metadata.name}"`
      : `RoleBinding "${binding.metadata.name}/${bindingNamespace}"`;
  for (const subject of binding.subjects ?? []) {
    const namespace = subject.namespace || bindingNamespace;
    const key = keyOfSubject(subject, namespace);
    if (key === undefined) continue;
    const subjectName =
      subject.kind === "ServiceAccount" ? `${subject.name}/${namespace}` : subject.name;
    const grant = rules
      ? { rules, reason: `${source} of ${kind} "${name}" to ${subject.kind} "${subjectName}"` }
      : {
          rules: [],
          reason: `${kind.toLowerCase()}.rbac.authorization.k8s.io "${name}" not found`,
          broken: true,
        };
    const list = into.get(key);
    if (list) {
      list.push(grant);
    } else {
      into.set(key, [grant]);
    }
  }
}

function keyOfSubject(
  { kind, name }: { kind: string; name: string },
  namespace: string,
): string | undefined {
  if (kind === "User") return `u:${name}`;
  if (kind === "Group") return `g:${name}`;
  return kind === "ServiceAccount" && namespace !== ""
    ? `u:system:serviceaccount:${namespace}:${name}`
    : undefined;
}

/** Formats several errors like upstream's Aggregate. */
const aggregate = (messages: readonly string[]): string =>
  hasLength(messages, 1) ? messages[0] : `[${messages.join(", ")}]`;
