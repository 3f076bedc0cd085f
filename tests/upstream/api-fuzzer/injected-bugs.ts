// Bugs that the fuzzer must detect. Each rewrites requests to our server, as if it had misread
// them.
import type { Step } from "../../../services/apiserver/src/integration/differential/sequences.ts";
import type { Server } from "./comparator.ts";

const inPath = (pattern: RegExp, replacement: string) => (step: Step) => ({
  ...step,
  path: step.path.replace(pattern, replacement),
});
const isA = (type: string, change: (step: Step) => Step) => (step: Step) =>
  step.type?.includes(type) ? change(step) : step;

export const INJECTED_BUGS: Record<string, (step: Step) => Step> = {
  "applying always takes over fields": isA(
    "apply-patch",
    inPath(/(fieldManager=\w)$/, "$1&force=true"),
  ),
  "all field managers are the same": inPath(/fieldManager=b/, "fieldManager=a"),
  "strategic merge patches replace lists": isA("strategic", (step) => ({
    ...step,
    type: "application/merge-patch+json",
  })),
  "a user has the administrator's rights": ({ as: _, ...step }) => step,
  "label selectors are ignored": inPath(/labelSelector=[^&]*/, ""),
  "pages have no limit": inPath(/&limit=\d+/, ""),
  "each page is the first one": inPath(/&continue=[^&]*/, ""),
  "a watch only shows the last state": inPath(/(watch=1.*resourceVersion=)\d+/, "$10"),
  "preconditions of deletions are ignored": (step) =>
    step.method === "DELETE" ? { method: step.method, path: step.path } : step,
  "there are no quotas and limits": inPath(/\/apidiff-limited\//, "/apidiff/"),
  "tables look like lists": ({ accept: _, ...step }) => step,
  "objects keep their status": inPath(/\/status(\?|$)/, "$1"),
  // This one comes last, because what it stores stays there.
  "a dry run stores the object": inPath(/([?&])dryRun=All/, "$1"),
};

export const withBug = (server: Server, change: (step: Step) => Step): Server => ({
  send: (step) => server.send(change(step)),
});
