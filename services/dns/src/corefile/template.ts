import type { Answer, Question, Rcode, Record } from "../records.ts";
import { isWithin, normalize } from "./names.ts";
import { CorefileError, type Directive } from "./parse.ts";
import { regex } from "./rewrite.ts";

/** The `template` plugin: answers generated from the query. */
export interface Template {
  type: string;
  zones: string[];
  patterns: RegExp[];
  answers: string[];
  authorities: string[];
  additionals: string[];
  rcode: Rcode;
  fallthrough: string[] | undefined;
}

const RCODES = ["NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED"];

export function readTemplate({ args, block, line }: Directive, serverZones: string[]): Template {
  const [, type = "ANY", ...zones] = args;
  const template: Template = {
    type: type.toUpperCase(),
    zones: zones.length > 0 ? zones.map(normalize) : serverZones,
    patterns: [],
    answers: [],
    authorities: [],
    additionals: [],
    rcode: "NOERROR",
    fallthrough: undefined,
  };

  for (const option of block) {
    const [value = ""] = option.args;
    if (option.name === "match") {
      template.patterns.push(...option.args.map((text) => regex(text, option.line)));
    } else if (option.name === "answer") {
      template.answers.push(option.args.join(" "));
    } else if (option.name === "authority") {
      template.authorities.push(option.args.join(" "));
    } else if (option.name === "additional") {
      template.additionals.push(option.args.join(" "));
    } else if (option.name === "fallthrough") {
      template.fallthrough = option.args.length > 0 ? option.args.map(normalize) : [""];
    } else if (option.name === "rcode" && RCODES.includes(value.toUpperCase())) {
      template.rcode = value.toUpperCase() as Rcode;
    } else {
      throw new CorefileError(option.line, `template: "${option.name} ${value}" is not supported`);
    }
  }

  if (args.length < 1) throw new CorefileError(line, "template needs a class and a type");
  for (const text of [...template.answers, ...template.authorities, ...template.additionals]) {
    if (!parseRecord(text.replace(/\{\{.*?\}\}/g, "1"))) {
      throw new CorefileError(line, `template: can't read the record "${text}"`);
    }
  }
  return template;
}

/** Answers a query, or returns undefined to fall through to the next plugin. */
export function answerTemplate(template: Template, question: Question): Answer | undefined {
  const name = normalize(question.name);
  const zone = template.zones.find((zone) => isWithin(name, zone));
  if (zone === undefined || (template.type !== "ANY" && template.type !== question.type)) {
    return undefined;
  }

  const patterns = template.patterns.length > 0 ? template.patterns : [/.*/];
  const match = patterns.map((pattern) => pattern.exec(`${name}.`)).find(Boolean);
  if (!match) {
    if (!template.fallthrough || template.fallthrough.some((zone) => isWithin(name, zone))) {
      return undefined;
    }
    return {
      rcode: "NXDOMAIN",
      authoritative: true,
      answers: [],
      authorities: [],
      additionals: [],
    };
  }

  const values: { [expression: string]: string } = {
    ".Name": `${name}.`,
    ".Zone": `${zone}.`,
    ".Type": question.type,
    ".Class": "IN",
  };
  const fill = (text: string) =>
    text.replace(/\{\{\s*(.*?)\s*\}\}/g, (_, expression: string) => {
      const [, index, group] =
        /^(?:index \.Match "?(\w+)"?|\.Group\.(\w+))$/.exec(expression) ?? [];
      return (
        values[expression] ??
        (index !== undefined ? match[Number(index)] : match.groups?.[group ?? ""]) ??
        ""
      );
    });

  const toRecords = (texts: string[]) =>
    texts.map((text) => parseRecord(fill(text))).filter((record) => record !== undefined);
  const answers = toRecords(template.answers);
  const last = answers.at(-1);
  const wantsAddress = question.type === "A" || question.type === "AAAA";
  return {
    rcode: template.rcode,
    authoritative: true,
    answers,
    authorities: toRecords(template.authorities),
    additionals: toRecords(template.additionals),
    ...(wantsAddress && last?.type === "CNAME" && { cnameTarget: last.data }),
  };
}

/** Parses a record in zone file format: NAME [TTL] [CLASS] TYPE DATA. */
export function parseRecord(text: string): Record | undefined {
  const [, name, ttl = "3600", type, rest] =
    /^(\S+)\s+(?:(\d+)\s+)?(?:IN\s+)?(A|AAAA|CNAME|PTR|NS|TXT|SRV|SOA)\s+(.+)$/i.exec(
      text.trim(),
    ) ?? [];
  if (!name || !type || !rest) return undefined;

  const base = { name: name.replace(/\.$/, ""), ttl: Number(ttl) };
  switch (type.toUpperCase()) {
    case "TXT":
      return { ...base, type: "TXT", data: rest.replace(/^"|"$/g, "") };
    case "SRV": {
      const [priority, weight, port, target = ""] = rest.split(/\s+/);
      return {
        ...base,
        type: "SRV",
        data: {
          priority: Number(priority),
          weight: Number(weight),
          port: Number(port),
          target: normalize(target),
        },
      };
    }
    case "SOA": {
      const [mname = "", rname = "", ...numbers] = rest.match(/[^\s()]+/g) ?? [];
      if (numbers.length !== 5 || !numbers.every((text) => /^\d+$/.test(text))) return undefined;
      const [serial = 0, refresh = 0, retry = 0, expire = 0, minimum = 0] = numbers.map(Number);
      const names = { mname: normalize(mname), rname: normalize(rname) };
      return { ...base, type: "SOA", data: { ...names, serial, refresh, retry, expire, minimum } };
    }
    default:
      return { ...base, type: type.toUpperCase() as "A", data: rest.replace(/\.$/, "") };
  }
}
