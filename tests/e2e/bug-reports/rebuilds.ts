// Runs `flotilla check` on the rebuilds of public bug reports. README.md describes them.
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { applyPatch } from "diff";
import { parse } from "yaml";
import type { TestCluster } from "../../support/cluster.ts";
import { debianRootfs, PATH } from "../../support/debian.ts";

const CASES = join(import.meta.dirname, "cases");
const JAVA = `/usr/lib/jvm/java-17-openjdk-${process.arch === "x64" ? "amd64" : process.arch}/bin`;
const TIMEOUT_MS = 900_000;

/** A case's report.yaml, without the fields that are only for readers. */
interface BugReport {
  scenario: string;
  /** The request, unless the case has a check.yaml. */
  request?: string;
  /** What the check must report first, as "CAUSE (WORKLOAD), CERTAINTY". */
  finding: string;
  /** Another flaw that the repair leaves, in the same form. */
  remains?: string;
}

interface Report {
  findings: { cause: string; workload?: string; certainty: string }[];
  scenarios: { verdict: string }[];
}

export const listCases = (): string[] => readdirSync(CASES);

const readCaseFile = (name: string, file: string) => readFileSync(join(CASES, name, file), "utf8");

const readReport = (name: string): BugReport => parse(readCaseFile(name, "report.yaml"));

/** Creates a stopped cluster with the image `servers:1`, which the checks take from it. */
export async function provideImage(cluster: TestCluster, packages: string[]): Promise<void> {
  const rootfs = await debianRootfs(packages);
  await cluster.flotilla(["up", "--runtime=process", "--control-planes=1", "--workers=0"]);
  const source = [`--path=${rootfs}`, `--env=PATH=${JAVA}:${PATH}`];
  await cluster.flotilla(["image", "add", "servers:1", ...source]);
  await cluster.flotilla(["stop"]);
}

/** Applies a diff of a case. */
function applyDiff(name: string, manifests: string, file: string): string {
  const changed = applyPatch(manifests, readCaseFile(name, file));
  assert.ok(changed, `${file} applies`);
  return changed;
}

/** @param oldDiff the file that turns the manifests into the old version, if the case has it */
async function check(cluster: TestCluster, name: string, manifests: string, oldDiff: string) {
  const report = readReport(name);
  const directory = mkdtempSync(join(cluster.home, "case-"));
  const file = join(directory, "app.yaml");
  writeFileSync(file, manifests);
  const oldFile = join(directory, "old.yaml");
  const isUpgrade = existsSync(join(CASES, name, oldDiff));
  if (isUpgrade) writeFileSync(oldFile, applyDiff(name, manifests, oldDiff));

  const flags = [
    ...(isUpgrade ? [`--from=${oldFile}`] : []),
    `--scenario=${report.scenario}`,
    report.request ? `--request=${report.request}` : `--config=${join(CASES, name, "check.yaml")}`,
  ];
  const { code, stdout, stderr } = await cluster.tryFlotilla(
    ["check", file, ...flags, `--report=${directory}`, "--output=json"],
    { timeoutMs: TIMEOUT_MS },
  );
  assert.ok(stdout, stderr);
  const { findings, scenarios }: Report = JSON.parse(stdout);
  const titles = findings.map(
    ({ cause, workload, certainty }) => `${cause}${workload ? ` (${workload})` : ""}, ${certainty}`,
  );
  return { code, verdict: scenarios[0]?.verdict, titles, stderr };
}

/** Asserts that the check reports the flaw of a case. */
export async function checkFlaw(cluster: TestCluster, name: string): Promise<void> {
  const manifests = readCaseFile(name, "app.yaml");
  const { code, titles, stderr } = await check(cluster, name, manifests, "old.diff");
  assert.deepEqual([code, titles[0]], [1, readReport(name).finding], stderr);
}

/** Asserts that the repaired twin of a case passes its scenario. */
export async function checkTwin(cluster: TestCluster, name: string): Promise<void> {
  const { remains } = readReport(name);
  const repaired = applyDiff(name, readCaseFile(name, "app.yaml"), "repair.diff");
  const { verdict, titles, stderr } = await check(cluster, name, repaired, "repaired-old.diff");
  assert.deepEqual(titles, remains ? [remains] : [], stderr);
  assert.ok(remains || verdict === "passed", stderr);
}
