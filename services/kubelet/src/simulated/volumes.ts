import type { Volume } from "../pods/pod.ts";

type Projection = NonNullable<NonNullable<Volume["projected"]>["sources"]>[number];

/**
 * Omits the token and the CA certificate, which admission adds to every pod. Simulated containers
 * don't call the API with them.
 */
export function withoutCredentials(volume: Volume): Volume {
  const { projected } = volume;
  const isKept = ({ serviceAccountToken, configMap }: Projection) =>
    !serviceAccountToken && configMap?.name !== "kube-root-ca.crt";
  return projected
    ? { ...volume, projected: { ...projected, sources: projected.sources?.filter(isKept) } }
    : volume;
}
