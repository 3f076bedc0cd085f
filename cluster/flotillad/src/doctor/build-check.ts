import {
  type Build,
  getCopyDirectory,
  hasIntactCopy,
  isCopyOf,
  isInImage,
} from "@flotilla/cluster-spec/build-copy.ts";
import { error, type Finding, ok, type Verdict, warning } from "./report.ts";

const REMEDY = "To restart the cluster with this command's build, run: flotilla up --update-build";

/** Checks the build that an existing cluster runs, and compares it with the command's own build. */
export const checkBuild = (own: Build, stateDir: string): Finding => ({
  name: "build",
  ...judge(own, stateDir),
});

function judge(own: Build, stateDir: string): Verdict {
  const directory = getCopyDirectory(stateDir);
  if (isInImage(own)) return ok("the cluster runs from the container image");
  if (isCopyOf(own, stateDir)) return ok(`the cluster runs from its own copy in ${directory}`);
  return hasIntactCopy(stateDir)
    ? warning(`the cluster runs another build than this command, from ${directory}`, REMEDY)
    : error(`the cluster's copy of Flotilla in ${directory} is missing or damaged`, REMEDY);
}
