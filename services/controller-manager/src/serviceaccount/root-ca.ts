import { type ConfigMap, ConfigMaps, isAlreadyExists, isNotFound, Namespaces } from "@flotilla/api";
import { selfKey } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";

const NAME = "kube-root-ca.crt";
const DESCRIPTION_KEY = "kubernetes.io/description";
const DESCRIPTION =
  "Contains a CA bundle that can be used to verify the kube-apiserver when using internal endpoints such as the internal service IP or kubernetes.default.svc. No other usage is guaranteed across distributions of Kubernetes clusters.";

/**
 * Publishes the cluster's CA certificate in each namespace, where pods use it together with their
 * tokens.
 */
export function startRootCaPublisher(context: Needs<"client" | "informers", "rootCaPem">): void {
  const { client, informers, config } = context;
  const ca = config.rootCaPem;
  if (ca === undefined) return;

  const namespaces = informers.informer(Namespaces);
  const maps = informers.informer(ConfigMaps);

  const controller = startReconciler(context, [namespaces, maps], {
    name: "root_ca_cert_publisher",
    reconcile: async (name) => {
      const namespace = namespaces.lister.get(name);
      if (!namespace || namespace.metadata.deletionTimestamp) return;

      const existing = maps.lister.get(NAME, name);
      const data = { "ca.crt": ca };
      const annotations = { [DESCRIPTION_KEY]: DESCRIPTION };
      if (!existing) {
        await client
          .create(ConfigMaps, {
            metadata: { name: NAME, namespace: name, annotations },
            data,
          } as ConfigMap)
          .catch((error) => {
            if (!isAlreadyExists(error)) throw error;
          });
      } else if (
        JSON.stringify(existing.data) !== JSON.stringify(data) ||
        !existing.metadata.annotations?.[DESCRIPTION_KEY]
      ) {
        const metadata = {
          ...existing.metadata,
          annotations: { ...existing.metadata.annotations, ...annotations },
        };
        await client.update(ConfigMaps, { ...existing, metadata, data }).catch((error) => {
          if (!isNotFound(error)) throw error;
        });
      }
    },
  });

  controller.watch(namespaces, selfKey);
  controller.watch(
    maps,
    ({ metadata }) => (metadata.name === NAME ? metadata.namespace : undefined),
    { on: ["update", "delete"] },
  );
}
