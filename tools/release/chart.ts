import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROOT } from "../lib/repository.ts";

/**
 * Writes a release's Helm chart as an archive for `helm install`. The chart uses the release's
 * image.
 */
export function writeChart(version: string, directory: string): void {
  const staging = mkdtempSync(join(tmpdir(), "flotilla-chart-"));
  try {
    cpSync(join(ROOT, "deploy/helm/flotilla"), join(staging, "flotilla"), { recursive: true });
    const file = join(staging, "flotilla/Chart.yaml");
    writeFileSync(
      file,
      readFileSync(file, "utf8").replace(/^appVersion: dev$/m, `appVersion: "${version}"`),
    );
    execFileSync("tar", [
      "-C",
      staging,
      "-czf",
      join(directory, `helm-chart-${version}.tar.gz`),
      "flotilla",
    ]);
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
}
