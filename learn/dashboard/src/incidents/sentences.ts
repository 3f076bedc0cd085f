import { cutsLinks } from "@flotilla/faults";
import type { Key } from "@flotilla/recording";
import type { Texts } from "../text/en.ts";
import { componentName, getDisplayName, getInnerName } from "../text/names.ts";
import type { Incident } from "./incidents.ts";

/**
 * Describes an incident and its effects: "cp2 was killed. cp3 was elected after 183 ms. Writes were
 * unavailable for 240 ms."
 */
export function incidentSentences(incident: Incident, texts: Texts): string[] {
  const { incidents, duration } = texts;
  const { cause, election, writes, targets, takeovers, backMs, lastedMs } = incident;
  const sentences = [
    cause === "fault"
      ? faultSentence(incident, texts)
      : incidents[cause](
          texts.list(
            targets.map((key, at) => (at === 0 ? getDisplayName : getInnerName)(key, texts)),
          ),
        ),
  ];

  if (election) {
    sentences.push(
      (election.same ? incidents.ledAgain : incidents.led)(
        election.node,
        duration(election.afterMs),
      ),
    );
  } else if (incident.hitLeader && cause !== "fault") {
    sentences.push(incidents.waiting);
  }
  for (const { component, node, afterMs } of takeovers.slice(0, 2)) {
    sentences.push(incidents.component(node, componentName(component, texts), duration(afterMs)));
  }

  if (writes) {
    sentences.push(
      writes.until === undefined
        ? incidents.writesUnavailable
        : incidents.writes(duration(writes.until - writes.from)),
    );
  }
  if (lastedMs !== undefined) sentences.push(incidents.lasted(duration(lastedMs)));
  if (backMs !== undefined && sentences.length === 1) {
    sentences.push(incidents.back(duration(backMs)));
  }

  return sentences;
}

function faultSentence(
  { action = "", label = action, isolated, targets }: Incident,
  texts: Texts,
): string {
  const { incidents } = texts;
  const names = (keys: readonly Key[]) => texts.list(keys.map((key) => getInnerName(key, texts)));
  const one = isolated ?? targets[0];
  if (!cutsLinks(action) || targets.length < 2 || !one) {
    return incidents.fault(label, names(targets));
  }
  return incidents.cutOff(names([one]), names(targets.filter((key) => key !== one)));
}
