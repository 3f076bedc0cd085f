import type { Ingress, IngressClass } from "./kinds/types.ts";

/**
 * The `spec.controller` of IngressClasses, and `spec.controllerName` of GatewayClasses, served by
 * Flotilla's built-in proxy.
 */
export const BUILTIN_INGRESS_CONTROLLER = "flotilla.dev/ingress";
export const BUILTIN_GATEWAY_CONTROLLER = "flotilla.dev/gateway";

/**
 * Ingresses of this class are served as long as no IngressClass has this name, because
 * ingress-nginx tutorials use it. Installing ingress-nginx creates its IngressClass, which takes
 * them over.
 */
export const FALLBACK_INGRESS_CLASS = "nginx";

/** Returns the name of an Ingress's class, which older manifests give in an annotation. */
export const getIngressClass = ({ spec, metadata }: Ingress): string | undefined =>
  spec?.ingressClassName ?? metadata.annotations?.["kubernetes.io/ingress.class"];

/** Returns whether Flotilla's built-in proxy serves an Ingress. */
export function isBuiltinIngress(
  ingress: Ingress,
  findClass: (name: string) => IngressClass | undefined,
): boolean {
  const name = getIngressClass(ingress);
  if (name === undefined) return false;
  const found = findClass(name);
  return found
    ? found.spec?.controller === BUILTIN_INGRESS_CONTROLLER
    : name === FALLBACK_INGRESS_CLASS;
}
