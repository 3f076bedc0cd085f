// Usage: npm run soak -- NAME [OPTIONS]. Runs tests/perf/soak/NAME.ts, and fails if it finds a violation.
import { NODE, npmInstall, run, runDefault, systemPackages } from "./prepare.mjs";

const names = ["store", "cluster", "leaks", "tab"];
const [name, ...args] = process.argv.slice(2);
if (!names.includes(name)) {
  console.error(
    [
      "usage: npm run soak -- store [--minutes N] [--seed N] [--members N] [--report PATH]",
      "       npm run soak -- cluster [--minutes N] [--seed N] [--report FOLDER] [--keep]",
      "       npm run soak -- leaks [--pods N] [--containers N] [--events N] [--leader-changes N] [--connections N] [--rounds N] [--report PATH] [--keep]",
      "       npm run soak -- tab [--minutes N] [--speed N] [--firefox]",
    ].join("\n"),
  );
  process.exit(2);
}
const say = (text) => console.error(text);
npmInstall(say);
if (name === "cluster" || name === "leaks") {
  systemPackages(say, name === "leaks" ? { busybox: "busybox-static", nft: "nftables" } : {});
  run(NODE, ["tools/build.mjs"]);
}
process.exit(runDefault(`tests/perf/soak/${name}.ts`, args, { cwd: process.cwd() }));
