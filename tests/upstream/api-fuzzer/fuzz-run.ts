// Sends seeded requests for published objects, and groups the responses that differ.
import { writeFileSync } from "node:fs";
import {
  type Case,
  type CreatedObject,
  KINDS,
  type Verdict,
} from "../../../services/apiserver/src/integration/differential/cases.ts";
import type { Resource } from "../../../services/apiserver/src/integration/differential/resources.ts";
import type { CaseGenerator, NamedCase } from "./case-generator.ts";
import type { Comparator } from "./comparator.ts";
import { forAll } from "./concurrent.ts";
import { shrink, signature } from "./shrink.ts";
import { Summary } from "./summary.ts";
import { RecordedResponses, transcript } from "./transcript.ts";

const MAX_GROUPS_SHOWN = 60;
/** Shrinking a case takes some hundred requests. */
const MAX_SHRINKING_MS = 300_000;

interface Group {
  count: number;
  example: Case;
  verdict: Verdict;
}

export class FuzzRun {
  private readonly comparator: Comparator;
  private readonly resources: ReadonlyMap<string, Resource>;
  private readonly groups = new Map<string, Group>();
  private readonly summary = new Summary();

  constructor(comparator: Comparator, resources: ReadonlyMap<string, Resource>) {
    this.comparator = comparator;
    this.resources = resources;
  }

  /** @param shouldContinue whether to continue after this many requests */
  run(generator: CaseGenerator, shouldContinue: (sent: number) => boolean): Promise<void> {
    return this.tryAll(generator.cases(() => shouldContinue(this.comparator.requests)));
  }

  async tryAll(cases: Iterable<NamedCase>): Promise<void> {
    await forAll(cases, async (tried) =>
      this.countAll(
        tried,
        await this.comparator.tryWithRetries(tried, this.getResource(tried.create)),
      ),
    );
  }

  /** Compares our responses with those recorded by `transcribe`. */
  async replay(file: string, shouldContinue: (sent: number) => boolean): Promise<void> {
    await forAll(transcript(file), async ({ tried, name, answers }) => {
      if (!shouldContinue(this.comparator.requests)) return;
      this.countAll(
        tried,
        await this.comparator.try(
          tried,
          this.getResource(tried.create),
          name,
          new RecordedResponses(answers),
        ),
      );
    });
  }

  private countAll(tried: NamedCase, verdicts: readonly Verdict[]): void {
    for (const [index, verdict] of verdicts.entries()) {
      this.count(verdict, { ...tried, changes: tried.changes.slice(0, index) });
    }
  }

  private count(verdict: Verdict, example: NamedCase): void {
    this.summary.add(verdict);
    if (verdict.kind === undefined) return;
    const { method = "POST", type = "" } = example.changes.at(-1) ?? {};
    const key = `${signature(verdict)} ${example.create.kind} ${method} ${example.field ?? type}`;
    const group = this.groups.get(key);
    if (group) {
      group.count++;
    } else {
      this.groups.set(key, { count: 1, example, verdict });
    }
  }

  private getResource({ apiVersion, kind }: CreatedObject): Resource {
    return this.resources.get(`${apiVersion}/${kind}`)!;
  }

  /** The groups, the worst kinds of difference first. */
  private get sorted(): [string, Group][] {
    const rank = (key: string) => KINDS.findIndex((kind) => key.startsWith(kind));
    return [...this.groups].sort(([a, x], [b, y]) => rank(a) - rank(b) || y.count - x.count);
  }

  /** Names the differences that were found. */
  get found(): ReadonlySet<string> {
    return new Set(this.groups.keys());
  }

  print(): void {
    for (const line of this.summary.lines) console.log(line);
    for (const [key, { count }] of this.sorted.slice(0, MAX_GROUPS_SHOWN)) {
      console.log(`${String(count).padStart(6)}  ${key.slice(0, 180)}`);
    }
  }

  /**
   * Shrinks an example of each group, as long as there is time, and writes all of them to the file.
   */
  async writeCases(file: string, shrinks: boolean): Promise<void> {
    const cases = new Map<string, object>();
    const end = performance.now() + (shrinks ? MAX_SHRINKING_MS : 0);

    for (const [group, { count, example, verdict }] of this.sorted) {
      const isLate = performance.now() >= end;
      const first = { small: example, verdict };
      const shrunk = isLate
        ? first
        : await shrink(this.comparator, example, this.getResource(example.create));
      if (!shrunk) {
        console.log(`did not happen again, so it probably depends on the time: ${group}`);
      }

      const found = shrunk ?? first;
      const { kind: difference, differences, upstream, flotilla } = found.verdict;
      const answers = { upstream: shown(upstream), flotilla: shown(flotilla), differences };
      cases.set(JSON.stringify(found.small), {
        difference,
        count,
        group,
        ...(shrunk ? {} : { happenedAgain: false }),
        ...found.small,
        ...answers,
      });
    }

    writeFileSync(
      file,
      `[\n${[...cases.values()].map((each) => JSON.stringify(each)).join(",\n")}\n]\n`,
    );
    console.log(`${cases.size} cases of ${this.groups.size} groups are in ${file}`);
  }
}

const shown = ({ status, body }: Verdict["upstream"]): string =>
  status < 400
    ? String(status)
    : `${status} ${(body as { message?: string } | undefined)?.message ?? ""}`;
