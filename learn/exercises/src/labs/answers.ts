// Decides whether an answer is correct. People spell an answer in many ways, in English or Spanish,
// or paste it from a command's output. All of these count. An answer that names something else, or
// several things, doesn't.
import type { Question, Unit } from "./lab.ts";

const YES = ["yes", "y", "yeah", "yep", "true", "si", "s", "verdadero", "cierto"];
const NO = ["no", "n", "nope", "false", "falso"];

/** The spellings of each number, at its index. */
const NUMBER_WORDS = [
  "zero none never cero ninguno ninguna ningun nunca",
  "one once uno una un",
  "two twice dos",
  "three tres",
  "four cuatro",
  "five cinco",
  "six seis",
  "seven siete",
  "eight ocho",
  "nine nueve",
  "ten diez",
].map((words) => words.split(" "));

/** For each unit of a question, the units in which it can be answered, with their factors. */
const UNITS: Record<Unit, [spelling: RegExp, factor: number][]> = {
  seconds: [
    [/^(s|secs?|seconds?|segs?|segundos?)$/, 1],
    [/^(ms|milliseconds?|milisegundos?)$/, 1e-3],
    [/^(m|mins?|minutes?|minutos?)$/, 60],
    [/^(h|hours?|horas?)$/, 3600],
  ],
  megabytes: [
    [/^(b|bytes?)$/, 1e-6],
    [/^(kb|kilobytes?)$/, 1e-3],
    [/^(mb|megas?|megabytes?)$/, 1],
    [/^mib$/, 1.048576],
    [/^(gb|gigas?|gigabytes?)$/, 1e3],
  ],
  percent: [[/^(%|percent|per cent|por ciento)$/, 1]],
};
/** What may follow a count: the things counted ("3 pods", "4x"), or the total ("2 of 5"). */
const COUNTED = /^([a-z×]+|(of|out of|de) \d+)$/;
const MAGNITUDE = /^(k|hundred|thousand|million|cientos?|mil|millon|millones|dozen|docenas?)$/;
const APPROXIMATELY =
  /^([~≈] ?|(about|around|roughly|approx\.?|approximately|unos|unas|aprox\.?|aproximadamente|alrededor de) )/;

/** Other names of components and Raft roles. */
const SYNONYMS: [spelling: RegExp, term: string][] = [
  [/^((kube[- ]?)?api[- ]?servers?|servidor(es)? (de )?(la )?api)$/, "kube-apiserver"],
  [/^(schedulers?|planificador(es)?)$/, "kube-scheduler"],
  [/^(controller[- ]managers?|gestor de controladores)$/, "kube-controller-manager"],
  [/^kubelets$/, "kubelet"],
  [/^lider$/, "leader"],
  [/^seguidora?$/, "follower"],
];
/** Words that may precede a name: "on the node cp2", "en el nodo cp2". */
const FILLER =
  /^((on|in|at|en) )?((the|a|el|la|un|una) )?((node|nodo|pod|member|miembro|train|tren) )?/;
/** Matches the "TYPE/" in kubectl's TYPE/NAME. */
const RESOURCE_TYPE =
  /^(po|pods?|no|nodes?|svc|services?|deploy|deployments?|apiservices?)(\.[a-z0-9.]+)?\//;
/**
 * A label that was pasted with the value: `Name: web`, `alarm:NOSPACE`, `"revision":8`,
 * `leader=cp2`.
 */
const LABEL = /^[a-z]+"? ?[:=] ?(?!\/)/;
/** A component on a node as `flotilla status` prints it, perhaps with the rest of its line. */
const COMPONENT_AT_NODE = /^([a-z-]+)@([a-z0-9.-]+)( (?!(or|o|and|y) )[^@]*)?$/;
/** Names that contain a node's: the mirror pod of a static pod, and the holder of a Lease. */
const NAMED_AFTER_NODE = [
  /^(?:etcd|kube-apiserver|kube-scheduler|kube-controller-manager)-(.+)$/,
  /^(.+)_[0-9a-f-]{8,}$/,
];

/**
 * Returns whether an answer matches the correct value.
 * @param actual a boolean, a number in the question's unit, a string, or a list of which any item
 *   is correct
 */
export function isCorrect(
  answer: string,
  actual: unknown,
  question: Partial<Pick<Question, "within" | "unit">> = {},
): boolean {
  if (Array.isArray(actual)) return actual.some((each) => isCorrect(answer, each, question));
  const text = normalized(answer);
  if (typeof actual === "boolean") {
    return (actual ? YES : NO).includes(withoutLabel(text).replace(/, .*/, ""));
  }
  if (typeof actual !== "number") {
    return namesIn(text).includes(termFor(normalized(String(actual))));
  }
  const number = numberIn(withoutLabel(text), question.unit);
  return number !== undefined && Math.abs(number - actual) <= (question.within ?? 0) + 1e-9;
}

/**
 * Lowercases an answer, collapses its spaces, and removes its accents and the quotes and
 * punctuation around it.
 */
function normalized(text: string): string {
  const plain = text
    .normalize("NFD")
    .replaceAll(/\p{M}/gu, "")
    .replaceAll(/\s+/g, " ")
    .toLowerCase();
  const start = plain.search(/[^ "'`«“‘(¡¿]/);
  const end = plain.split("").findLastIndex((char) => !` "'\`»”’).,;!?`.includes(char));
  return plain.slice(start, end + 1);
}

const withoutLabel = (text: string): string => normalized(text.replace(LABEL, ""));
const termFor = (name: string): string =>
  SYNONYMS.find(([spelling]) => spelling.test(name))?.[1] ?? name;

/** Returns all names that a normalized answer may stand for. */
function namesIn(text: string): string[] {
  const name = normalized(withoutLabel(text).replace(FILLER, "")).replace(RESOURCE_TYPE, "");
  const componentAndNode = COMPONENT_AT_NODE.exec(name)?.slice(1, 3) ?? [];
  const nodes = NAMED_AFTER_NODE.map((pattern) => pattern.exec(name)?.[1]).filter(
    (node) => node !== undefined,
  );
  return [
    text,
    name,
    name.replaceAll(" ", "-"),
    name.replaceAll(" ", ""),
    ...componentAndNode,
    ...nodes,
  ].map(termFor);
}

/**
 * Reads a number as people write it ("0,4", "about 500 ms", "tres pods"), and converts it to the
 * unit.
 */
function numberIn(text: string, unit: Unit | undefined): number | undefined {
  const exact = text.replace(APPROXIMATELY, "");
  const fraction = /^(\d+) ?\/ ?(\d+)$/.exec(exact);
  if (fraction && unit === "percent") return (100 * Number(fraction[1])) / Number(fraction[2]);
  const [, digits, word = "", suffix = ""] =
    /^(?:(-?(?:\d+(?:[.,]\d+)?|[.,]\d+))|([a-z]+)) ?(.*)$/.exec(exact) ?? [];
  const number =
    digits === undefined
      ? NUMBER_WORDS.findIndex((words) => words.includes(word))
      : Number(digits.replace(",", "."));
  if (digits === undefined && number < 0) return undefined;
  const factor = suffix === "" ? 1 : findUnitFactor(suffix, unit);
  return factor === undefined ? undefined : number * factor;
}

/**
 * Returns what a number with this suffix must be multiplied by, or undefined if the suffix doesn't
 * fit the question.
 */
function findUnitFactor(suffix: string, unit: Unit | undefined): number | undefined {
  if (unit) return UNITS[unit].find(([spelling]) => spelling.test(suffix))?.[1];
  return COUNTED.test(suffix) && !MAGNITUDE.test(suffix) ? 1 : undefined;
}
