import { type Access, AuthorizerValue, ResourceCheck } from "@flotilla/kube-cel";
import type { Authorizer } from "../../authz/authorizer.ts";
import type { User } from "../../request/call.ts";
import type { AdmissionAttributes } from "../plugin.ts";
import { admissionRequest, requestNamespace } from "./request.ts";
import type { VersionedObjects } from "./versioned-objects.ts";

/** Returns the CEL variables that are available to both webhooks and policies. */
export function buildBindings(
  authorizer: Authorizer,
  attributes: AdmissionAttributes,
  versioned: VersionedObjects,
): Record<string, unknown> {
  const { definition, subresource, name, user } = attributes;
  const namespace = requestNamespace(attributes);
  const access = createCelAccess(authorizer, user);
  const { group, version, resource } = definition;
  return {
    object: versioned.object ?? null,
    oldObject: versioned.old ?? null,
    request: admissionRequest(attributes, versioned),
    authorizer: new AuthorizerValue(access),
    "authorizer.requestResource": new ResourceCheck(access, {
      group,
      version,
      resource,
      subresource,
      namespace,
      name,
    }),
  };
}

/**
 * Exposes the server's authorizer to CEL. Selectors aren't passed on, so a check may deny what is
 * only allowed with a selector.
 */
function createCelAccess(authorizer: Authorizer, user: User): Access {
  return {
    check({
      verb,
      group = "",
      version = "*",
      resource = "",
      subresource = "",
      namespace = "",
      name = "",
      path,
    }) {
      const isResource = path === undefined;

      return authorizer.authorize({
        user,
        verb,
        group,
        version,
        resource,
        subresource,
        namespace,
        name,
        path: path ?? "",
        isResource,
      });
    },
    as(namespace, name) {
      const groups = [
        "system:serviceaccounts",
        `system:serviceaccounts:${namespace}`,
        "system:authenticated",
      ];
      return createCelAccess(authorizer, {
        name: `system:serviceaccount:${namespace}:${name}`,
        groups,
      });
    },
  };
}
