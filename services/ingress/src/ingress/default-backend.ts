import type { Ingress } from "@flotilla/api";
import type { DefaultBackend } from "../routing/route.ts";
import { resolveTarget, SourceError, type Sources } from "../sources.ts";
import type { Settings } from "./settings.ts";

export type IngressBackend = NonNullable<NonNullable<Ingress["spec"]>["defaultBackend"]>;

/**
 * Returns the backend configured by the `default-backend` and `custom-http-errors` annotations.
 * @param intended the backend that it substitutes for
 */
export function parseDefaultBackend(
  { metadata }: Ingress,
  { defaultBackend: name, errorCodes: codes }: Settings,
  intended: IngressBackend,
  sources: Sources,
  warn: (problem: string) => void,
): DefaultBackend | undefined {
  if (name === undefined && codes.length === 0) return undefined;
  const { service } = intended;
  const originHeaders = [
    ["X-Namespace", metadata.namespace ?? ""],
    ["X-Ingress-Name", metadata.name ?? ""],
    ["X-Service-Name", service?.name ?? ""],
    ["X-Service-Port", String(service?.port?.number ?? service?.port?.name ?? "")],
  ] as const;
  if (name === undefined) return { target: undefined, codes, headers: originHeaders };
  const key = `${metadata.namespace}/${name}`;
  const [first] = sources.service(key)?.spec?.ports ?? [];
  try {
    const target = resolveTarget(sources, key, { number: first?.port }, undefined);
    return { target, codes, headers: originHeaders };
  } catch (error) {
    if (!(error instanceof SourceError)) throw error;
    warn(`default backend: ${error.message}`);
    return { target: undefined, codes, headers: originHeaders };
  }
}
