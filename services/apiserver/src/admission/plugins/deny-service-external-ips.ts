import type { Service } from "@flotilla/api";
import { forbidden } from "../../request/errors.ts";
import type { AdmissionPlugin } from "../plugin.ts";

/** Rejects new external IPs (CVE-2020-8554). Services keep those that they have. */
export function denyServiceExternalIPs(): AdmissionPlugin {
  return {
    name: "DenyServiceExternalIPs",
    validate({ definition, subresource, name }, object, old) {
      if (
        definition.group !== "" ||
        definition.resource !== "services" ||
        subresource !== "" ||
        !object
      ) {
        return;
      }
      const ips = (service: unknown) => (service as Service | undefined)?.spec?.externalIPs ?? [];
      const before = new Set(ips(old));
      if (ips(object).some((ip) => !before.has(ip))) {
        throw forbidden(definition, name, "Use of external IPs is denied by admission control.");
      }
    },
  };
}
