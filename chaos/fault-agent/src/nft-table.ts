import { spawn } from "node:child_process";
import { inNetwork } from "@flotilla/linux/netns/namespace.ts";

export interface OwnedTable {
  /** Removes the rules. Resolves when the kernel has done it. */
  release(): Promise<void>;
}

/**
 * Installs an nftables table that can't outlive this process: the kernel deletes a table with the
 * `owner` flag when its creator exits, and `nft -i` exits when its stdin pipe from this process
 * closes.
 * @param table the table's body in nft syntax, on a single line
 * @param network path of the network namespace
 * @throws Error with nft's error message
 */
export function createOwnedTable(
  name: string,
  table: string,
  network: string,
): Promise<OwnedTable> {
  const child = inNetwork(network, () => spawn("nft", ["-i"], { stdio: "pipe" }));
  const exited = new Promise<void>((resolve) => child.once("close", () => resolve()));
  const release = () => {
    child.stdin.end();
    return exited;
  };

  return new Promise((resolve, reject) => {
    let stdout = "";
    let stderr = "";

    child.stdout.setEncoding("utf8").on("data", (text) => {
      stdout += text;
      // Commands run in order, so the table exists once it is listed.
      if (/^\s+flags owner$/m.test(stdout)) resolve({ release });
    });
    child.stderr.setEncoding("utf8").on("data", (text) => {
      stderr += text;
      // After an error nft would wait for more commands, so close its stdin. Without terminfo, as
      // in minimal images, it prints a warning but works.
      if (/\berror\b/i.test(stderr)) child.stdin.end();
    });

    child.stdin.on("error", () => {}); // nft has exited, which is reported below
    child.once("error", (error) =>
      reject(new Error(`nft is needed (package nftables): ${error.message}`)),
    );
    child.once("close", () => reject(new Error(`nft rejected the rules: ${stderr.trim()}`)));

    child.stdin.write(`table ${name} ${table}\nlist table ${name}\n`);
  });
}
