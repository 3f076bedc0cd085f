import {
  type Definitions,
  groupVersion,
  jsonEqual,
  type KubeObject,
  type ResourceDefinition,
} from "@flotilla/api";
import { buildCheckAttributes } from "../../authz/attributes.ts";
import type { Attributes, Authorizer } from "../../authz/authorizer.ts";
import { forbidden } from "../../request/errors.ts";
import type { AdmissionAttributes, AdmissionPlugin } from "../plugin.ts";

type Owner = NonNullable<KubeObject["metadata"]["ownerReferences"]>[number];

const ALL_FINALIZERS = { group: "*", resource: "*", subresource: "finalizers", name: "*" };

/**
 * Authorizes changes of owner references. An owner reference lets the garbage collector delete an
 * object. So users who change the references of an existing object must be allowed to delete it.
 * With `blockOwnerDeletion`, the object also delays the deletion of its owner. So users who set it
 * must be allowed to update the owner's finalizers (upstream's
 * OwnerReferencesPermissionEnforcement).
 */
export function ownerReferencesPermission({
  authorizer,
  definitions,
}: {
  authorizer: Authorizer;
  definitions: Definitions;
}): AdmissionPlugin {
  return {
    name: "OwnerReferencesPermissionEnforcement",
    validate(attributes, object, old) {
      if (attributes.subresource === "status" && attributes.definition.resource === "pods") return;
      const owners = listOwners(object);
      if (!object?.metadata || jsonEqual(owners, listOwners(old))) return;

      const reject = (why: string) => forbidden(attributes.definition, attributes.name, why);
      const checkAccess = (requested: Attributes, why: string) => {
        const decision = authorizer.authorize(requested);
        if (!decision.allowed) throw reject(`${why}: ${decision.reason}, <nil>`);
      };

      if (attributes.operation !== "CREATE") {
        checkAccess(
          deleteCheck(attributes),
          "cannot set an ownerRef on a resource you can't delete",
        );
      }

      const blocking = newlyBlocking(owners, listOwners(old));
      // A user who may update all finalizers can also reference an owner of an unknown kind, such
      // as an extension server's.
      if (
        blocking.length === 0 ||
        authorizer.authorize(buildCheckAttributes(attributes.user, "update", ALL_FINALIZERS))
          .allowed
      ) {
        return;
      }

      for (const owner of blocking) {
        const kinds = findOwnerKinds(definitions, owner);
        if (kinds.length === 0) {
          const what = `APIVersion ${owner.apiVersion} Kind ${owner.kind}`;
          throw reject(
            `cannot set blockOwnerDeletion in this case because cannot find RESTMapping for ${what}: no matches for kind`,
          );
        }
        for (const kind of kinds) {
          checkAccess(
            finalizersCheck(attributes, kind, owner),
            "cannot set blockOwnerDeletion if an ownerReference refers to a resource you can't set finalizers on",
          );
        }
      }
    },
  };
}

const listOwners = (object: KubeObject | undefined): readonly Owner[] =>
  object?.metadata?.ownerReferences ?? [];

const newlyBlocking = (owners: readonly Owner[], before: readonly Owner[]): Owner[] =>
  owners.filter(
    (owner) =>
      owner.blockOwnerDeletion && !before.find(({ uid }) => uid === owner.uid)?.blockOwnerDeletion,
  );

const findOwnerKinds = (
  definitions: Definitions,
  { apiVersion, kind }: Owner,
): ResourceDefinition[] =>
  definitions
    .all()
    .filter(
      (one) =>
        one.kind === kind &&
        groupVersion(one.group, one.version) === apiVersion &&
        one.storage !== undefined,
    );

function deleteCheck({
  user,
  definition,
  namespace,
  name,
  subresource,
}: AdmissionAttributes): Attributes {
  const { group, resource } = definition;
  return buildCheckAttributes(user, "delete", { group, resource, subresource, namespace, name });
}

/**
 * Returns the check whether the user may update the owner's finalizers. A namespaced owner is in
 * the object's own namespace.
 */
function finalizersCheck(
  { user, namespace }: AdmissionAttributes,
  { group, resource, namespaced }: ResourceDefinition,
  { name }: Owner,
): Attributes {
  return buildCheckAttributes(user, "update", {
    group,
    resource,
    subresource: "finalizers",
    name,
    ...(namespaced ? { namespace } : {}),
  });
}
