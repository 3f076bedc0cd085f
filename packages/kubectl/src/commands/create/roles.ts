import type { Call } from "../../command.ts";
import { CommandError, PlainError } from "../../errors.ts";
import { list, repeated } from "../../flags/flag.ts";
import type { Kind, Kinds } from "../../server/kinds.ts";
import { generator } from "./generator.ts";

const RESOURCE_VERBS =
  "* get delete list create update patch watch proxy deletecollection use bind escalate impersonate".split(
    " ",
  );
const PATH_VERBS = "* get put post head options delete patch".split(" ");
const RBAC = "rbac.authorization.k8s.io";
/** These verbs only apply to these resources, some of which aren't in discovery. */
const SPECIAL_VERBS: Record<string, readonly string[]> = {
  use: ["podsecuritypolicies.policy", "podsecuritypolicies.extensions"],
  bind: [`roles.${RBAC}`, `clusterroles.${RBAC}`],
  escalate: [`roles.${RBAC}`, `clusterroles.${RBAC}`],
  impersonate: ["users.", "serviceaccounts.", "groups.", "userextras.authentication.k8s.io"],
};

const RULE_FLAGS = {
  verb: list("What is allowed: get, list, watch, create … May be repeated."),
  resource: list("On what, such as pods, deployments.apps or pods/log. May be repeated."),
  "resource-name": repeated("Only on objects with this name. May be repeated."),
};

const distinct = (items: readonly string[]): string[] => [...new Set(items)];
const normalizeVerbs = (given: readonly string[]): string[] =>
  given.includes("*") ? ["*"] : distinct(given);

interface Resource {
  readonly group: string;
  readonly resource: string;
  readonly subresource: string;
  /** Undefined if the server doesn't have it. */
  readonly kind: Kind | undefined;
}

async function resolveResource(kinds: Kinds, text: string): Promise<Resource> {
  const slash = text.indexOf("/");
  const [name, subresource] =
    slash < 0 ? [text, ""] : [text.slice(0, slash), text.slice(slash + 1)];
  const [resource = "", ...group] = name.split(".");
  if (resource === "") {
    throw new CommandError("resource must be specified if apiGroup/subresource specified");
  }
  const kind = resource === "*" ? undefined : await kinds.find(name);
  return {
    group: kind?.group ?? group.join("."),
    resource: kind?.resource ?? resource,
    subresource,
    kind,
  };
}

/** @throws CommandError if the server has no such resource, or if a verb doesn't apply to it */
function checkResources(resources: readonly Resource[], verbs: readonly string[]): void {
  for (const { group, resource, kind } of resources) {
    if (resource === "*") return;
    const special = verbs.filter((verb) => SPECIAL_VERBS[verb]);
    for (const verb of special) {
      if (!SPECIAL_VERBS[verb]?.includes(`${resource}.${group}`)) {
        throw new CommandError(`can not perform '${verb}' on '${resource}' in group '${group}'`);
      }
    }
    if (!kind && special.length === 0) {
      throw new PlainError(
        `the server doesn't have a resource type ${JSON.stringify(resource)}${group ? ` in group ${JSON.stringify(group)}` : ""}`,
      );
    }
  }
}

async function buildRules(
  call: Call<typeof RULE_FLAGS>,
  paths: readonly string[] = [],
): Promise<object[]> {
  const { flags, kinds, printErr } = call;
  const verbs = normalizeVerbs(flags.verb);
  const resources = await Promise.all(
    (flags.resource.includes("*") ? ["*"] : flags.resource).map((text) =>
      resolveResource(kinds, text),
    ),
  );
  if (resources.length > 0) {
    for (const verb of verbs) {
      if (!RESOURCE_VERBS.includes(verb)) {
        printErr(`Warning: '${verb}' is not a standard resource verb\n`);
      }
    }
  }
  checkResources(resources, verbs);
  const names = distinct(flags["resource-name"]);
  const groups = distinct(resources.map(({ group }) => group)).sort();
  const rules: object[] = groups.map((group) => ({
    verbs,
    apiGroups: [group],
    resources: distinct(
      resources
        .filter((each) => each.group === group)
        .map((each) => each.resource + (each.subresource && `/${each.subresource}`)),
    ),
    ...(names.length > 0 ? { resourceNames: names } : {}),
  }));
  return paths.length > 0 ? [...rules, { verbs, nonResourceURLs: distinct(paths) }] : rules;
}

export const role = generator({
  name: "role",
  summary: "Create a role with a single rule",
  usage:
    "NAME --verb=VERB --resource=RESOURCE.GROUP/SUBRESOURCE [--resource-name=NAME] [--dry-run=server|client|none]",
  examples: [["kubectl create role reader --verb=get,list,watch --resource=pods", "May read pods"]],
  flags: RULE_FLAGS,
  async make(call, name) {
    if (call.flags.verb.length === 0) throw new CommandError("at least one verb must be specified");
    if (call.flags.resource.length === 0) {
      throw new CommandError("at least one resource must be specified");
    }
    return {
      kind: "Role",
      apiVersion: `${RBAC}/v1`,
      metadata: { name },
      rules: await buildRules(call),
    };
  },
});

export const clusterRole = generator({
  name: "clusterrole",
  summary: "Create a cluster role",
  usage:
    "NAME --verb=VERB --resource=RESOURCE.GROUP [--resource-name=NAME] [--dry-run=server|client|none]",
  examples: [
    [
      "kubectl create clusterrole reader --verb=get,list,watch --resource=pods",
      "May read the pods of all namespaces",
    ],
    [
      "kubectl create clusterrole logs --verb=get --non-resource-url='/logs/*'",
      "May read paths of the API server",
    ],
  ],
  flags: {
    ...RULE_FLAGS,
    "non-resource-url": list("A path of the API server, such as /metrics."),
    "aggregation-rule": list("A label selector for the cluster roles to aggregate."),
  },
  global: true,
  async make(call, name) {
    const { flags } = call;
    const paths = flags["non-resource-url"];
    const labels = Object.fromEntries(flags["aggregation-rule"].map((pair) => pair.split("=", 2)));
    const type = { kind: "ClusterRole", apiVersion: `${RBAC}/v1`, metadata: { name } };

    if (flags["aggregation-rule"].length > 0) {
      if (
        [paths, flags.verb, flags.resource, flags["resource-name"]].some(
          (given) => given.length > 0,
        )
      ) {
        throw new CommandError(
          "aggregation rule must be specified without nonResourceURLs, verbs, resources or resourceNames",
        );
      }
      return {
        ...type,
        rules: null,
        aggregationRule: { clusterRoleSelectors: [{ matchLabels: labels }] },
      };
    }

    if (flags.verb.length === 0) throw new CommandError("at least one verb must be specified");
    if (flags.resource.length === 0 && paths.length === 0) {
      throw new CommandError("one of resource or nonResourceURL must be specified");
    }
    const rules = await buildRules(call, paths);
    checkPaths(paths, normalizeVerbs(flags.verb));
    return { ...type, rules };
  },
});

function checkPaths(paths: readonly string[], verbs: readonly string[]): void {
  if (paths.length === 0) return;
  for (const verb of verbs) {
    if (!PATH_VERBS.includes(verb)) {
      throw new CommandError(`invalid verb: '${verb}' for nonResourceURL`);
    }
  }
  for (const path of paths) {
    if (path === "*") continue;
    if (!path.startsWith("/")) throw new CommandError("nonResourceURL should start with /");
    if (path.slice(0, -1).includes("*")) {
      throw new CommandError(
        "nonResourceURL only supports wildcard matches when '*' is at the end",
      );
    }
  }
}
