// Shows results: as text after a run, and as a table in a Markdown page.
import { join } from "node:path";
import type { Result, Results } from "./results.ts";
import { countEach, countSkipped, formatCount, skipReason } from "./skipped.ts";
import { logName, type Spec } from "./suite.ts";

/**
 * Failures whose reason is known. The pattern is matched with the spec's name, and with the suite's
 * message in a second line.
 */
const EXPLAINED: readonly [pattern: RegExp, reason: string][] = [
  // Missing on the host.
  [
    /^\[sig-node\] PrivilegedPod /,
    "It creates a dummy network interface, which needs a kernel module.",
  ],
  [
    /^\[sig-node\] ImageVolume /,
    "With containerd, it needs version 2.1, the first that can mount images.",
  ],
  [
    /not equal to expected -997/,
    "They expect a negative oom_score_adj, which needs CAP_SYS_RESOURCE on the test host.",
  ],
  [/SCTP|: sctp/, "They need the kernel's module for SCTP."],
  [/^\[sig-network\] Networking should provider? Internet/, "They need the internet."],
  [/ should run iperf2\n/, "Debian's iperf prints other columns than upstream's image."],
  [
    / configurable pod resolv\.conf\n| DNS configMap nameserver /,
    "They start CoreDNS, which images made from Debian's packages lack.",
  ],
  [
    / Deploy clustered applications | DynamicProvisioner External | any volume data source |"example.com\/resource" to be allocatable/,
    "They need images from upstream's registry that can't be built from its binaries alone, or whose registry the suite can't change.",
  ],
  // What the suite expects of a cluster.
  [/error reading SSH key/, "It logs in to the node by SSH."],
  [/No such container: kind-control-plane/, "It only works in a kind cluster."],
  [
    /RuntimeClass with scheduling with taints/,
    "It needs the runtime handler `test-handler` of upstream's own test clusters.",
  ],
  [/ no default IngressClass /, "Flotilla's clusters have a default IngressClass."],
  [
    / resource tracking for \d+ pods per node\n.*is not ready yet/,
    "They get no samples, because the suite stops its collector before the spec begins.",
  ],
  // What is different in Flotilla.
  [
    /^\[sig-node\] Mount propagation /,
    "Mounts propagate between its pods, but it then runs `pidof kubelet` on the node, which doesn't find Flotilla's kubelet.",
  ],
  [
    / pull from private registry with secret /,
    "Its registry listens on 127.0.0.1 of the node. Flotilla's own runtime pulls from the host's network.",
  ],
  [
    / LoadBalancer Service without NodePort /,
    "Flotilla's load balancer forwards to node ports, so it refuses a Service without them, and an event says so.",
  ],
  [
    / AttachRequired changes from true to false /,
    "The test's driver only mounts attached volumes, and Flotilla detaches this one sooner than upstream.",
  ],
];

const MAX_REASON_CHARACTERS = 200;

const findExplanation = (name: string, { reason = "" }: Result): string | undefined =>
  EXPLAINED.find(([pattern]) => pattern.test(`${name}\n${reason}`))?.[1];

const parseArea = (name: string): string => /\[sig-([\w-]+)\]/.exec(name)?.[1] ?? "none";

const row = (cells: readonly unknown[]): string => `| ${cells.join(" | ")} |`;

/**
 * Formats the number of results for each area of Kubernetes, and what did not pass, with the reason
 * and its log.
 */
export function summary(specs: readonly Spec[], { specs: results }: Results, logs: string): string {
  const lines = [
    row(["area", "specs", "passed", "failed", "skipped", "not run"]),
    row(Array(6).fill("---")),
  ];

  for (const [area, names] of [...areas(specs), ["all", specs.map(({ name }) => name)] as const]) {
    const count = (state?: string) => names.filter((name) => results[name]?.state === state).length;
    lines.push(
      row([
        area,
        names.length,
        count("passed"),
        count("failed"),
        count("skipped"),
        count(undefined),
      ]),
    );
  }

  for (const { name } of specs) {
    const result = results[name];
    if (result?.state === "failed") {
      lines.push(
        "",
        `failed: ${name}`,
        `  ${findExplanation(name, result) ?? result.reason}`,
        `  ${join(logs, logName(name))}`,
      );
    } else if (result?.state === "passed" && result.attempts > 1) {
      lines.push("", `passed at attempt ${result.attempts}: ${name}`);
    }
  }

  const skipped = specs.flatMap(({ name }) =>
    results[name]?.state === "skipped" ? (results[name].reason ?? "") : [],
  );
  lines.push(
    ...countEach(skipped).map(
      ([reason, count]) => `\nskipped by the suite: ${formatCount(count)}. ${reason}`,
    ),
  );
  return lines.join("\n");
}

function areas(specs: readonly Spec[]): [string, string[]][] {
  const found = new Map<string, string[]>();
  for (const { name } of specs) {
    found.set(parseArea(name), [...(found.get(parseArea(name)) ?? []), name]);
  }
  return [...found].sort(([a], [b]) => (a < b ? -1 : 1));
}

const BEGIN =
  "<!-- Results: npm run conformance -- --page writes the lines up to the next comment. -->";
const END = "<!-- End of the results. -->";

/** Replaces the results in a page, or adds them at its end. */
export function intoPage(
  page: string,
  specs: readonly Spec[],
  results: readonly Results[],
): string {
  const [before = "", rest = ""] = page.split(BEGIN);
  const after = rest.split(END)[1] ?? "\n";
  return `${before.trimEnd()}\n\n${BEGIN}\n${resultsAsMarkdown(specs, results)}\n${END}${after}`;
}

function resultsAsMarkdown(specs: readonly Spec[], results: readonly Results[]): string {
  const parts = [
    table(
      specs.filter(({ conformance }) => conformance),
      results,
    ),
  ];
  const others = specs.filter((spec) => !spec.conformance && skipReason(spec) === undefined);
  if (others.some(({ name }) => results.some((each) => each.specs[name]))) {
    parts.push("### Other specs of the suite", table(others, results));
    const leftOut = countSkipped(specs).map(([reason, count]) => row([count, reason]));
    parts.push("### Left out", [row(["specs", "why"]), row(["---", "---"]), ...leftOut].join("\n"));
  }
  return parts.join("\n\n");
}

function table(specs: readonly Spec[], results: readonly Results[]): string {
  const lines = [
    row(["area", "specs", ...results.map(({ runtime }) => runtime)]),
    row(Array(2 + results.length).fill("---")),
  ];
  for (const [area, names] of [...areas(specs), ["all", specs.map(({ name }) => name)] as const]) {
    lines.push(row([area, names.length, ...results.map((each) => cell(names, each))]));
  }
  lines.push("");

  for (const each of results) {
    const dates = specs.flatMap(({ name }) => each.specs[name]?.date ?? []).sort();
    if (dates.length > 0) {
      lines.push(
        `- ${each.runtime}: suite ${each.version}, ${[...new Set([dates[0], dates.at(-1)])].join(" to ")}`,
      );
    }
  }

  const failures = failureLines(
    specs.map(({ name }) => name),
    results,
  );
  if (failures.length > 0) lines.push("", "What did not pass:", "", ...failures);

  const skipped = specs.flatMap(
    ({ name }) =>
      results.find((each) => each.specs[name]?.state === "skipped")?.specs[name]?.reason ?? [],
  );
  if (skipped.length > 0) {
    lines.push(
      "",
      "What the suite itself skipped:",
      "",
      ...countEach(skipped).map(([reason, count]) => `- ${formatCount(count)}: ${shorten(reason)}`),
    );
  }
  return lines.join("\n");
}

/**
 * Says how many specs passed, and how many ran if not all did. Specs that the suite skipped by
 * itself did not run.
 */
function cell(names: readonly string[], { specs }: Results): string {
  const ran = names.flatMap((name) =>
    specs[name] && specs[name].state !== "skipped" ? specs[name] : [],
  );
  const passed = ran.filter(({ state }) => state === "passed").length;
  if (ran.length === 0) return "";
  return passed === ran.length && ran.length === names.length
    ? `all ${passed}`
    : `${passed} of ${ran.length}`;
}

/** Cuts off the parts of objects that the suite prints after its message. */
const shorten = (reason: string): string =>
  reason.length > MAX_REASON_CHARACTERS ? `${reason.slice(0, MAX_REASON_CHARACTERS)}…` : reason;

/** Specs that fail for the same known reason share a line. */
function failureLines(names: readonly string[], results: readonly Results[]): string[] {
  const groups = new Map<string, { why: string; where: string; names: string[] }>();
  for (const name of names) {
    const failed = results.flatMap((each): [string, Result][] => {
      const result = each.specs[name];
      return result?.state === "failed" ? [[each.runtime, result]] : [];
    });
    if (failed.length === 0) continue;
    const explained = findExplanation(name, failed[0]![1]);
    const where = failed.map(([runtime]) => `${runtime}: failed`).join(", ");
    const key = explained === undefined ? name : `${explained} ${where}`;
    const group = groups.get(key) ?? {
      why: explained ?? shorten(failed[0]![1].reason ?? ""),
      where,
      names: [],
    };
    groups.set(key, { ...group, names: [...group.names, name] });
  }
  return [...groups.values()].map(({ why, where, names }) => {
    const rest = names.length > 1 ? ` and ${names.length - 1} more` : "";
    return `- ${names[0]}${rest} (${where}). ${why}`;
  });
}
