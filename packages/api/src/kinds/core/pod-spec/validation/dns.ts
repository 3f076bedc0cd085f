/**
 * Validates hostAliases and dnsConfig, from which the kubelet writes a pod's /etc/hosts and
 * /etc/resolv.conf.
 */
import type { FieldErrors } from "../../../../field-error.ts";
import { dns1123SubdomainErrors, searchDomainErrors } from "../../../../names.ts";
import { ipErrors } from "../../../../validation/ip.ts";
import type { PodSpec } from "../../types.ts";

const MAX_NAMESERVERS = 3;
const MAX_SEARCHES = 32;
const MAX_SEARCHES_LENGTH = 2048;

export function validateDns(
  { dnsPolicy, dnsConfig }: PodSpec,
  field: string,
  errors: FieldErrors,
): void {
  const { nameservers = [], searches = [], options = [] } = dnsConfig ?? {};
  if (dnsPolicy === "None") {
    if (!dnsConfig) {
      return errors.required(field, "must provide `dnsConfig` when `dnsPolicy` is None");
    }
    if (nameservers.length === 0) {
      return errors.required(
        `${field}.nameservers`,
        "must provide at least one DNS nameserver when `dnsPolicy` is None",
      );
    }
  }

  if (nameservers.length > MAX_NAMESERVERS) {
    errors.invalid(
      `${field}.nameservers`,
      nameservers,
      `must not have more than ${MAX_NAMESERVERS} nameservers`,
    );
  }
  nameservers.forEach((server, index) => {
    errors.invalidIfNew(`${field}.nameservers[${index}]`, server, ipErrors(server));
  });

  if (searches.length > MAX_SEARCHES) {
    errors.invalid(
      `${field}.searches`,
      searches,
      `must not have more than ${MAX_SEARCHES} search paths`,
    );
  }
  if (searches.join(" ").length > MAX_SEARCHES_LENGTH) {
    const problem = `must not have more than ${MAX_SEARCHES_LENGTH} characters (including spaces) in the search list`;
    errors.invalid(`${field}.searches`, searches, problem);
  }
  searches.forEach((search, index) => {
    const domain = search.replace(/\.$/, "");
    if (search !== ".") {
      errors.invalidEach(`${field}.searches[${index}]`, domain, searchDomainErrors(domain));
    }
  });

  options.forEach(({ name }, index) => {
    if (!name) errors.required(`${field}.options[${index}]`, "must not be empty");
  });
}

const MAX_HOSTNAME_BYTES = 64;

/**
 * Validates hostnameOverride, which sets the hostname seen inside the pod. It gets no DNS record
 * (KEP-4762).
 */
export function validateHostnameOverride(spec: PodSpec, field: string, errors: FieldErrors): void {
  const { hostnameOverride: name = "", setHostnameAsFQDN, hostNetwork } = spec;
  if (setHostnameAsFQDN) {
    errors.forbidden(field, "may not be specified when setHostnameAsFQDN is true");
  }
  if (hostNetwork) errors.forbidden(field, "may not be specified when hostNetwork is true");
  if (name.length > MAX_HOSTNAME_BYTES) errors.tooLong(field, MAX_HOSTNAME_BYTES);
  errors.invalidEach(field, name, dns1123SubdomainErrors(name));
}

export function validateHostAliases(
  aliases: PodSpec["hostAliases"],
  field: string,
  errors: FieldErrors,
): void {
  (aliases ?? []).forEach(({ ip = "", hostnames = [] }, index) => {
    errors.invalidIfNew(`${field}[${index}].ip`, ip, ipErrors(ip));
    hostnames.forEach((name, at) => {
      errors.invalidEach(`${field}[${index}].hostnames[${at}]`, name, dns1123SubdomainErrors(name));
    });
  });
}
