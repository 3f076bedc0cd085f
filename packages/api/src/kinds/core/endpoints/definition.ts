import { joinHostPort } from "@flotilla/base";
import { ageColumn, column, defineResource, nameColumn } from "../../../define.ts";
import { ipWarnings } from "../../../validation/ip-warnings.ts";
import { firstFew, NONE } from "../../cells.ts";
import { type Endpoints, EndpointsResource } from "../types.ts";
import { validateEndpoints } from "./validation.ts";

export const endpoints = defineResource(EndpointsResource, {
  singular: "endpoints",
  shortNames: ["ep"],
  deprecation: "v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice",
  table: [nameColumn(), column("Endpoints", addresses), ageColumn()],
  defaults(object) {
    for (const subset of object.subsets ?? []) {
      for (const port of subset.ports ?? []) port.protocol ||= "TCP";
    }
  },
  strategy: {
    allowCreateOnUpdate: true,
    validate: validateEndpoints,
    warnings,
  },
});

/**
 * Returns warnings about the IP addresses. Endpoints managed by the endpoints controller are
 * skipped, because it writes IPs in canonical form.
 */
function warnings({ metadata, subsets = [] }: Endpoints): string[] {
  if (metadata.labels?.["endpoints.kubernetes.io/managed-by"] === "endpoint-controller") return [];
  return subsets.flatMap((subset, index) =>
    (["addresses", "notReadyAddresses"] as const).flatMap((list) =>
      (subset[list] ?? []).flatMap(({ ip }, at) =>
        ipWarnings(ip, `subsets[${index}].${list}[${at}].ip`),
      ),
    ),
  );
}

/**
 * Shows the first addresses with their ports, such as "10.0.0.1:80,10.0.0.2:80,10.0.0.3:80 + 2
 * more...".
 */
function addresses(object: Endpoints): string {
  const all = (object.subsets ?? []).flatMap(({ addresses: ready = [], ports = [] }) =>
    ports.length === 0
      ? ready.map(({ ip }) => ip)
      : ports.flatMap(({ port }) => ready.map(({ ip }) => joinHostPort(ip, port))),
  );
  return object.subsets?.length ? firstFew(all) : NONE;
}
