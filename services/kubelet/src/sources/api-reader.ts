import { RuntimeClasses, type Secret, type Service, Services } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { ApiClient, Informer, InformerFactory } from "@flotilla/client";
import { isStaticPod, type Pod } from "../pods/pod.ts";
import type { ApiReader } from "../worker/deps.ts";
import { ObjectCache } from "./object-cache.ts";
import { TokenManager } from "./tokens.ts";

/**
 * Reads the API objects that pods need. Informers are used for objects that many pods need, and
 * single calls for the others.
 */
export function createApiReader(deps: {
  client: ApiClient;
  clock: Clock;
  informers: InformerFactory;
}): ApiReader {
  const services: Informer<Service> = deps.informers.informer(Services);
  const classes = deps.informers.informer(RuntimeClasses);
  const objects = new ObjectCache(deps.client, deps.clock);
  const tokens = new TokenManager(deps.client, deps.clock);

  return {
    configMap: objects.configMap,
    secret: objects.secret,
    claim: objects.claim,
    volume: objects.volume,
    csiDriver: objects.csiDriver,
    attachment: objects.attachment,
    token: tokens.get,
    register: (pod) => objects.expire(pod.metadata.namespace),
    forget: (uid) => tokens.forget(uid),
    async services(pod) {
      // A static pod may be the API server itself, so it can't wait for the API.
      if (!isStaticPod(pod)) await services.synced();
      return services.lister.list();
    },
    async runtimeClass(name) {
      await classes.synced();
      return classes.lister.get(name);
    },
    async pullSecrets(pod) {
      const names = (pod.spec?.imagePullSecrets ?? [])
        .map((s) => s.name)
        .filter((n) => n !== undefined);
      // As upstream, the pull is tried without a Secret that can't be read, after a warning event.
      const found = await Promise.all(
        names.map((name) => objects.secret(pod.metadata.namespace, name).catch(() => undefined)),
      );
      return found.filter((s): s is Secret => s !== undefined);
    },
  };
}

/**
 * Replaces the API if there is no API server. Only static pods run then, which don't need API
 * objects.
 */
export const standaloneApiReader: ApiReader = {
  configMap: async () => undefined,
  secret: async () => undefined,
  claim: async () => undefined,
  volume: async () => undefined,
  csiDriver: async () => undefined,
  attachment: async () => undefined,
  services: async () => [],
  runtimeClass: async () => undefined,
  pullSecrets: async () => [],
  token: async (_pod: Pod) => {
    throw new Error("cannot request a token without an API server");
  },
  register() {},
  forget() {},
};
