import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROOT } from "../prepare.mjs";

/** Writes the Helm chart of a release as an archive that `helm install` takes. It uses the release's image. */
export function writeChart(version, folder) {
  const work = mkdtempSync(join(tmpdir(), "flotilla-chart-"));
  try {
    cpSync(join(ROOT, "deploy/helm/flotilla"), join(work, "flotilla"), { recursive: true });
    const file = join(work, "flotilla/Chart.yaml");
    writeFileSync(file, readFileSync(file, "utf8").replace(/^appVersion: dev$/m, `appVersion: "${version}"`));
    execFileSync("tar", ["-C", work, "-czf", join(folder, `helm-chart-${version}.tar.gz`), "flotilla"]);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}
