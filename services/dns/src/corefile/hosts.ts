import type { Answer, Question, Record } from "../records.ts";
import { addressOfReverse } from "../reverse.ts";
import { isWithin, normalize } from "./names.ts";
import { CorefileError, type Directive } from "./parse.ts";

const TTL_SECONDS = 3600;

/** The `hosts` plugin: entries in /etc/hosts format. */
export interface Hosts {
  addresses: Map<string, string[]>;
  names: Map<string, string[]>;
  ttlSeconds: number;
  zones: string[];
  /** Zones whose unknown names fall through to the next plugin. Undefined if there are none. */
  fallthrough: string[] | undefined;
}

/**
 * Parses the plugin's directive.
 * @param readFile reads the hosts file, if there is one
 */
export function readHosts(
  { args, block, line }: Directive,
  serverZones: string[],
  readFile: (path: string) => string,
): Hosts {
  const file = args[0]?.startsWith("/") ? args[0] : undefined;
  const zones = args.slice(file ? 1 : 0).map(normalize);
  const hosts: Hosts = {
    addresses: new Map(),
    names: new Map(),
    ttlSeconds: TTL_SECONDS,
    zones: zones.length > 0 ? zones : serverZones,
    fallthrough: undefined,
  };

  let reverse = true;
  const entries: string[][] =
    file || block.length === 0 ? parseEntries(readFile(file ?? "/etc/hosts")) : [];
  for (const option of block) {
    if (/^[\da-fA-F]*[.:]/.test(option.name)) {
      entries.push([option.name, ...option.args]);
    } else if (option.name === "fallthrough") {
      hosts.fallthrough = option.args.length > 0 ? option.args.map(normalize) : [""];
    } else if (option.name === "ttl") {
      hosts.ttlSeconds = Number(option.args[0]);
    } else if (option.name === "no_reverse") {
      reverse = false;
    } else if (option.name !== "reload") {
      throw new CorefileError(option.line, `hosts: unknown property "${option.name}"`);
    }
  }
  if (!(hosts.ttlSeconds > 0)) {
    throw new CorefileError(line, "hosts: ttl must be a positive number");
  }

  for (const [ip, ...names] of entries) {
    if (ip === undefined) continue;
    for (const name of names.map(normalize)) {
      hosts.addresses.set(name, [...(hosts.addresses.get(name) ?? []), ip]);
      if (reverse) hosts.names.set(ip, [...(hosts.names.get(ip) ?? []), name]);
    }
  }
  return hosts;
}

const parseEntries = (text: string): string[][] =>
  text
    .split("\n")
    .map((line) => line.replace(/#.*/, "").trim().split(/\s+/))
    .filter((words) => words.length > 1);

/** Answers a query, or returns undefined to fall through to the next plugin. */
export function answerHosts(hosts: Hosts, question: Question): Answer | undefined {
  const name = normalize(question.name);
  const ip = addressOfReverse(name);
  if (ip === undefined && !hosts.zones.some((zone) => isWithin(name, zone))) return undefined;

  const record = (type: "A" | "AAAA" | "PTR", data: string): Record => ({
    type,
    name: question.name,
    ttl: hosts.ttlSeconds,
    data,
  });
  const addresses = hosts.addresses.get(name);
  const names = ip === undefined ? undefined : hosts.names.get(ip);

  const answer = (answers: Record[], rcode: Answer["rcode"] = "NOERROR"): Answer => ({
    rcode,
    authoritative: true,
    answers,
    authorities: [],
    additionals: [],
  });

  if (names) return answer(question.type === "PTR" ? names.map((data) => record("PTR", data)) : []);
  if (addresses) {
    const type = question.type;
    if (type !== "A" && type !== "AAAA") return answer([]);
    return answer(
      addresses
        .filter((address) => address.includes(":") === (type === "AAAA"))
        .map((data) => record(type, data)),
    );
  }

  if (ip !== undefined || hosts.fallthrough?.some((zone) => isWithin(name, zone))) return undefined;
  // NXDOMAIN requires an SOA record, so CoreDNS returns SERVFAIL, too
  return answer([], "SERVFAIL");
}
