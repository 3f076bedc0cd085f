/** Validates Endpoints. Special addresses that would route back to the node itself are rejected. */
import type { FieldErrors } from "../../../field-error.ts";
import {
  dns1123LabelErrors,
  dns1123SubdomainErrors,
  portNumberErrors,
  qualifiedNameErrors,
} from "../../../names.ts";
import { oneOf } from "../../../validation/common.ts";
import { ipErrors, specialIpErrors } from "../../../validation/ip.ts";
import type { Endpoints } from "../types.ts";

type Subset = NonNullable<Endpoints["subsets"]>[number];
type Address = NonNullable<Subset["addresses"]>[number];
type Port = NonNullable<Subset["ports"]>[number];

export const PROTOCOLS = ["SCTP", "TCP", "UDP"];

export function validateEndpoints({ subsets = [] }: Endpoints, errors: FieldErrors): void {
  subsets.forEach(({ addresses = [], notReadyAddresses = [], ports = [] }, index) => {
    const at = `subsets[${index}]`;
    if (addresses.length === 0 && notReadyAddresses.length === 0) {
      errors.required(at, "must specify `addresses` or `notReadyAddresses`");
    }
    for (const [name, list] of Object.entries({ addresses, notReadyAddresses })) {
      list.forEach((address, i) => {
        validateAddress(address, `${at}.${name}[${i}]`, errors);
      });
    }
    ports.forEach((port, i) => {
      validatePort(port, ports.length > 1, `${at}.ports[${i}]`, errors);
    });
  });
}

function validateAddress(
  { ip = "", hostname, nodeName }: Partial<Address>,
  field: string,
  errors: FieldErrors,
): void {
  errors.invalidIfNew(`${field}.ip`, ip, ipErrors(ip));
  if (hostname) errors.invalidEach(`${field}.hostname`, hostname, dns1123LabelErrors(hostname));
  if (nodeName !== undefined) {
    errors.invalidEach(`${field}.nodeName`, nodeName, dns1123SubdomainErrors(nodeName));
  }
  errors.invalidEach(`${field}.ip`, ip, specialIpErrors(ip));
}

function validatePort(
  { name, port = 0, protocol, appProtocol }: Partial<Port>,
  needsName: boolean,
  field: string,
  errors: FieldErrors,
): void {
  if (name) {
    errors.invalidEach(`${field}.name`, name, dns1123LabelErrors(name));
  } else if (needsName) {
    errors.required(`${field}.name`);
  }
  errors.invalidEach(`${field}.port`, port, portNumberErrors(port));
  oneOf(`${field}.protocol`, protocol, PROTOCOLS, errors);
  if (appProtocol !== undefined) {
    errors.invalidEach(`${field}.appProtocol`, appProtocol, qualifiedNameErrors(appProtocol));
  }
}
