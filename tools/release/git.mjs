import { execFileSync } from "node:child_process";
import { ROOT } from "../prepare.mjs";

/** Runs git in this repository. @returns what it prints @throws Error with its message if it fails */
export const git = (...args) => execFileSync("git", args, { cwd: ROOT, encoding: "utf8", stdio: ["ignore", "pipe", "pipe"] }).trim();
