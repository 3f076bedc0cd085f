import type { User } from "../request/call.ts";
import type { EtcdStore } from "../storage/etcd-store.ts";
import { requirements } from "./attributes.ts";
import {
  type Attributes,
  type Authorizer,
  type Decision,
  NO_OPINION,
  type PolicyRule,
} from "./authorizer.ts";
import { type Kind, NodeRelations } from "./node-relations.ts";
import { NODE_RULES } from "./node-rules.ts";
import { ruleAllows } from "./rules.ts";

const NODE_USER = "system:node:";
const LEASES = "kube-node-lease";
/** The evaluationError that marks a node's rule list as incomplete. */
export const NO_LIST = "node authorizer does not support user rule resolution";
const ALLOWED: Decision = { allowed: true, reason: "" };
const noOpinion = (reason: string): Decision => ({ allowed: false, denied: false, reason });

type ResourceCheck = (node: string, a: Attributes, relations: NodeRelations) => Decision;

/**
 * Lets a kubelet access its own node, the pods that are bound to it, and what those pods refer to,
 * but nothing of other nodes (upstream's Node authorizer, and KEP-4601 for nodes and pods).
 */
export class NodeAuthorizer implements Authorizer {
  private readonly relations: NodeRelations;

  constructor(store: Pick<EtcdStore, "cache">) {
    this.relations = new NodeRelations(store);
  }

  authorize(a: Attributes): Decision {
    const node = getNodeName(a.user);
    if (node === "") return noOpinion(`unknown node for user ${JSON.stringify(a.user.name)}`);
    if (node === undefined || !a.isResource) return NO_OPINION;
    const check = RESOURCE_CHECKS.get(`${a.group}/${a.resource}`);
    if (check) return check(node, a, this.relations);
    return NODE_RULES.some((rule) => ruleAllows(rule, a)) ? ALLOWED : NO_OPINION;
  }

  /**
   * Returns no rules: what a kubelet may do depends on its pods, so it can't be listed as rules.
   */
  rulesFor(): PolicyRule[] {
    return [];
  }

  listProblems(user: User): string[] {
    return getNodeName(user) === undefined ? [] : [NO_LIST];
  }
}

/**
 * Kinds for which fixed rules would allow too much. Here the decision depends on the kubelet's own
 * node and pods.
 */
const RESOURCE_CHECKS = new Map<string, ResourceCheck>([
  ["/secrets", readNamed("secrets")],
  ["/configmaps", readNamed("configmaps")],
  ["/persistentvolumeclaims", claim],
  ["/persistentvolumes", getNamed("persistentvolumes")],
  ["storage.k8s.io/volumeattachments", getNamed("volumeattachments")],
  ["resource.k8s.io/resourceclaims", getNamed("resourceclaims")],
  ["resource.k8s.io/resourceslices", ownSlices],
  ["/serviceaccounts", account],
  ["coordination.k8s.io/leases", lease],
  ["storage.k8s.io/csinodes", csiNode],
  ["/nodes", ownNode],
  ["/pods", ownPods],
]);

function allowIfRelated(
  kind: Kind,
  node: string,
  a: Attributes,
  relations: NodeRelations,
): Decision {
  if (a.name === "") return noOpinion("No Object name found");
  return relations.has(node, kind, a.namespace, a.name)
    ? ALLOWED
    : noOpinion(`no relationship found between node '${node}' and this object`);
}

function readNamed(kind: Kind): ResourceCheck {
  return (node, a, relations) => {
    if (!READ.has(a.verb)) return noOpinion("can only read resources of this type");
    if (a.subresource !== "") return noOpinion("cannot read subresource");
    if (a.namespace === "") return noOpinion("can only read namespaced object of this type");
    return allowIfRelated(kind, node, a, relations);
  };
}

function getNamed(kind: Kind): ResourceCheck {
  return (node, a, relations) => {
    if (a.verb !== "get") return noOpinion("can only get individual resources of this type");
    if (a.subresource !== "") return noOpinion("cannot get subresource");
    return allowIfRelated(kind, node, a, relations);
  };
}

/**
 * Authorizes a kubelet's request for a claim. A kubelet may read the claims of its pods, and write
 * their status after it has expanded their volumes.
 */
function claim(node: string, a: Attributes, relations: NodeRelations): Decision {
  if (a.subresource !== "status") return getNamed("persistentvolumeclaims")(node, a, relations);
  if (a.verb !== "update" && a.verb !== "patch") {
    return noOpinion("can only get/update/patch this type");
  }
  return allowIfRelated("persistentvolumeclaims", node, a, relations);
}

/**
 * Authorizes a kubelet's request for a service account. A kubelet may request tokens for the
 * service accounts of its pods, and read these accounts for credential providers.
 */
function account(node: string, a: Attributes, relations: NodeRelations): Decision {
  if (a.verb === "get" && a.subresource === "") {
    return readNamed("serviceaccounts")(node, a, relations);
  }
  if (a.verb !== "create" || a.name === "") {
    return noOpinion("can only create tokens for individual service accounts");
  }
  if (a.subresource !== "token") {
    return noOpinion("can only create token subresource of serviceaccount");
  }
  return allowIfRelated("serviceaccounts", node, a, relations);
}

const READ = new Set(["get", "list", "watch"]);
const SINGLE_OBJECT_VERBS = new Set(["get", "create", "update", "patch", "delete"]);

/**
 * Authorizes a kubelet's request for a Lease. A request to create a lease has no name in its path.
 * So admission checks the name, in the object itself.
 */
function lease(node: string, { verb, namespace, name }: Attributes): Decision {
  if (!SINGLE_OBJECT_VERBS.has(verb)) {
    return noOpinion("can only get, create, update, patch, or delete a node lease");
  }
  if (namespace !== LEASES) {
    return noOpinion(`can only access leases in the ${JSON.stringify(LEASES)} system namespace`);
  }
  if (verb !== "create" && name !== node) {
    return noOpinion("can only access node lease with the same name as the requesting node");
  }
  return ALLOWED;
}

function csiNode(node: string, { verb, subresource, name }: Attributes): Decision {
  if (!SINGLE_OBJECT_VERBS.has(verb)) {
    return noOpinion("can only get, create, update, patch, or delete a CSINode");
  }
  if (subresource !== "") return noOpinion("cannot authorize CSINode subresources");
  if (verb !== "create" && name !== node) {
    return noOpinion("can only access CSINode with the same name as the requesting node");
  }
  return ALLOWED;
}

/**
 * Authorizes a kubelet's request for a Node. A kubelet may write Node objects. Admission then makes
 * sure that it only writes its own.
 */
function ownNode(node: string, { verb, subresource, name }: Attributes): Decision {
  if (subresource === "status") return verb === "update" || verb === "patch" ? ALLOWED : NO_OPINION;
  if (subresource !== "") return NO_OPINION;
  if (verb === "create" || verb === "update" || verb === "patch") return ALLOWED;
  if (!READ.has(verb)) return NO_OPINION;
  if (name === node) return ALLOWED;
  return noOpinion(
    `node '${node}' cannot read ${name === "" ? "all nodes" : `'${name}'`}, only its own Node object`,
  );
}

function ownPods(node: string, a: Attributes, relations: NodeRelations): Decision {
  const { verb, subresource } = a;
  if (subresource === "status") return verb === "update" || verb === "patch" ? ALLOWED : NO_OPINION;
  if (subresource === "eviction") return verb === "create" ? ALLOWED : NO_OPINION;
  if (subresource !== "") return NO_OPINION;
  if (verb === "get") return allowIfRelated("pods", node, a, relations);
  if (verb === "create" || verb === "delete") return ALLOWED;
  if (verb !== "list" && verb !== "watch") return NO_OPINION;
  if (selects(a, node)) return ALLOWED;
  if (a.name !== "") return allowIfRelated("pods", node, a, relations);
  return noOpinion("can only list/watch pods with spec.nodeName field selector");
}

/**
 * Authorizes a kubelet's request for ResourceSlices. A kubelet publishes the devices of its node in
 * ResourceSlices. Admission checks the slices that it creates.
 */
function ownSlices(node: string, a: Attributes, relations: NodeRelations): Decision {
  if (a.subresource !== "") return noOpinion("cannot authorize ResourceSlice subresources");
  if (a.verb === "create") return ALLOWED;
  if (["get", "update", "patch", "delete"].includes(a.verb)) {
    return allowIfRelated("resourceslices", node, a, relations);
  }
  if (!["watch", "list", "deletecollection"].includes(a.verb)) {
    const verbs = "get, watch, list, create, update, patch, delete, deletecollection";
    return noOpinion(`only the following verbs are allowed for a ResourceSlice: ${verbs}`);
  }
  return selects(a, node)
    ? ALLOWED
    : noOpinion("can only list/watch/deletecollection resourceslices with nodeName field selector");
}

/** Returns whether a collection request selects only the objects of this node. */
const selects = ({ fieldSelector }: Attributes, node: string): boolean =>
  requirements(fieldSelector).some(
    ({ field, value }) => field === "spec.nodeName" && value === node,
  );

function getNodeName(user: User): string | undefined {
  if (!user.groups.includes("system:nodes") || !user.name.startsWith(NODE_USER)) return undefined;
  return user.name.slice(NODE_USER.length);
}
