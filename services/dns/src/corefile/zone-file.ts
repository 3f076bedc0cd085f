import type { Answer, Question, Record } from "../records.ts";
import { isWithin, normalize } from "./names.ts";
import { CorefileError, type Directive } from "./parse.ts";
import { parseRecord } from "./template.ts";

/** The `file` plugin: a zone loaded from an RFC 1035 zone file. */
export interface ZoneFile {
  zones: string[];
  /** Records by name. Empty non-terminals have an empty list. */
  records: Map<string, Record[]>;
  /** Zones whose unknown names fall through to the next plugin. Undefined if there are none. */
  fallthrough: string[] | undefined;
}

const DEFAULT_TTL_SECONDS = 3600;
/** For each type, the position of the name in its data. Such a name may be relative to the zone. */
const NAME_AT: { [type: string]: number } = { CNAME: 0, NS: 0, PTR: 0, SRV: 3 };

/**
 * Parses the plugin's directive and its zone file.
 * @throws CorefileError if the directive or the zone file is invalid
 */
export function readZoneFile(
  { args, block, line }: Directive,
  serverZones: string[],
  readFile: (path: string) => string,
  reportUnsupported: (what: string) => void,
): ZoneFile {
  const [path, ...zoneArgs] = args;
  if (path === undefined) throw new CorefileError(line, "file needs the path of a zone file");

  const zones = zoneArgs.length > 0 ? zoneArgs.map(normalize) : serverZones;
  const file: ZoneFile = { zones, records: new Map(), fallthrough: undefined };
  for (const option of block) {
    if (option.name === "fallthrough") {
      file.fallthrough = option.args.length > 0 ? option.args.map(normalize) : [""];
    } else if (option.name !== "reload") {
      reportUnsupported(`file ${option.name}`);
    }
  }

  let text: string;
  try {
    text = readFile(path);
  } catch (error) {
    throw new CorefileError(line, `file: ${(error as Error).message}`, { cause: error });
  }

  for (const record of parseRecords(text, zones[0] ?? "", (what) =>
    reportUnsupported(`${what} in ${path}`),
  )) {
    const name = normalize(record.name);
    file.records.set(name, [...(file.records.get(name) ?? []), record]);
    for (let dot = name.indexOf("."); dot > 0; dot = name.indexOf(".", dot + 1)) {
      const parent = name.slice(dot + 1);
      if (isWithin(parent, zones[0] ?? "") && !file.records.has(parent)) {
        file.records.set(parent, []);
      }
    }
  }
  return file;
}

/**
 * Parses lines of the form "[name] [TTL] [class] type data". A line that starts with whitespace
 * reuses the previous name.
 */
function* parseRecords(
  text: string,
  zone: string,
  reportUnsupported: (what: string) => void,
): Generator<Record> {
  let origin = zone;
  let ttl = DEFAULT_TTL_SECONDS;
  let owner = zone;

  const absolute = (name: string) =>
    name === "@" ? origin : name.endsWith(".") ? normalize(name) : normalize(`${name}.${origin}`);
  // A record in parentheses continues on the next lines.
  const plain = text
    .replace(/("[^"\n]*")|;[^\n]*/g, (_, quoted = "") => quoted)
    .replace(/\(([^)]*)\)/g, (_, inner) => inner.replace(/\s+/g, " "));

  for (const line of plain.split("\n")) {
    const words = line.match(/"[^"]*"|\S+/g) ?? [];
    const [first] = words;
    if (first === undefined) continue;

    if (words[0] === "$ORIGIN") {
      origin = normalize(words[1] ?? "");
    } else if (words[0] === "$TTL") {
      ttl = Number(words[1]) || ttl;
    }
    if (words[0]?.startsWith("$")) continue;

    if (!/^\s/.test(line)) {
      owner = absolute(first);
      words.shift();
    }
    let recordTtl = ttl;
    for (; /^(\d+|IN)$/i.test(words[0] ?? ""); words.shift()) {
      recordTtl = Number(words[0]) || recordTtl;
    }
    const type = (words.shift() ?? "").toUpperCase();

    if (type === "SOA") {
      const [mname = "", rname = "", ...numbers] = words;
      const [serial = 0, refresh = 0, retry = 0, expire = 0, minimum = 0] = numbers.map(Number);
      const data = {
        mname: absolute(mname),
        rname: absolute(rname),
        serial,
        refresh,
        retry,
        expire,
        minimum,
      };
      yield { type, name: owner, ttl: recordTtl, data };
      continue;
    }

    const at = NAME_AT[type];
    if (at !== undefined && words[at] !== undefined) words[at] = absolute(words[at]);
    const record = parseRecord(`${owner}. ${recordTtl} IN ${type} ${words.join(" ")}`);
    if (record) {
      yield record;
    } else {
      reportUnsupported(`record ${type}`);
    }
  }
}

/** Answers a query, or returns undefined to fall through to the next plugin. */
export function answerZoneFile(
  { zones, records, fallthrough }: ZoneFile,
  question: Question,
): Answer | undefined {
  const name = normalize(question.name);
  const zone = zones.find((one) => isWithin(name, one));
  if (zone === undefined) return undefined;
  const found = records.get(name) ?? records.get(`*.${name.slice(name.indexOf(".") + 1)}`);
  if (!found && fallthrough?.some((one) => isWithin(name, one))) return undefined;
  const answer: Answer = {
    rcode: found ? "NOERROR" : "NXDOMAIN",
    authoritative: true,
    answers: [],
    authorities: [],
    additionals: [],
  };
  const alias = found?.find((record) => record.type === "CNAME");
  const matching = alias ? [alias] : (found ?? []).filter(({ type }) => type === question.type);
  answer.answers = matching.map((record) => ({ ...record, name: question.name }));
  if (alias?.type === "CNAME" && question.type !== "CNAME") answer.cnameTarget = alias.data;
  if (matching.length === 0) {
    answer.authorities = (records.get(zone) ?? []).filter(({ type }) => type === "SOA");
  }
  return answer;
}
