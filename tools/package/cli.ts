// The npm package `flotilla`. It contains the bundled components, the dashboard, the labs and the
// experiments, so that `npx flotilla up` works in an empty directory. Its only dependency is
// Node.js.
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isRuntimeFile, RUNTIME_DIRECTORIES } from "@flotilla/cluster-spec/build-copy.ts";
import { downloadOtherAddons } from "../build/addon.ts";
import { ROOT, readManifest, readText } from "../lib/repository.ts";
import { withoutRelativeLinks } from "./libraries.ts";

const CONTENTS = [...RUNTIME_DIRECTORIES, "cli/bin", "SECURITY.md", "LICENSE"];

/**
 * Writes the package below `staging`, ready for `npm pack`, and returns its directory. The
 * components must have been built.
 */
export function stageCli(staging: string): string {
  const { version, license, engines, optionalDependencies = {} } = readManifest(".");
  const { bin = {} } = readManifest("cli");
  const manifest = {
    name: "flotilla",
    version,
    description:
      "A whole multi-node Kubernetes cluster made of small real processes: start it, break it, and learn how it recovers",
    keywords: ["kubernetes", "etcd", "raft", "chaos-engineering", "testing", "education"],
    license,
    type: "module",
    os: ["linux"],
    engines,
    bin: Object.fromEntries(Object.entries(bin).map(([name, path]) => [name, `cli/${path}`])),
    // The Node.js version that the components were tested with. npm installs only the package for
    // the host's platform.
    optionalDependencies: Object.fromEntries(
      Object.entries(optionalDependencies).filter(([name]) => name.startsWith("node-linux-")),
    ),
  };

  const target = join(staging, "flotilla");
  for (const path of CONTENTS) {
    cpSync(join(ROOT, path), join(target, path), { recursive: true, filter: isRuntimeFile });
  }
  downloadOtherAddons(join(target, "dist"));

  // npm shows this on the package's page.
  writeFileSync(
    join(target, "README.md"),
    withoutRelativeLinks(readText("docs/guides/npm-package.md")),
  );
  writeFileSync(join(target, "package.json"), `${JSON.stringify(manifest, undefined, 2)}\n`);
  return target;
}
