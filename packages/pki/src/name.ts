import { isIP } from "node:net";
import { context, DerError, type DerNode, decodeOid, encode, oid, sequence, set, TAG, utf8 } from "./der.ts";

/** The owner of a certificate. Kubernetes takes the common name as the user's name and each organization as a group. */
export interface Subject {
  commonName: string;
  organizations?: string[];
}

/** Alternative names that aren't those of a host, such as a SPIFFE identity. */
export interface OtherAltNames {
  emails?: readonly string[];
  uris?: readonly string[];
}

const OID_COMMON_NAME = "2.5.4.3";
const OID_ORGANIZATION = "2.5.4.10";
/** Country, province, locality, street and postal code. */
const OIDS_OF_ADDRESS = ["2.5.4.6", "2.5.4.8", "2.5.4.7", "2.5.4.9", "2.5.4.17"];
const OID_UNIT = "2.5.4.11";
const OID_SERIAL_NUMBER = "2.5.4.5";

/**
 * @param requested the name in a certificate request, whose address, units and serial number are kept. As in upstream, its other
 * attributes are dropped, since they may mean something that nobody has checked, such as a user's uid.
 */
export function encodeName(subject: Subject, requested?: DerNode): Buffer {
  const attribute = (type: string, value: Uint8Array) => set(sequence(oid(type), value));
  const asked = (requested?.children ?? []).flatMap(({ children }) => children).map(({ children }) => children);
  const kept = (type: string) => asked.filter(([id]) => id!.raw.equals(oid(type))).map(([, value]) => attribute(type, value!.raw));
  return sequence(
    ...OIDS_OF_ADDRESS.flatMap(kept),
    ...(subject.organizations ?? []).map((organization) => attribute(OID_ORGANIZATION, utf8(organization))),
    ...kept(OID_UNIT),
    ...(subject.commonName === "" ? [] : [attribute(OID_COMMON_NAME, utf8(subject.commonName))]),
    ...kept(OID_SERIAL_NUMBER),
  );
}

export function decodeName(name: DerNode): Subject {
  const organizations: string[] = [];
  let commonName = "";
  for (const relative of name.children) {
    for (const attribute of relative.children) {
      const [type, value] = attribute.children;
      if (!type || !value) throw new DerError("bad name attribute");
      const dotted = decodeOid(type.content);
      if (dotted === OID_COMMON_NAME) commonName = value.content.toString("utf8");
      if (dotted === OID_ORGANIZATION) organizations.push(value.content.toString("utf8"));
    }
  }
  return { commonName, organizations };
}

/**
 * Encodes subject alternative names, or returns undefined if there are none. Those of `names` that are IP addresses are encoded as
 * such, all others as DNS names.
 */
export function encodeAltNames(names: readonly string[], { emails = [], uris = [] }: OtherAltNames): Buffer | undefined {
  const text = (tag: number, name: string) => context(tag, Buffer.from(name, "ascii"), false);
  const all = [
    ...names.map((name) => (isIP(name) ? context(7, addressBytes(name), false) : text(2, name))),
    ...emails.map((email) => text(1, email)),
    ...uris.map((uri) => text(6, uri)),
  ];
  return all.length > 0 ? sequence(...all) : undefined;
}

export function decodeAltNames(node: DerNode | undefined): { altNames: string[]; emails: string[]; uris: string[] } {
  const [altNames, emails, uris]: [string[], string[], string[]] = [[], [], []];
  for (const { tag, content } of node?.children ?? []) {
    if (tag === 0x81) emails.push(content.toString("ascii"));
    if (tag === 0x82) altNames.push(content.toString("ascii"));
    if (tag === 0x86) uris.push(content.toString("ascii"));
    if (tag === 0x87) altNames.push(addressText(content));
  }
  return { altNames, emails, uris };
}

function addressBytes(address: string): Buffer {
  if (isIP(address) === 4) return Buffer.from(address.split(".").map(Number));
  const [head = "", tail] = address.split("::");
  const groups = (text: string) => (text === "" ? [] : text.split(":"));
  const before = groups(head);
  const after = tail === undefined ? [] : groups(tail);
  const zeros = tail === undefined ? [] : Array<string>(8 - before.length - after.length).fill("0");
  const bytes = Buffer.alloc(16);
  for (const [i, group] of [...before, ...zeros, ...after].entries()) bytes.writeUInt16BE(Number.parseInt(group, 16), i * 2);
  return bytes;
}

function addressText(bytes: Buffer): string {
  if (bytes.length === 4) return bytes.join(".");
  return Array.from({ length: bytes.length / 2 }, (_, i) => bytes.readUInt16BE(i * 2).toString(16)).join(":");
}

/** Encodes an X.509 extension. @param value the extension's own value in DER */
export function extension(type: string, value: Uint8Array, critical = false): Buffer {
  return sequence(oid(type), ...(critical ? [encode(TAG.boolean, Buffer.from([0xff]))] : []), encode(TAG.octetString, value));
}
