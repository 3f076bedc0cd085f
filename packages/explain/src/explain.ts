import { getControllerRef, type KubeObject } from "@flotilla/api";
import type { Evidence, Finding } from "./rule.ts";
import { RULES, SUBJECTS } from "./rules/index.ts";
import type { ClusterSnapshot } from "./snapshot.ts";

/**
 * A finding, its object, and the number of other objects with the same owner and the same finding.
 */
export interface Explanation extends Finding {
  about: KubeObject;
  similarCount: number;
}

/** Bounds the traversal of causes: a Service may have thousands of pods. */
const MAX_OBJECTS = 50;

/** Explains one object, then the objects that cause its problems. */
export function explain(object: KubeObject, snapshot: ClusterSnapshot): Explanation[] {
  const session = new Session(snapshot);
  session.follow(object, { withFacts: true });
  return session.found;
}

/** Lists the problems of the whole cluster. Omits findings of severity "fact". */
export function explainCluster(snapshot: ClusterSnapshot): Explanation[] {
  const session = new Session(snapshot);
  for (const type of SUBJECTS) {
    for (const object of snapshot.all(type) ?? []) {
      session.follow(object as KubeObject, { withFacts: false });
    }
  }
  return session.found;
}

class Session {
  readonly found: Explanation[] = [];
  private readonly snapshot: ClusterSnapshot;
  private readonly seen = new Set<KubeObject>();
  private readonly shown = new Set<string>();
  /** Text of the conditions and fields reported so far, by object. */
  private readonly texts = new Map<string, string>();

  constructor(snapshot: ClusterSnapshot) {
    this.snapshot = snapshot;
  }

  follow(first: KubeObject, { withFacts }: { withFacts: boolean }): void {
    const queue = [first];
    for (const object of queue) {
      if (this.seen.has(object)) continue;
      this.seen.add(object);
      for (const finding of findings(object, this.snapshot)) {
        if (finding.severity === "fact" && !(withFacts && object === first)) continue;
        this.add(object, finding);
        if (queue.length < MAX_OBJECTS) queue.push(...(finding.because ?? []));
      }
    }
  }

  private add(about: KubeObject, finding: Finding): void {
    const owner = getControllerRef(about)?.uid;
    const same = this.found.find(
      (other) =>
        owner !== undefined &&
        getControllerRef(other.about)?.uid === owner &&
        other.about !== about &&
        other.text.en === finding.text.en,
    );
    if (same) {
      same.similarCount++;
      return;
    }

    // A ReplicaSet only repeats its Deployment's findings.
    if (
      owner &&
      this.found.some(
        (other) => other.about.metadata.uid === owner && other.text.en === finding.text.en,
      )
    ) {
      return;
    }

    // Several rules may find the same event. Only the first, most specific rule reports it.
    const fresh = finding.evidence.filter(
      (evidence) => !this.shown.has(getEvidenceKey(evidence)) && !this.isRepeated(evidence),
    );
    if (finding.evidence.length > 0 && fresh.length === 0) return;

    for (const evidence of fresh) {
      this.shown.add(getEvidenceKey(evidence));
      if (evidence.kind !== "event") {
        this.texts.set(evidence.of, `${this.texts.get(evidence.of) ?? ""}\n${evidence.text}`);
      }
    }
    this.found.push({ ...finding, evidence: fresh, about, similarCount: 0 });
  }

  /**
   * Returns whether an event only repeats text that was already reported for its object. Components
   * often write the same message into an event and into the status of the object.
   */
  private isRepeated({ kind, of, text }: Evidence): boolean {
    const message = text.replace(/^Error: /, "");
    return kind === "event" && message !== "" && (this.texts.get(of) ?? "").includes(message);
  }
}

const getEvidenceKey = ({ kind, of, name, text }: Evidence): string =>
  JSON.stringify([kind, of, name, text]);

const findings = (object: KubeObject, snapshot: ClusterSnapshot): Finding[] =>
  RULES.filter(
    ({ about }) => about === undefined || about.some(({ kind }) => kind === object.kind),
  ).flatMap((rule) => rule.explain(object, snapshot));
