// A DNS query carries data, and the host's nameservers are outside the cluster. So only the queries
// for allowed names are forwarded. Other names get a placeholder address: the application then
// fails as if the server were down, and its first packet shows which port it wanted.
import type { Service } from "@flotilla/api";
import { dnsFailure, type IpFamily } from "@flotilla/base";
import { DNS_DOMAIN, type EgressRule, isHostName } from "@flotilla/cluster-spec";
import {
  type Answer,
  decode,
  encode,
  type Packet,
  type Question,
  RECURSION_AVAILABLE,
  RECURSION_DESIRED,
} from "dns-packet";
import type { Resolver } from "../host-dns.ts";
import type { AddressNames } from "./address-names.ts";
import type { ResolvedAddress } from "./filter.ts";

const TTL_SECONDS = 30;
const OPCODE_MASK = 0x7800;
const NO_ERROR = 0;
const NXDOMAIN = 3;
const ADDRESS_TYPES = { IPv4: "A", IPv6: "AAAA" } as const;

export interface DnsPolicy {
  rules: readonly EgressRule[];
  /** The cluster's primary IP family. Placeholders only exist in it. */
  family: IpFamily;
  names: AddressNames;
  listServices(): readonly Service[];
  /** Resolves once packets may pass to these addresses. */
  allow(addresses: readonly ResolvedAddress[]): Promise<void>;
  /** Queries the host's nameservers. */
  forward: Resolver;
}

/** Responds to a query from an isolated cluster for a name that its own DNS doesn't have. */
export async function resolveIsolated(policy: DnsPolicy, bytes: Buffer): Promise<Buffer> {
  const query = parseQuery(bytes);
  if (!query) return Buffer.from(dnsFailure(bytes));

  const { id, question } = query;
  const name = question.name.toLowerCase();
  const ports = policy.rules
    .filter((rule) => rule.kind === "name" && rule.name === name)
    .map(({ port }) => port);
  if (ports.length > 0) return resolveAllowed(policy, query, ports);

  const respond = (code: number, answers: Answer[] = []) => {
    const flags = RECURSION_DESIRED | RECURSION_AVAILABLE | code;
    return encode({ type: "response", id, flags, questions: [question], answers });
  };
  if (!isHostName(name) || isClusterName(name, policy.listServices())) return respond(NXDOMAIN);

  const type = ADDRESS_TYPES[policy.family];
  if (question.type !== type) return respond(NO_ERROR);
  const data = policy.names.getPlaceholder(name, policy.family);
  return respond(NO_ERROR, [{ type, name: question.name, ttl: TTL_SECONDS, data }]);
}

interface Query {
  id: number | undefined;
  question: Question;
  /** Whether the client accepts responses of more than 512 bytes. */
  hasEdns: boolean;
}

/** Returns undefined for anything but a standard query with one question, such as an update. */
function parseQuery(bytes: Buffer): Query | undefined {
  let packet: Packet;
  try {
    packet = decode(bytes);
  } catch {
    return undefined; // dns-packet has no error type for malformed messages
  }

  const { id, type, flags = 0, questions = [], additionals = [] } = packet;
  const [question] = questions;
  if (type !== "query" || flags & OPCODE_MASK || !question || questions.length > 1) {
    return undefined;
  }
  return { id, question, hasEdns: additionals.some((record) => record.type === "OPT") };
}

/** Opens the filter for the addresses in a response before the client learns them. */
async function resolveAllowed(
  { forward, allow, names }: DnsPolicy,
  { id, question, hasEdns }: Query,
  ports: readonly (number | undefined)[],
): Promise<Buffer> {
  // The query is built anew, so that nothing but its question leaves the cluster.
  const additionals = hasEdns ? [{ type: "OPT", name: ".", udpPayloadSize: 1232 } as Answer] : [];
  const response = await forward(
    encode({ type: "query", id, flags: RECURSION_DESIRED, questions: [question], additionals }),
  );

  const addresses: string[] = [];
  for (const answer of decode(response).answers ?? []) {
    if (answer.type === "A" || answer.type === "AAAA") addresses.push(answer.data);
  }
  for (const address of addresses) names.add(address, question.name.toLowerCase());
  await allow(addresses.flatMap((address) => ports.map((port) => ({ address, port }))));
  return response;
}

/**
 * Returns whether a name is short for one in the cluster, such as "db" or "db-0.db". A resolver
 * sends it here after its search path has failed, because the Service or pod doesn't exist at the
 * moment. Applications that cache addresses would never recover from a placeholder.
 */
function isClusterName(name: string, services: readonly Service[]): boolean {
  const labels = name.split(".");
  if (labels.length === 1 || name.endsWith(".svc") || name.endsWith(`.${DNS_DOMAIN}`)) return true;

  return services.some(
    ({ metadata, spec }) =>
      `.${name}`.endsWith(`.${metadata.name}.${metadata.namespace}`) ||
      (spec?.clusterIP === "None" && labels.length === 2 && labels[1] === metadata.name),
  );
}
