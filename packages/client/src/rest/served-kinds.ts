import type { KubeObject, ResourceType } from "@flotilla/api";

/** The form of discovery that has all groups in one document (KEP-3352). */
export const ALL_GROUPS = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";

export interface GroupDiscoveryList {
  items: {
    metadata: { name?: string };
    versions: {
      version: string;
      resources?: {
        resource: string;
        responseKind: { kind: string };
        scope: string;
        singularResource: string;
        shortNames?: string[];
        categories?: string[];
        verbs: string[];
        subresources?: { subresource: string }[];
      }[];
    }[];
  }[];
}

/** A kind as the API server describes it. */
export interface ServedKind extends ResourceType<KubeObject> {
  singular: string;
  shortNames: readonly string[];
  categories: readonly string[];
  verbs: readonly string[];
  /** The names of the kind's subresources, such as "status" and "scale". */
  subresources: readonly string[];
}

/**
 * Returns the kinds in all versions of all groups, in the server's order. The preferred version of
 * a group is first.
 */
export const servedKinds = ({ items }: GroupDiscoveryList): ServedKind[] =>
  items.flatMap(({ metadata: { name: group = "" }, versions }) =>
    versions.flatMap(({ version, resources = [] }) =>
      resources.map(
        ({
          resource,
          responseKind,
          scope,
          singularResource,
          shortNames = [],
          categories = [],
          verbs,
          subresources = [],
        }) => ({
          group,
          version,
          resource,
          kind: responseKind.kind,
          namespaced: scope === "Namespaced",
          singular: singularResource,
          shortNames,
          categories,
          verbs,
          subresources: subresources.map(({ subresource }) => subresource),
        }),
      ),
    ),
  );
