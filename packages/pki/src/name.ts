import { formatIp, parseIp } from "@flotilla/base";
import {
  AttributeTypeAndValue,
  AttributeValue,
  GeneralName,
  Name,
  RelativeDistinguishedName,
  SubjectAlternativeName,
} from "@peculiar/asn1-x509";

/**
 * The owner of a certificate. Kubernetes takes the common name as the user's name and each
 * organization as a group.
 */
export interface Subject {
  commonName: string;
  organizations?: string[];
}

/**
 * Subject alternative names by type. A DNS name stays a DNS name, even if it looks like an IP
 * address.
 */
export interface AltNames {
  dnsNames: readonly string[];
  ipAddresses: readonly string[];
  emails: readonly string[];
  uris: readonly string[];
}

const OID_COMMON_NAME = "2.5.4.3";
const OID_ORGANIZATION = "2.5.4.10";
/** Country, province, locality, street and postal code. */
const OIDS_OF_ADDRESS = ["2.5.4.6", "2.5.4.8", "2.5.4.7", "2.5.4.9", "2.5.4.17"];
const OID_UNIT = "2.5.4.11";
const OID_SERIAL_NUMBER = "2.5.4.5";

const findAttributes = (name: Name, type: string): AttributeTypeAndValue[] =>
  [...name].flatMap((relative) => [...relative]).filter((attribute) => attribute.type === type);

/**
 * Builds the X.509 distinguished name for a subject.
 * @param requested the name in a certificate request, whose address, units and serial number are
 *   kept. As in upstream, its other attributes are dropped, since they may mean something that
 *   nobody has checked, such as a user's uid.
 */
export function encodeName(
  { commonName, organizations = [] }: Subject,
  requested = new Name(),
): Name {
  const text = (type: string, utf8String: string) =>
    new AttributeTypeAndValue({ type, value: new AttributeValue({ utf8String }) });
  const attributes = [
    ...OIDS_OF_ADDRESS.flatMap((type) => findAttributes(requested, type)),
    ...organizations.map((organization) => text(OID_ORGANIZATION, organization)),
    ...findAttributes(requested, OID_UNIT),
    ...(commonName === "" ? [] : [text(OID_COMMON_NAME, commonName)]),
    ...findAttributes(requested, OID_SERIAL_NUMBER),
  ];
  return new Name(attributes.map((attribute) => new RelativeDistinguishedName([attribute])));
}

/**
 * Returns the common name and the organizations in an X.509 distinguished name.
 * @throws Error if the common name or an organization has a string type that Go's parser rejects
 *   too
 */
export function decodeName(name: Name): Required<Subject> {
  const texts = (type: string) =>
    findAttributes(name, type).map(({ value }) => {
      const text =
        value.utf8String ??
        value.printableString ??
        value.ia5String ??
        value.teletexString ??
        value.bmpString;
      if (text === undefined) throw new Error("x509: invalid attribute value in the subject");
      return text;
    });
  return {
    commonName: texts(OID_COMMON_NAME).at(-1) ?? "",
    organizations: texts(OID_ORGANIZATION),
  };
}

/**
 * Returns undefined if there are no names.
 * @param hosts DNS names and IP addresses, which are told apart by their syntax
 */
export function encodeAltNames(
  hosts: readonly string[],
  typed: Partial<AltNames>,
): SubjectAlternativeName | undefined {
  const { dnsNames = [], ipAddresses = [], emails = [], uris = [] } = typed;
  const dns = (dNSName: string) => new GeneralName({ dNSName });
  const ip = (address: string) => new GeneralName({ iPAddress: canonicalIp(address) });
  const names = [
    ...hosts.map((host) => (parseIp(host) ? ip(host) : dns(host))),
    ...dnsNames.map(dns),
    ...ipAddresses.map(ip),
    ...emails.map((rfc822Name) => new GeneralName({ rfc822Name })),
    ...uris.map((uniformResourceIdentifier) => new GeneralName({ uniformResourceIdentifier })),
  ];
  return names.length > 0 ? new SubjectAlternativeName(names) : undefined;
}

/**
 * Decodes the DNS names, IP addresses, email addresses and URIs among the alternative names. Names
 * of other types are dropped, as in upstream.
 * @throws Error if a name is malformed
 */
export function decodeAltNames(names: readonly GeneralName[]): AltNames {
  const texts = (type: "dNSName" | "iPAddress" | "rfc822Name" | "uniformResourceIdentifier") => {
    const found = [...names].flatMap((name) => name[type] ?? []);
    if (found.some((text) => /\P{ASCII}/u.test(text))) {
      throw new Error(`x509: SAN ${type} is malformed`);
    }
    return found;
  };
  return {
    dnsNames: texts("dNSName"),
    ipAddresses: texts("iPAddress").map(canonicalIp),
    emails: texts("rfc822Name"),
    uris: texts("uniformResourceIdentifier"),
  };
}

/**
 * Returns the canonical form of an IP address. The library would accept CIDRs, and misreads IPv6
 * addresses that end in dotted decimal.
 */
function canonicalIp(text: string): string {
  const address = parseIp(text);
  if (!address) throw new Error("x509: SAN iPAddress is malformed");
  return formatIp(address);
}
