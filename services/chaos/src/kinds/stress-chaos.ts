import type { Rule } from "@flotilla/api/custom/structural.ts";
import type { Fault, StressFault } from "@flotilla/rpc/gen/flotilla/control/v1/control.ts";
import { describe, hitsOf, idOf, type PodTarget, placeOf, requireContainers, runningTargets, targetOf } from "./components.ts";
import { type FaultKind, NOTHING_HIT, type Strike } from "./fault-kind.ts";
import { refuses } from "./rules.ts";
import { object, text, texts } from "./schema.ts";
import { CHOICE_RULES, POD_TARGETS, type PodTargets } from "./selector.ts";

interface StressChaos extends PodTargets {
  containerNames?: string[];
  stressors?: {
    cpu?: { workers: number; load: number; options?: string[] };
    memory?: { workers: number; size?: string; oomScoreAdj: number; options?: string[] };
  };
  stressngStressors?: string;
}

/** Each worker is a process on the host, so Chaos Mesh's limit of 8192 would be too high. */
const workers = { type: "integer", minimum: 1, maximum: 256 };
const NOT_STRESS_NG = "the load comes from Flotilla's own programs, not from stress-ng";
const NO_OPTIONS: Rule = {
  rule: "!has(self.options) || size(self.options) == 0",
  message: NOT_STRESS_NG,
  fieldPath: ".options",
  reason: "FieldValueForbidden",
};
const SIZE = /^(\d+(?:\.\d+)?) ?(?:([kmgt]?)(i?)b?|(%))$/i;
/** Allows what `parseSize` can read. */
const SIZE_RULE: Rule = {
  rule: `!has(self.size) || (self.size.matches(r'(?i)${SIZE.source}') && double(self.size.find('^[0-9.]+')) > 0.0
    && (!self.size.endsWith('%') || double(self.size.find('^[0-9.]+')) <= 100.0))`,
  message: 'must be a size such as "256MB", or a share such as "50%"',
  fieldPath: ".size",
};
const POWERS = ["", "k", "m", "g", "t"];

/** Uses up CPU time and memory of containers, within their limits. */
export const stressChaos: FaultKind<StressChaos> = {
  name: "StressChaos",
  field: "stressChaos",
  schema: object(
    {
      ...POD_TARGETS,
      containerNames: { ...texts, minItems: 1 },
      stressors: object({
        cpu: object(
          { workers, load: { type: "integer", minimum: 1, maximum: 100, default: 100 }, options: texts },
          ["workers"],
          [NO_OPTIONS],
        ),
        memory: object(
          {
            workers,
            size: { ...text, maxLength: 30 },
            oomScoreAdj: { type: "integer", minimum: -1000, maximum: 1000, default: 0 },
            options: texts,
          },
          ["workers"],
          [NO_OPTIONS, SIZE_RULE],
        ),
      }),
      stressngStressors: text,
    },
    ["mode", "selector"],
    [
      ...CHOICE_RULES,
      refuses("stressngStressors", "true", NOT_STRESS_NG),
      {
        rule: "has(self.stressngStressors) || (has(self.stressors) && (has(self.stressors.cpu) || has(self.stressors.memory)))",
        message: "cpu, memory or both",
        fieldPath: ".stressors",
        reason: "FieldValueRequired",
      },
    ],
  ),
  isInstant: () => false,
  strikes: (spec, context) => runningTargets(spec, context).map((target) => stress(spec, target)),
};

function stress({ stressors, containerNames }: StressChaos, { pod, component }: PodTarget): Strike {
  const { cpu, memory } = stressors!;
  requireContainers(pod, containerNames ?? []);
  const value: StressFault = {
    target: component ? targetOf(component) : "",
    pod: component ? undefined : placeOf(pod),
    containers: containerNames ?? [pod.spec!.containers[0]!.name],
    cpuWorkers: cpu?.workers ?? 0,
    cpuLoadPercent: cpu?.load ?? 0,
    memoryWorkers: memory?.workers ?? 0,
    memoryBytes: 0,
    memoryPercent: 0,
    oomScoreAdj: memory?.oomScoreAdj ?? 0,
    ...(memory?.size ? parseSize(memory.size) : {}),
  };
  const fault: Fault = { kind: { $case: "stress", value } };
  const what = `load in ${component ? describe(component) : idOf(pod)}`;
  return { id: idOf(pod), what, hits: component ? hitsOf(component) : NOTHING_HIT, kind: "lasting", fault };
}

/** Reads "256MB" (decimal), "256MiB" (binary) or "50%". Returns undefined if the text is none of them, or zero. */
export function parseSize(text: string): Partial<Pick<StressFault, "memoryBytes" | "memoryPercent">> | undefined {
  const [, amount, unit = "", binary, percent] = SIZE.exec(text) ?? [];
  if (!amount || Number(amount) === 0) return undefined;
  if (percent) return Number(amount) <= 100 ? { memoryPercent: Math.ceil(Number(amount)) } : undefined;
  return { memoryBytes: Math.ceil(Number(amount) * (binary ? 1024 : 1000) ** POWERS.indexOf(unit.toLowerCase())) };
}
