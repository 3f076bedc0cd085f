import { podNetworkTargets } from "./components.ts";
import { type FaultKind, NOTHING_HIT } from "./fault-kind.ts";
import { choice, list, object, withDescription } from "./schema.ts";
import { CHOICE_RULES, POD_TARGETS, type PodTargets } from "./selector.ts";

interface DnsChaos extends PodTargets {
  action: "error" | "random";
  patterns?: string[];
}

/** Makes the DNS queries of pods return errors or random addresses. */
export const dnsChaos: FaultKind<DnsChaos> = {
  name: "DNSChaos",
  field: "dnsChaos",
  schema: withDescription(
    "Makes the DNS queries of pods fail or return wrong addresses. Applies to UDP queries.",
    object(
      // A pattern may have a * at its end.
      {
        ...POD_TARGETS,
        action: withDescription(
          "Whether queries return an error or a random address.",
          choice("error", "random"),
        ),
        patterns: withDescription(
          "The names to affect, each with an optional `*` at the end. Defaults to all names.",
          list({ type: "string", pattern: "^([^*]+[*]?|[*])$" }),
        ),
      },
      ["action", "mode", "selector"],
      CHOICE_RULES,
    ),
  ),
  isInstant: () => false,
  injections: ({ action, patterns = [], ...targets }, context) =>
    podNetworkTargets(targets, context, "control plane components do not use cluster DNS").map(
      ({ id, podRef }) => ({
        id,
        what: `DNS of ${id}`,
        hits: NOTHING_HIT,
        kind: "sustained",
        fault: {
          kind: { $case: "dns", value: { pod: podRef, random: action === "random", patterns } },
        },
      }),
    ),
};
