import type { KubeObject, ResourceType } from "@flotilla/api";
import type { RestDeps } from "@flotilla/client/rest/call.ts";
import { discoverKinds } from "@flotilla/client/rest/discovery.ts";
import { UsageError } from "../errors.ts";

/**
 * Resolves "pod", "po", "pods", "Pod" or "deployments.apps" to a resource type, as kubectl does.
 * @throws UsageError with kubectl's message if there is none
 */
export async function findKind(deps: RestDeps, arg: string): Promise<ResourceType<KubeObject>> {
  const lowercase = arg.toLowerCase();
  for (const { singular, shortNames, verbs, ...type } of await discoverKinds(deps)) {
    const names = [type.resource, singular, type.kind.toLowerCase(), ...shortNames];
    if (
      verbs.includes("get") &&
      names.some((name) => lowercase === name || lowercase === `${name}.${type.group}`)
    ) {
      return type;
    }
  }
  throw new UsageError(`the server doesn't have a resource type "${arg}"`);
}
