/**
 * Warns about overlapping paths in a volume: equal paths, or one that is a parent directory of
 * another.
 */
import type { Volume } from "../../types.ts";

interface File {
  path: string;
  /** Where the file comes from, if the volume has several sources. */
  source?: string;
}

const paths = (items: readonly { path?: string }[] | undefined, source?: string): File[] =>
  (items ?? []).map(({ path = "" }) => ({ path: path.replace(/(?<!\/)\/+$/, ""), source }));

export function overlappingFiles(volumes: readonly Volume[]): string[] {
  return volumes.flatMap(({ name, configMap, secret, downwardAPI, projected }) => {
    const named = (kind: string, of: string | undefined) => `${kind} ${JSON.stringify(of ?? "")}`;
    if (configMap) {
      return overlaps(name, named("ConfigMap", configMap.name), paths(configMap.items));
    }
    if (secret) return overlaps(name, named("Secret", secret.secretName), paths(secret.items));
    if (downwardAPI) return overlaps(name, "DownwardAPI", paths(downwardAPI.items));
    const sources = projected?.sources ?? [];
    const isEmpty = (source: object) => Object.keys(source).length === 0;
    const files = sources.flatMap((source) => [
      ...paths(source.configMap?.items, named("ConfigMap", source.configMap?.name)),
      ...paths(source.secret?.items, named("Secret", source.secret?.name)),
      ...paths(source.downwardAPI?.items, "DownwardAPI"),
      ...paths(source.serviceAccountToken && [source.serviceAccountToken], "ServiceAccountToken"),
      ...trustBundleFile(source.clusterTrustBundle),
      ...certificateFiles(source.podCertificate),
    ]);
    const missing = sources
      .filter(isEmpty)
      .slice(0, MAX_WARNINGS)
      .map(() => `volume ${JSON.stringify(name)} (Projected) has no sources provided`);
    return [...missing, ...overlaps(name, "Projected", files)];
  });
}

type Source = NonNullable<NonNullable<Volume["projected"]>["sources"]>[number];

function trustBundleFile(bundle: Source["clusterTrustBundle"]): File[] {
  return paths(
    bundle && [bundle],
    `ClusterTrustBundle ${JSON.stringify(bundle?.name ?? bundle?.signerName ?? "")}`,
  );
}

function certificateFiles(certificate: Source["podCertificate"]): File[] {
  const { certificateChainPath, keyPath, credentialBundlePath } = certificate ?? {};
  return [
    ...paths([{ path: certificateChainPath }], "PodCertificate chain"),
    ...paths([{ path: keyPath }], "PodCertificate key"),
    ...paths([{ path: credentialBundlePath }], "PodCertificate credential bundle"),
  ];
}

/**
 * A volume may have 100,000 files. These limits keep the work and the number of warnings from being
 * quadratic.
 */
const MAX_COMPARED = 250;
const MAX_WARNINGS = 100;

function overlaps(volume: string, kind: string, files: readonly File[]): string[] {
  const formatted = ({ path, source }: File) =>
    `${JSON.stringify(path)}${source ? ` (${source})` : ""}`;
  const isWithin = ({ path }: File, outer: File) =>
    (path[outer.path.length] ?? "/") === "/" && path.startsWith(outer.path);
  const warnings: string[] = [];
  const earlier: File[] = [];
  for (const file of files.filter(({ path }) => path)) {
    if (warnings.length >= MAX_WARNINGS) break;
    for (const other of earlier.filter((one) => isWithin(file, one) || isWithin(one, file))) {
      warnings.push(
        `volume ${JSON.stringify(volume)} (${kind}): overlapping paths: ${formatted(file)} with ${formatted(other)}`,
      );
    }
    if (earlier.length < MAX_COMPARED) earlier.push(file);
  }
  return warnings;
}
