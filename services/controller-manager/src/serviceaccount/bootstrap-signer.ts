import { type ConfigMap, ConfigMaps, jsonEqual, type Secret, Secrets } from "@flotilla/api";
import { detachedSignature } from "@flotilla/pki";
import { type Needs, startReconciler } from "../context.ts";
import { tolerateNotFoundOrConflict } from "../shared/tolerate-errors.ts";
import { expiresInMs, signingToken, TOKEN_NAMESPACE, TOKEN_TYPE } from "./bootstrap-tokens.ts";

const NAMESPACE = "kube-public";
const NAME = "cluster-info";
const KEY = `${NAMESPACE}/${NAME}`;
const SIGNATURE = "jws-kubeconfig-";

/**
 * Signs the ConfigMap cluster-info with each bootstrap token. It holds the cluster's address and CA
 * certificate, and is readable without authentication. A joining node knows a token, and so can
 * verify that the ConfigMap hasn't been tampered with in transit.
 */
export function startBootstrapSigner(context: Needs<"client" | "informers">): void {
  const { client, clock, informers } = context;
  const secrets = informers.informer(Secrets);
  const maps = informers.informer(ConfigMaps);

  const controller = startReconciler(context, [secrets, maps], {
    name: "bootstrap_signer",
    reconcile: async () => {
      const map = maps.lister.get(NAME, NAMESPACE);
      if (map?.data?.["kubeconfig"] === undefined) return undefined;

      const nowMs = clock.now();
      const tokens = secrets.lister
        .list({ namespace: TOKEN_NAMESPACE })
        .filter(({ type }) => type === TOKEN_TYPE);
      const data = withSignatures(map.data, map.data["kubeconfig"], tokens, nowMs);
      if (!jsonEqual(data, map.data)) {
        await tolerateNotFoundOrConflict(client.update(ConfigMaps, { ...map, data }));
      }

      const leftMs = tokens.map((secret) => expiresInMs(secret, nowMs) ?? 0).filter((ms) => ms > 0);
      // The signature of a token disappears when the token expires.
      return leftMs.length > 0 ? { requeueAfterMs: Math.min(...leftMs) } : undefined;
    },
  });

  controller.watch(maps, ({ metadata }) =>
    metadata.name === NAME && metadata.namespace === NAMESPACE ? KEY : undefined,
  );
  controller.watch(secrets, ({ type, metadata }) =>
    type === TOKEN_TYPE && metadata.namespace === TOKEN_NAMESPACE ? KEY : undefined,
  );
}

/** Returns the ConfigMap's data with the signatures of these tokens, and no others. */
function withSignatures(
  data: NonNullable<ConfigMap["data"]>,
  kubeconfig: string,
  secrets: readonly Secret[],
  nowMs: number,
): Record<string, string> {
  const others = Object.entries(data).filter(([key]) => !key.startsWith(SIGNATURE));
  const tokens = secrets
    .map((secret) => signingToken(secret, nowMs))
    .filter((token) => token !== undefined);
  const signatures = tokens.map((token) => [
    `${SIGNATURE}${token.id}`,
    detachedSignature(kubeconfig, token),
  ]);
  return Object.fromEntries([...others, ...signatures]);
}
