import { spawn } from "node:child_process";
import { inNetwork } from "@flotilla/linux/netns/namespace.ts";

export interface HeldRules {
  /** Removes the rules. Resolves when the kernel has done it. */
  release(): Promise<void>;
}

/**
 * Sets a table of nft rules that can't outlive this process: the kernel removes a table with the flag `owner` when the program
 * that made it ends, and `nft -i` ends when this process no longer holds the other end of its standard input.
 * @param table in the language of nft, without the word "table", on a single line
 * @param network file of the network namespace of the rules
 * @throws Error with the complaint of nft
 */
export function holdRules(name: string, table: string, network: string, workDir: string): Promise<HeldRules> {
  const child = inNetwork(network, workDir, () => spawn("nft", ["-i"], { stdio: "pipe" }));
  const ended = new Promise<void>((resolve) => child.once("close", () => resolve()));
  const release = () => {
    child.stdin.end();
    return ended;
  };
  return new Promise((resolve, reject) => {
    let [answer, problem] = ["", ""];
    child.stdout.setEncoding("utf8").on("data", (text) => {
      answer += text;
      // The commands are carried out in order, so the table exists when it is listed.
      if (/^\s+flags owner$/m.test(answer)) resolve({ release });
    });
    child.stderr.setEncoding("utf8").on("data", (text) => {
      problem += text;
      // After an error nft would wait for more commands, so this ends it. Where no terminals are described, as in small images, it also
      // complains about that, but works.
      if (/\berror\b/i.test(problem)) child.stdin.end();
    });
    child.stdin.on("error", () => {}); // nft has ended, which is reported below
    child.once("error", (error) => reject(new Error(`nft is needed (package nftables): ${error.message}`)));
    child.once("close", () => reject(new Error(`nft rejected the rules: ${problem.trim()}`)));
    child.stdin.write(`table ${name} ${table}\nlist table ${name}\n`);
  });
}
