// Persists the results of all runs, so that the suite can be run incrementally and on different
// hosts.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import type { Outcome } from "./suite.ts";

export interface Result extends Outcome {
  /** How often the spec ran until it passed. */
  attempts: number;
  /** The day of the last attempt, such as 2026-12-21. */
  date: string;
}

export interface Results {
  /** The version of the suite. */
  version: string;
  runtime: string;
  specs: Record<string, Result>;
}

export class ResultFile {
  readonly results: Results;
  private readonly path: string;

  /**
   * Reads the results of earlier runs of the same version.
   * @param published results from other hosts, used where the local ones are missing or older
   */
  constructor(path: string, version: string, runtime: string, published: readonly Results[] = []) {
    this.path = path;
    const known = [...published.filter((each) => each.runtime === runtime), readResults(path)];
    this.results = { version, runtime, specs: latest(known, version) };
  }

  add(name: string, outcome: Outcome, date: string): Result {
    // Another run may have added results in the meantime.
    this.results.specs = latest([this.results, readResults(this.path)], this.results.version);
    const earlier = this.results.specs[name];
    const attempts = earlier && earlier.state !== "passed" ? earlier.attempts + 1 : 1;
    const result = { ...outcome, attempts, date };
    this.results.specs[name] = result;
    mkdirSync(dirname(this.path), { recursive: true });
    writeFileSync(this.path, `${JSON.stringify(this.results, null, 1)}\n`);
    return result;
  }
}

function readResults(path: string): Results | undefined {
  return existsSync(path) ? (JSON.parse(readFileSync(path, "utf8")) as Results) : undefined;
}

/**
 * Returns the last result of each spec. Of two from the same day, the one of the later argument
 * counts.
 */
function latest(all: readonly (Results | undefined)[], version: string): Record<string, Result> {
  const specs: Record<string, Result> = {};
  for (const results of all) {
    if (results?.version !== version) continue;
    for (const [name, result] of Object.entries(results.specs)) {
      if (result.date >= (specs[name]?.date ?? "")) specs[name] = result;
    }
  }
  return specs;
}

/** A line of the published results. The first line has the suite's version instead. */
interface PublishedSpec {
  spec: string;
  /** By runtime. */
  results: Record<string, Result>;
}

/** Reads the results that are part of the repository. Returns an element for each runtime. */
export function readPublished(path: string): Results[] {
  if (!existsSync(path)) return [];
  const [first = "", ...lines] = readFileSync(path, "utf8").trim().split("\n");
  const { version } = JSON.parse(first) as { version: string };
  const found = new Map<string, Results>();
  for (const line of lines) {
    const { spec, results } = JSON.parse(line) as PublishedSpec;
    for (const [runtime, result] of Object.entries(results)) {
      const forRuntime = found.get(runtime) ?? { version, runtime, specs: {} };
      forRuntime.specs[spec] = result;
      found.set(runtime, forRuntime);
    }
  }
  return [...found.values()];
}

/**
 * Writes one line for each spec, so that changes of the file can be read. All results must be of
 * this version of the suite.
 */
export function publish(path: string, version: string, all: readonly Results[]): void {
  const names = [...new Set(all.flatMap(({ specs }) => Object.keys(specs)))].sort();
  const lines = names.map((spec): PublishedSpec => {
    const results = all.flatMap(({ runtime, specs }) =>
      specs[spec] ? [[runtime, specs[spec]]] : [],
    );
    return { spec, results: Object.fromEntries(results) };
  });
  writeFileSync(path, [{ version }, ...lines].map((line) => `${JSON.stringify(line)}\n`).join(""));
}
