import { parseIp } from "@flotilla/base";
import { ageColumn, column, defineResource, nameColumn } from "../../define.ts";
import type { FieldErrors } from "../../field-error.ts";
import { jsonEqual } from "../../json-equal.ts";
import {
  dns1123LabelErrors,
  dns1123SubdomainErrors,
  labelValueErrors,
  qualifiedNameErrors,
} from "../../names.ts";
import { canonicalIpErrors } from "../../validation/canonical-ip.ts";
import { immutable, oneOf } from "../../validation/common.ts";
import { ipErrors, specialIpErrors } from "../../validation/ip.ts";
import { ipWarnings } from "../../validation/ip-warnings.ts";
import { firstFew, UNSET } from "../cells.ts";
import { PROTOCOLS } from "../core/endpoints/validation.ts";
import { type EndpointSlice, EndpointSlices } from "./types.ts";

type Endpoint = NonNullable<EndpointSlice["endpoints"]>[number];

const MAX_ENDPOINTS = 1000;
const MAX_ADDRESSES = 100;
const MAX_PORTS = 20_000;
const MAX_HINTS = 8;
const CONTROLLERS = new Set<string | undefined>([
  "endpointslice-controller.k8s.io",
  "endpointslicemirroring-controller.k8s.io",
]);

export const endpointSlices = defineResource(EndpointSlices, {
  table: [
    nameColumn(),
    column("AddressType", (slice) => slice.addressType ?? ""),
    column(
      "Ports",
      (slice) =>
        firstFew((slice.ports ?? []).map(({ port, name }) => String(port ?? name ?? "*"))) || UNSET,
    ),
    column(
      "Endpoints",
      (slice) =>
        firstFew((slice.endpoints ?? []).flatMap(({ addresses }) => addresses ?? [])) || UNSET,
    ),
    ageColumn(),
  ],
  defaults(slice) {
    for (const port of slice.ports ?? []) {
      port.name ??= "";
      port.protocol ??= "TCP";
    }
  },
  strategy: {
    tracksGeneration: true,
    // Labels determine which Service a slice belongs to, so they count too.
    specChanged: ({ metadata, endpoints = [], ports = [] }, old) =>
      !jsonEqual(
        [metadata.labels ?? {}, endpoints, ports],
        [old.metadata.labels ?? {}, old.endpoints ?? [], old.ports ?? []],
      ),
    validate: validateTypeAndPorts,
    validateCreate: validateEndpoints,
    validateUpdate(slice, old, errors) {
      // Unchanged endpoints aren't revalidated, since older versions had fewer rules.
      if (!jsonEqual(withoutTopology(slice), withoutTopology(old))) {
        validateEndpoints(slice, errors);
      }
      immutable("addressType", slice.addressType, old.addressType, errors);
    },
    finish(slice, old) {
      if (old && jsonEqual(slice.endpoints, old.endpoints)) return;
      for (const endpoint of slice.endpoints ?? []) delete endpoint.deprecatedTopology;
    },
    warnings: (slice, old) => [
      ...(!old && slice.addressType === "FQDN"
        ? ["spec.addressType: FQDN endpoints are deprecated"]
        : []),
      ...addressWarnings(slice),
    ],
  },
});

/**
 * Returns the endpoints as they are stored: what a client writes into `deprecatedTopology` is
 * dropped.
 */
const withoutTopology = ({ endpoints = [] }: EndpointSlice): Endpoint[] =>
  endpoints.map(({ deprecatedTopology: _, ...rest }) => rest);

/**
 * Returns warnings about the IP addresses. Slices managed by the built-in controllers are skipped,
 * because they write IPs in canonical form.
 */
function addressWarnings({ metadata, endpoints = [] }: EndpointSlice): string[] {
  if (CONTROLLERS.has(metadata.labels?.["endpointslice.kubernetes.io/managed-by"])) return [];
  return endpoints.flatMap(({ addresses = [] }, index) =>
    addresses.flatMap((address, at) => ipWarnings(address, `endpoints[${index}].addresses[${at}]`)),
  );
}

function validateTypeAndPorts(
  { ports = [], addressType }: EndpointSlice,
  errors: FieldErrors,
): void {
  oneOf("addressType", addressType, ["FQDN", "IPv4", "IPv6"], errors);
  if (ports.length > MAX_PORTS) {
    errors.tooMany("ports", ports.length, MAX_PORTS);
  } else {
    validatePorts(ports, errors);
  }
}

function validateEndpoints(
  { endpoints = [], addressType }: EndpointSlice,
  errors: FieldErrors,
): void {
  if (endpoints.length > MAX_ENDPOINTS) {
    return errors.tooMany("endpoints", endpoints.length, MAX_ENDPOINTS);
  }
  endpoints.forEach((endpoint, index) => {
    validateEndpoint(endpoint, addressType, `endpoints[${index}]`, errors);
  });
}

/** Validates the ports of an EndpointSlice. As in upstream, the port numbers aren't checked. */
function validatePorts(ports: NonNullable<EndpointSlice["ports"]>, errors: FieldErrors): void {
  const names = new Set<string>();
  ports.forEach(({ name = "", protocol, appProtocol }, index) => {
    const at = `ports[${index}]`;
    if (name !== "") errors.invalidEach(`${at}.name`, name, dns1123LabelErrors(name));
    if (names.has(name)) errors.duplicate(`${at}.name`, name);
    names.add(name);
    if (!PROTOCOLS.includes(protocol ?? "")) {
      errors.notSupported(`${at}.protocol`, protocol ?? "", PROTOCOLS);
    }
    if (appProtocol !== undefined) {
      errors.invalidEach(`${at}.appProtocol`, appProtocol, qualifiedNameErrors(appProtocol));
    }
  });
}

function validateEndpoint(
  endpoint: Endpoint,
  type: string,
  field: string,
  errors: FieldErrors,
): void {
  const { addresses = [], nodeName, hostname, hints } = endpoint;
  if (addresses.length === 0) {
    errors.required(`${field}.addresses`, "must contain at least 1 address");
  }
  if (addresses.length > MAX_ADDRESSES) {
    errors.tooMany(`${field}.addresses`, addresses.length, MAX_ADDRESSES);
  }
  addresses.forEach((address, index) => {
    validateAddress(address, type, `${field}.addresses`, index, errors);
  });
  if (nodeName !== undefined) {
    errors.invalidEach(`${field}.nodeName`, nodeName, dns1123SubdomainErrors(nodeName));
  }
  if (hostname !== undefined) {
    errors.invalidEach(`${field}.hostname`, hostname, dns1123LabelErrors(hostname));
  }
  if (hints) validateHints(hints, `${field}.hints`, errors);
}

/** Validates the topology hints: the zones and nodes whose proxies should prefer the endpoint. */
function validateHints(
  { forZones = [], forNodes = [] }: NonNullable<Endpoint["hints"]>,
  field: string,
  errors: FieldErrors,
): void {
  const lists = {
    forZones: [forZones, labelValueErrors],
    forNodes: [forNodes, dns1123SubdomainErrors],
  } as const;
  for (const [list, [hints, problems]] of Object.entries(lists)) {
    if (hints.length > MAX_HINTS) {
      return errors.tooMany(`${field}.${list}`, hints.length, MAX_HINTS);
    }
    hints.forEach(({ name }, index) => {
      const at = `${field}.${list}[${index}].name`;
      if (hints.findIndex((hint) => hint.name === name) < index) errors.duplicate(at, name);
      errors.invalidEach(at, name, problems(name));
    });
  }
}

const IP_BITS = new Map([
  ["IPv4", 32],
  ["IPv6", 128],
]);

/**
 * Validates an address of this type. The addresses of an unknown type aren't checked, since the
 * slice reports the type.
 */
function validateAddress(
  address: string,
  type: string,
  field: string,
  index: number,
  errors: FieldErrors,
): void {
  const at = `${field}[${index}]`;
  if (type === "FQDN" && address === "") return errors.required(at);
  if (type === "FQDN") return validateDomain(address, at, errors);
  if (!IP_BITS.has(type)) return;
  const problems = type === "IPv6" ? canonicalIpErrors(address) : ipErrors(address);
  if (problems.length > 0) return errors.invalidIfNew(at, address, problems);
  if (parseIp(address)?.bits !== IP_BITS.get(type)) {
    errors.invalid(field, address, `must be an ${type} address`);
  }
  errors.invalidEach(at, address, specialIpErrors(address));
}

function validateDomain(address: string, field: string, errors: FieldErrors): void {
  const name = address.replace(/\.$/, "");
  const problems = dns1123SubdomainErrors(name);
  if (problems.length > 0) return errors.invalidEach(field, name, problems);
  if (!name.includes(".")) {
    return errors.invalid(
      field,
      name,
      "should be a domain with at least two segments separated by dots",
    );
  }
  const wrong = name.split(".").find((label) => dns1123LabelErrors(label).length > 0);
  if (wrong !== undefined) errors.invalidEach(field, wrong, dns1123LabelErrors(wrong));
}
