/**
 * Decides whether an extension server is available. The order of the checks, the reasons and the
 * messages are the same as in kube-aggregator (pkg/controllers/status).
 */
import type { APIService, EndpointSlice, Service } from "@flotilla/api";

export interface Verdict {
  status: "True" | "False";
  reason: string;
  message: string;
}

export const AVAILABLE: Verdict = {
  status: "True",
  reason: "Passed",
  message: "all checks passed",
};

const unavailable = (reason: string, message: string): Verdict => ({
  status: "False",
  reason,
  message,
});

/**
 * Checks the extension server's Service and EndpointSlices. Returns undefined if the server itself
 * must be probed.
 */
export function checkServiceEndpoints(
  api: APIService,
  service: Service | undefined,
  slices: readonly EndpointSlice[],
): Verdict | undefined {
  const { namespace, name, port = 443 } = getService(api);
  const serviceRef = `service/${name} in ${JSON.stringify(namespace)}`;
  if (!service) return unavailable("ServiceNotFound", `${serviceRef} is not present`);
  if (service.spec?.type === "ExternalName") return undefined;
  const found = service.spec?.ports?.find((each) => each.port === port);
  if (!found) {
    return unavailable("ServicePortError", `${serviceRef} is not listening on port ${port}`);
  }
  // A Service without a selector may have no EndpointSlices. Then its cluster IP is used.
  if (slices.length === 0) {
    return service.spec?.selector
      ? unavailable("EndpointsNotFound", `cannot find endpointslices for ${serviceRef}`)
      : undefined;
  }
  const ready = slices.some(({ ports, endpoints }) => {
    const open = ports?.some((each) => (each.name ?? "") === (found.name ?? ""));
    return open && endpoints?.some(({ conditions }) => conditions?.ready !== false);
  });
  return ready
    ? undefined
    : unavailable(
        "MissingEndpoints",
        `endpointslices for ${serviceRef} have no addresses with port name ${JSON.stringify(found.name ?? "")}`,
      );
}

/**
 * Returns the Service reference of an extension server's APIService. Local APIServices have none.
 */
export function getService({ metadata, spec }: APIService) {
  if (!spec?.service) throw new Error(`APIService ${metadata.name} has no service`);
  return spec.service;
}

export const discoveryFailed = (url: string, why: string): Verdict =>
  unavailable("FailedDiscoveryCheck", `failing or missing response from ${url}: ${why}`);
