// koffi's native addon, through which packages/linux makes system calls. It can't be part of a
// bundle, so it is a file next to them. Like the Node.js that Flotilla pins, it is the build for
// glibc.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { downloadFromPackage } from "../lib/locked-package.ts";
import { ROOT, readText } from "../lib/repository.ts";
import { writeIfChanged } from "./files.ts";
import { type Notice, packageNotice } from "./notices.ts";

const ARCHITECTURES = ["x64", "arm64"];

const getPackageName = (architecture: string) => `@koromix/koffi-linux-${architecture}`;
const pathInPackage = (architecture: string) => `linux_${architecture}/koffi.node`;
/** packages/linux/src/syscalls.ts loads the addon by this name. */
const fileName = (architecture: string) => `koffi-linux-${architecture}.node`;
const isInstalled = (architecture: string) =>
  process.platform === "linux" && process.arch === architecture;

/**
 * Copies this host's addon into a directory. There is none on hosts that can't run a cluster, such
 * as macOS.
 */
export function copyHostAddon(directory: string): void {
  for (const architecture of ARCHITECTURES.filter(isInstalled)) {
    const addon = readFileSync(
      join(ROOT, "node_modules", getPackageName(architecture), pathInPackage(architecture)),
    );
    writeIfChanged(join(directory, fileName(architecture)), addon);
  }
}

/**
 * Downloads the addons of the other architectures into a directory, since npm installs only the
 * host's.
 * @throws Error if a download fails, or doesn't match the hash in the lock file
 */
export function downloadOtherAddons(directory: string): void {
  for (const architecture of ARCHITECTURES.filter((each) => !isInstalled(each))) {
    writeIfChanged(
      join(directory, fileName(architecture)),
      downloadFromPackage(getPackageName(architecture), pathInPackage(architecture)),
    );
  }
}

/** Returns koffi's notice, with the licenses of the headers that are compiled into the addon. */
export function addonNotice(): Notice {
  const notice = packageNotice(join(ROOT, "node_modules/koffi"));
  const vendored = ["node-addon-api/LICENSE.md", "node-api-headers/LICENSE"].map((path) =>
    readText(`node_modules/koffi/vendor/${path}`),
  );
  return { ...notice, text: [notice.text, ...vendored.map((text) => text.trim())].join("\n\n") };
}
