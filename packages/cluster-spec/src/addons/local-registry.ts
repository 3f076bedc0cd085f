import { type ConfigMap, ConfigMaps, isNotFound } from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import { configMap } from "./objects.ts";

const NAME = "local-registry-hosting";
const NAMESPACE = "kube-public";
const KEY = "localRegistryHosting.v1";
/**
 * Holds the text that Flotilla wrote. Users may describe a registry of their own in the same
 * ConfigMap.
 */
const WRITTEN = "flotilla.dev/last-applied";

/** Returns the ConfigMap from which tools such as Tilt learn where to push images (KEP-1755). */
export function describeRegistry(port: number): ConfigMap {
  const text = `host: "localhost:${port}"\n`;
  const map = configMap(NAME, NAMESPACE, { [KEY]: text });
  return { ...map, metadata: { ...map.metadata, annotations: { [WRITTEN]: text } } };
}

/** Deletes that ConfigMap, unless a user has written or changed it. */
export async function removeRegistryDescription(client: ApiClient): Promise<void> {
  try {
    const { metadata, data } = await client.get(ConfigMaps, NAME, { namespace: NAMESPACE });
    const written = metadata.annotations?.[WRITTEN];
    if (written !== undefined && written === data?.[KEY]) {
      await client.delete(ConfigMaps, NAME, { namespace: NAMESPACE });
    }
  } catch (error) {
    if (!isNotFound(error)) throw error;
  }
}
