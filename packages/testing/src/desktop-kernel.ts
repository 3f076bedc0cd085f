import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** The keywords of nftables that either WSL 2 or LinuxKit lacks. */
const MISSING_KEYWORDS = ["fib", "numgen", "fwd", "table bridge"];

/**
 * Returns a shell script that stands in for `nft` on a kernel of Docker Desktop. It garbles the
 * missing keywords, so that the real `nft` rejects the whole transaction, as the kernel would.
 * @param realNft the path of the real program
 */
export const formatDesktopNft = (realNft: string, missing = MISSING_KEYWORDS): string => `#!/bin/sh
garble='s/\\b(${missing.join("|")}) /unsupported & /g'
case $* in
  -i | "-f -") sed --unbuffered -E "$garble" | ${realNft} "$@" ;;
  *) if [ "$(echo "$*" | sed -E "$garble")" = "$*" ]; then exec ${realNft} "$@"; fi
     echo "Error: Could not process rule: No such file or directory" >&2; exit 1 ;;
esac
`;

/** Puts that script first on this process's PATH, until the result is disposed. */
export function useDesktopNft(): Disposable {
  const path = process.env["PATH"];
  const realNft = execFileSync("sh", ["-c", "command -v nft"], { encoding: "utf8" }).trim();
  const directory = mkdtempSync(join(tmpdir(), "desktop-nft-"));
  writeFileSync(join(directory, "nft"), formatDesktopNft(realNft), { mode: 0o755 });
  process.env["PATH"] = `${directory}:${path}`;
  return {
    [Symbol.dispose]() {
      process.env["PATH"] = path;
      rmSync(directory, { recursive: true });
    },
  };
}
