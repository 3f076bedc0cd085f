// Runs specs with the suite's own binary, and reads its JSON reports.
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { ok, run } from "../../support/run.ts";
import type { Programs } from "./programs.ts";

export interface Spec {
  name: string;
  conformance: boolean;
  /** Whether it can't run concurrently with other specs. */
  serial: boolean;
}

export interface Outcome {
  state: "passed" | "failed" | "skipped";
  /** Why the spec failed or was skipped. */
  reason?: string;
  seconds: number;
}

export interface Suite {
  programs: Programs;
  kubeconfig: string;
  /** Additional environment variables for the suite. */
  environment: Record<string, string>;
  /** Directory for the per-spec logs. */
  logs: string;
}

/** The parts of Ginkgo's JSON report that are used here. */
interface SpecReport {
  ContainerHierarchyTexts: string[] | null;
  ContainerHierarchyLabels: string[][] | null;
  LeafNodeType: string;
  LeafNodeText: string;
  LeafNodeLabels: string[] | null;
  State: string;
  /** In nanoseconds. */
  RunTime: number;
  CapturedGinkgoWriterOutput?: string;
  Failure?: {
    Message: string;
    Location?: { FileName: string; LineNumber: number; FullStackTrace?: string };
  };
}

const SUITE_NAME = "Kubernetes e2e suite";
/**
 * The longest specs watch the kubelets' use of resources for 20 minutes, after they have started
 * 100 pods on each node.
 */
const MAX_SPEC_MINUTES = 30;

/**
 * Returns all specs, sorted by name. Listing them takes seconds, so the result is cached in the
 * directory `cache`.
 */
export async function listSpecs({ e2e }: Programs, cache: string): Promise<Spec[]> {
  const cacheFile = join(cache, `specs-${Math.round(statSync(e2e).mtimeMs)}.json`);
  if (existsSync(cacheFile)) return JSON.parse(readFileSync(cacheFile, "utf8"));
  const flags = [
    "-kubeconfig=none",
    "-ginkgo.dry-run",
    "-ginkgo.silence-skips",
    "-ginkgo.succinct",
  ];
  const { specs } = await withReport((report) =>
    ok(e2e, [...flags, report], { timeoutMs: 120_000 }),
  );
  const sorted = specs.map(toSpec).sort((a, b) => (a.name < b.name ? -1 : 1));
  mkdirSync(cache, { recursive: true });
  writeFileSync(cacheFile, JSON.stringify(sorted));
  return sorted;
}

function toSpec(report: SpecReport): Spec {
  const labels = [...(report.ContainerHierarchyLabels ?? []), report.LeafNodeLabels ?? []].flat();
  return {
    name: getSpecName(report),
    conformance: labels.includes("Conformance"),
    serial: labels.includes("Serial"),
  };
}

const getSpecName = ({ ContainerHierarchyTexts, LeafNodeText }: SpecReport): string =>
  [...(ContainerHierarchyTexts ?? []), LeafNodeText].join(" ");

/**
 * Returns a regular expression for the name. The suite compares it with a text in which several
 * spaces are one.
 */
const toPattern = (name: string): string =>
  name.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&").replace(/\s+/g, "\\s+");

/**
 * Runs specs sequentially in a single process, because each start of the binary takes two CPU
 * seconds.
 */
export async function runSpecs(
  suite: Suite,
  names: readonly string[],
): Promise<Map<string, Outcome>> {
  const { programs, kubeconfig, environment, logs } = suite;
  const flags = {
    provider: "skeleton",
    kubeconfig,
    "kubectl-path": programs.kubectl,
    "non-blocking-taints": "node-role.kubernetes.io/control-plane",
    "disable-log-dump": "true",
    "ginkgo.no-color": "true",
    "ginkgo.silence-skips": "true",
    "ginkgo.timeout": `${names.length * MAX_SPEC_MINUTES}m`,
    "ginkgo.focus": `^${SUITE_NAME} (?:${names.map(toPattern).join("|")})$`,
  };
  const args = Object.entries(flags).map(([flag, value]) => `-${flag}=${value}`);

  const timeoutMs = (names.length * MAX_SPEC_MINUTES + 2) * 60_000;
  const { specs, before, result } = await withReport((report) =>
    run(programs.e2e, [...args, report], { timeoutMs, env: environment }),
  );

  const reports = new Map(specs.map((report) => [getSpecName(report), report]));
  const problem = before ?? `${result.stdout}${result.stderr}`.trim().split("\n").at(-1) ?? "";
  mkdirSync(logs, { recursive: true });
  return new Map(
    names.map((name) => {
      const report = reports.get(name);
      const log = report ? formatLog(report) : result.stdout + result.stderr;
      writeFileSync(join(logs, logName(name)), log);
      return [name, getOutcome(report, problem)];
    }),
  );
}

/**
 * Returns the name of a spec's log. Many specs begin alike, so of a long name the end is kept, too.
 */
export const logName = (name: string): string =>
  `${withoutMiddle(name.replace(/[^\w]+/g, "-").replace(/^-|-$/g, ""), 240, "--")}.log`;

const withoutMiddle = (text: string, maxLength: number, gap: string): string =>
  text.length <= maxLength
    ? text
    : text.slice(0, maxLength / 3) + gap + text.slice((-2 * maxLength) / 3);

/** @param problem why the suite did not run the specs, if it ran none */
export function getOutcome(report: SpecReport | undefined, problem: string): Outcome {
  const seconds = Math.round((report?.RunTime ?? 0) / 1e9);
  if (report?.State === "passed") return { state: "passed", seconds };
  const message = report?.Failure?.Message;
  if (!report || !message) {
    return { state: "failed", seconds, reason: `it did not run: ${problem}` };
  }
  return {
    state: report.State === "skipped" ? "skipped" : "failed",
    seconds,
    reason: extractReason(message),
  };
}

/**
 * Returns a failure message as one line. For an API error, only the status message is shown.
 * Results are published, so the home directory is written as ~.
 */
function extractReason(message: string): string {
  const [, apiMessage] = /ErrStatus: [\s\S]*?Message: "((?:[^"\\]|\\.)*)"/.exec(message) ?? [];
  const text = apiMessage
    ? `${message.trim().split("\n")[0]}: ${apiMessage.replace(/\\(.)/g, "$1")}`
    : message;
  // The suite often prints a whole object, and then what is wrong with it.
  return withoutMiddle(
    text.replaceAll(`${homedir()}/`, "~/").replace(/\s+/g, " ").trim(),
    600,
    " … ",
  );
}

function formatLog({ State, CapturedGinkgoWriterOutput = "", Failure }: SpecReport): string {
  const where = Failure?.Location;
  const failure = Failure
    ? `\n${Failure.Message}\n${where?.FileName}:${where?.LineNumber}\n${where?.FullStackTrace ?? ""}\n`
    : "";
  return `${CapturedGinkgoWriterOutput}\n${State}\n${failure}`;
}

/**
 * Calls the binary with a flag for its JSON report, and reads that. A process that was killed
 * leaves none.
 */
async function withReport<T>(
  call: (flag: string) => Promise<T>,
): Promise<{ specs: SpecReport[]; before: string | undefined; result: T }> {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-conformance-"));
  const file = join(dir, "report.json");
  try {
    const result = await call(`-ginkgo.json-report=${file}`);
    const all = readReport(file);
    const before = all.find(
      ({ LeafNodeType, Failure }) => LeafNodeType === "SynchronizedBeforeSuite" && Failure,
    );
    return {
      specs: all.filter(({ LeafNodeType }) => LeafNodeType === "It"),
      before: before?.Failure?.Message,
      result,
    };
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

function readReport(file: string): SpecReport[] {
  try {
    const [suite] = JSON.parse(readFileSync(file, "utf8")) as { SpecReports: SpecReport[] }[];
    return suite?.SpecReports ?? [];
  } catch {
    return [];
  }
}
