// Counts the responses that are identical, have allowed differences, or differ otherwise.
import {
  ALLOWED,
  DESCRIPTIONS,
  NONDETERMINISTIC,
} from "../../../services/apiserver/src/integration/differential/allowed.ts";
import {
  KINDS,
  type Verdict,
} from "../../../services/apiserver/src/integration/differential/cases.ts";

const SAME = "identical";
const onlyIn = (name: string) =>
  name === NONDETERMINISTIC ? `${name} (allowed)` : `only ${name} differ (allowed)`;
/** A response with several allowed differences counts toward the last of them in this list. */
const OUTCOMES = [SAME, ...ALLOWED.map(({ name }) => onlyIn(name)), ...[...KINDS].reverse()];

export class Summary {
  private readonly counts = new Map<string, number>(OUTCOMES.map((outcome) => [outcome, 0]));

  add({ kind, allowed }: Pick<Verdict, "kind" | "allowed">): void {
    const last = ALLOWED.findLast(({ name }) => allowed.includes(name));
    const outcome = kind ?? (last ? onlyIn(last.name) : SAME);
    this.counts.set(outcome, this.counts.get(outcome)! + 1);
  }

  /**
   * Returns a line per outcome, and the share of identical responses among those without upstream's
   * descriptions.
   */
  get lines(): string[] {
    const total = [...this.counts.values()].reduce((sum, count) => sum + count, 0);
    const others = total - this.counts.get(onlyIn(DESCRIPTIONS))!;
    const percent = (count: number, of: number) =>
      `${((100 * count) / Math.max(of, 1)).toFixed(2)} %`;
    return [
      `${total} responses:`,
      ...[...this.counts].map(
        ([outcome, count]) =>
          `${String(count).padStart(7)}  ${percent(count, total).padStart(8)}  ${outcome}`,
      ),
      `Without those that only differ in ${DESCRIPTIONS}, ${percent(this.counts.get(SAME)!, others)} of ${others} responses are ${SAME}.`,
    ];
  }
}
