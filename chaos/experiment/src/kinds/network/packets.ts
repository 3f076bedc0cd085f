import type { JsonSchema, Rule } from "@flotilla/api/custom/structural.ts";
import type { NetworkFault, PacketFaults } from "@flotilla/rpc/control";
import { durationToMs } from "../duration.ts";
import { forbids, requires } from "../rules.ts";
import { choice, duration, object, withDescription } from "../schema.ts";

/** The packet impairments, in Chaos Mesh's format. Percentages are strings. */
export interface PacketSpec {
  action: (typeof ACTIONS)[number];
  delay?: {
    latency: string;
    jitter: string;
    correlation: string;
    reorder?: { reorder: string; correlation: string; gap: number };
  };
  loss?: { loss: string; correlation: string };
  duplicate?: { duplicate: string; correlation: string };
  corrupt?: { corrupt: string; correlation: string };
  rate?: { rate: string };
  bandwidth?: {
    rate: string;
    limit?: number;
    buffer?: number;
    peakrate?: number;
    minburst?: number;
  };
}

export const ACTIONS = [
  "partition",
  "delay",
  "loss",
  "duplicate",
  "corrupt",
  "bandwidth",
  "netem",
] as const;
/** The fields that `netem` can combine. */
const NETEM = ["delay", "loss", "duplicate", "corrupt", "rate"] as const;

const BYTES: Record<string, number> = {
  bit: 1 / 8,
  kbit: 125,
  mbit: 125e3,
  gbit: 125e6,
  tbit: 125e9,
  bps: 1,
  kbps: 1e3,
  mbps: 1e6,
  gbps: 1e9,
  tbps: 1e12,
};
const percent: JsonSchema = withDescription(
  'The percentage of packets to affect, as a string such as "12.5".',
  {
    type: "string",
    pattern: "^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$",
  },
);
const correlation: JsonSchema = withDescription(
  "How much the outcome for a packet depends on that for the previous one, in percent.",
  {
    ...percent,
    default: "0",
  },
);
/**
 * Returns a pattern that matches a unit in any case. Chaos Mesh ignores the case of units, so
 * "1Mbps" is a megabyte per second, as for tc.
 */
const anyCase = (unit: string): string =>
  [...unit].map((letter) => `[${letter}${letter.toUpperCase()}]`).join("");
const rate: JsonSchema = withDescription(
  "The rate with a unit of tc, such as `10mbit` (bits per second) or `1mbps` (bytes per second).",
  {
    type: "string",
    pattern: `^[1-9][0-9]* ?(${Object.keys(BYTES).map(anyCase).join("|")})$`,
  },
);
const bytes: JsonSchema = { type: "integer", minimum: 1 };

/**
 * Delays have millisecond resolution, so a shorter one would have no effect. Zero means no delay,
 * as in the first step of a series.
 */
export const LATENCY_RULE: Rule = {
  rule: "duration(self.latency) == duration('0s') || duration(self.latency) >= duration('1ms')",
  message: "must be zero or at least a millisecond",
  fieldPath: ".latency",
};
export const percentRule = (field: string): Rule => ({
  rule: `double(self.${field}) == 0.0 || double(self.${field}) >= 0.1`,
  message: "must be zero or at least 0.1 percent",
  fieldPath: `.${field}`,
});

export const PACKET_FIELDS: Record<string, JsonSchema> = {
  action: withDescription(
    "What happens to packets. `partition` drops all of them, and `netem` combines `delay`, `loss`, `duplicate`, `corrupt` and `rate`. The other actions have a field of the same name.",
    choice(...ACTIONS),
  ),
  delay: withDescription(
    "Delays packets.",
    object(
      {
        latency: withDescription("The delay of each packet: zero, or at least 1 ms.", duration),
        jitter: withDescription("The random variation of the delay.", {
          ...duration,
          default: "0ms",
        }),
        correlation,
        reorder: withDescription(
          "Reorders packets by sending some without delay.",
          object(
            {
              reorder: percent,
              correlation,
              gap: withDescription("The reordering distance in packets, as in tc-netem.", {
                type: "integer",
                minimum: 0,
                default: 0,
              }),
            },
            ["reorder"],
          ),
        ),
      },
      ["latency"],
      [LATENCY_RULE],
    ),
  ),
  loss: withDescription(
    "Drops packets.",
    object({ loss: percent, correlation }, ["loss"], [percentRule("loss")]),
  ),
  duplicate: withDescription(
    "Duplicates packets.",
    object({ duplicate: percent, correlation }, ["duplicate"], [percentRule("duplicate")]),
  ),
  corrupt: withDescription(
    "Corrupts packets.",
    object({ corrupt: percent, correlation }, ["corrupt"], [percentRule("corrupt")]),
  ),
  rate: withDescription("Limits the rate, for `netem`.", object({ rate }, ["rate"])),
  bandwidth: withDescription(
    "Limits the bandwidth with a token bucket.",
    object(
      {
        rate,
        limit: withDescription("The number of bytes that can wait in the queue.", bytes),
        buffer: withDescription("The size of the bucket, in bytes.", bytes),
        peakrate: withDescription(
          "The maximum rate of a burst, in bytes per second. Requires `minburst`.",
          bytes,
        ),
        minburst: withDescription(
          "The size of the peak rate bucket, in bytes. Requires `peakrate`.",
          bytes,
        ),
      },
      ["rate"],
      [
        {
          rule: "has(self.peakrate) == has(self.minburst)",
          message: "peakrate and minburst only work together",
        },
      ],
    ),
  ),
};

/** Each action has a field with its details, and `netem` may have several of them. */
export const PACKET_RULES: Rule[] = [
  ...(["delay", "loss", "duplicate", "corrupt", "bandwidth"] as const).map((field) =>
    requires(field, `self.action == '${field}'`, `for the action ${field}`),
  ),
  {
    rule: `self.action != 'netem' || ${NETEM.map((field) => `has(self.${field})`).join(" || ")}`,
    message: `${NETEM.join(" or ")}, for the action netem`,
    reason: "FieldValueRequired",
  },
  ...NETEM.map((field) =>
    forbids(field, `!(self.action in ['${field}', 'netem'])`, "does not apply to this action"),
  ),
  forbids("bandwidth", "self.action != 'bandwidth'", "does not apply to this action"),
];

const permille = (text = "0"): number => Math.round(Number(text) * 10);
const millis = (text: string): number => Math.round(durationToMs(text));

function bytesPerSecond(text: string): number {
  const unitBytes = BYTES[text.replace(/^\d+ ?/, "").toLowerCase()];
  if (unitBytes === undefined) throw new Error(`invalid rate "${text}"`);
  return Math.max(1, Math.round(Number.parseInt(text, 10) * unitBytes));
}

/** Converts a spec to the control API's format. */
export function toPacketFault(spec: PacketSpec): Omit<NetworkFault, "flows" | "podFlows"> {
  const { action, delay, loss, duplicate, corrupt, bandwidth } = spec;
  const limit = bandwidth ?? spec.rate;
  const packets: PacketFaults = {
    duplicatePermille: permille(duplicate?.duplicate),
    corruptPermille: permille(corrupt?.corrupt),
    reorderPermille: permille(delay?.reorder?.reorder),
    reorderGap: delay?.reorder?.gap ?? 0,
    lossCorrelationPermille: permille(loss?.correlation),
    delayCorrelationPermille: permille(delay?.correlation),
    duplicateCorrelationPermille: permille(duplicate?.correlation),
    corruptCorrelationPermille: permille(corrupt?.correlation),
    reorderCorrelationPermille: permille(delay?.reorder?.correlation),
    burstBytes: bandwidth?.buffer ?? 0,
    queueBytes: bandwidth?.limit ?? 0,
    peakRateBytes: bandwidth?.peakrate ?? 0,
    peakBurstBytes: bandwidth?.minburst ?? 0,
  };

  return {
    lossPermille: action === "partition" ? 1000 : permille(loss?.loss),
    delayMs: delay ? millis(delay.latency) : 0,
    jitterMs: delay ? millis(delay.jitter) : 0,
    rateBytes: limit ? bytesPerSecond(limit.rate) : 0,
    // Undefined if unused, because a fault that only loses packets is then left to the kernel,
    // without the fault agent.
    packets: Object.values(packets).some((value) => value > 0) ? packets : undefined,
  };
}
