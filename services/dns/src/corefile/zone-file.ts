import type { Answer, Question, Record } from "../records.ts";
import { isWithin, normalize } from "./names.ts";
import { CorefileError, type Directive } from "./parse.ts";
import { parseRecord } from "./template.ts";

/** The plug-in `file`: a zone with its records, in the form of RFC 1035. */
export interface ZoneFile {
  zones: string[];
  /** The records by name. Names that only have others below them have an empty list. */
  records: Map<string, Record[]>;
  /** Zones whose unknown names are left to the next plug-in. Undefined if there are none. */
  fallthrough: string[] | undefined;
}

const DEFAULT_TTL_SECONDS = 3600;
/** For each type, the position of the name in its data. Such a name may be relative to the zone. */
const NAME_AT: { [type: string]: number } = { CNAME: 0, NS: 0, PTR: 0, SRV: 3 };

/** Reads the plug-in's lines and its file. @throws CorefileError */
export function readZoneFile(
  { args, block, line }: Directive,
  serverZones: string[],
  readFile: (path: string) => string,
  leaveOut: (what: string) => void,
): ZoneFile {
  const [path, ...own] = args;
  if (path === undefined) throw new CorefileError(line, "file needs the path of a zone file");
  const zones = own.length > 0 ? own.map(normalize) : serverZones;
  const file: ZoneFile = { zones, records: new Map(), fallthrough: undefined };
  for (const option of block) {
    if (option.name === "fallthrough") file.fallthrough = option.args.length > 0 ? option.args.map(normalize) : [""];
    else if (option.name !== "reload") leaveOut(`file ${option.name}`);
  }
  let text: string;
  try {
    text = readFile(path);
  } catch (error) {
    throw new CorefileError(line, `file: ${(error as Error).message}`, { cause: error });
  }
  for (const record of recordsOf(text, zones[0] ?? "", (what) => leaveOut(`${what} in ${path}`))) {
    const name = normalize(record.name);
    file.records.set(name, [...(file.records.get(name) ?? []), record]);
    for (let dot = name.indexOf("."); dot > 0; dot = name.indexOf(".", dot + 1)) {
      const above = name.slice(dot + 1);
      if (isWithin(above, zones[0] ?? "") && !file.records.has(above)) file.records.set(above, []);
    }
  }
  return file;
}

/** Parses the lines "[name] [TTL] [class] type data". A line that begins with a blank belongs to the name before. */
function* recordsOf(text: string, zone: string, leaveOut: (what: string) => void): Generator<Record> {
  let origin = zone;
  let ttl = DEFAULT_TTL_SECONDS;
  let owner = zone;
  const absolute = (name: string) => (name === "@" ? origin : name.endsWith(".") ? normalize(name) : normalize(`${name}.${origin}`));
  // A record in parentheses continues on the next lines.
  const plain = text
    .replace(/("[^"\n]*")|;[^\n]*/g, (_, quoted = "") => quoted)
    .replace(/\(([^)]*)\)/g, (_, inner) => inner.replace(/\s+/g, " "));
  for (const line of plain.split("\n")) {
    const words = line.match(/"[^"]*"|\S+/g) ?? [];
    if (words.length === 0) continue;
    if (words[0] === "$ORIGIN") origin = normalize(words[1] ?? "");
    else if (words[0] === "$TTL") ttl = Number(words[1]) || ttl;
    if (words[0]?.startsWith("$")) continue;
    if (!/^\s/.test(line)) owner = absolute(words.shift()!);
    let own = ttl;
    for (; /^(\d+|IN)$/i.test(words[0] ?? ""); words.shift()) own = Number(words[0]) || own;
    const type = (words.shift() ?? "").toUpperCase();
    if (type === "SOA") {
      const [mname = "", rname = "", ...numbers] = words;
      const [serial = 0, refresh = 0, retry = 0, expire = 0, minimum = 0] = numbers.map(Number);
      const data = { mname: absolute(mname), rname: absolute(rname), serial, refresh, retry, expire, minimum };
      yield { type, name: owner, ttl: own, data };
      continue;
    }
    const at = NAME_AT[type];
    if (at !== undefined && words[at] !== undefined) words[at] = absolute(words[at]);
    const record = parseRecord(`${owner}. ${own} IN ${type} ${words.join(" ")}`);
    if (record) yield record;
    else leaveOut(`record ${type}`);
  }
}

/** Answers a question, or returns undefined if the next plug-in shall do it. */
export function answerZoneFile({ zones, records, fallthrough }: ZoneFile, question: Question): Answer | undefined {
  const name = normalize(question.name);
  const zone = zones.find((one) => isWithin(name, one));
  if (zone === undefined) return undefined;
  const found = records.get(name) ?? records.get(`*.${name.slice(name.indexOf(".") + 1)}`);
  if (!found && fallthrough?.some((one) => isWithin(name, one))) return undefined;
  const answer: Answer = { rcode: found ? "NOERROR" : "NXDOMAIN", authoritative: true, answers: [], authorities: [], additionals: [] };
  const alias = found?.find((record) => record.type === "CNAME");
  const fitting = alias ? [alias] : (found ?? []).filter(({ type }) => type === question.type);
  answer.answers = fitting.map((record) => ({ ...record, name: question.name }));
  if (alias?.type === "CNAME" && question.type !== "CNAME") answer.follow = alias.data;
  if (fitting.length === 0) answer.authorities = (records.get(zone) ?? []).filter(({ type }) => type === "SOA");
  return answer;
}
