import type { KubeObject } from "@flotilla/api";
import { parseQuantity } from "@flotilla/api/quantity.ts";
import { type Call, command } from "../command.ts";
import { CommandError } from "../errors.ts";
import { int, text } from "../flags/flag.ts";
import { FILE_FLAGS } from "../objects/files.ts";
import { getApiVersion, type ResourceInfo } from "../objects/found.ts";
import { lastApplied } from "../objects/last-applied.ts";
import { findTargets, forEach } from "../objects/targets.ts";
import { createFlags, resultPrinter, writeQuery } from "../objects/write.ts";

const { validate: _, ...CREATE_FLAGS } = createFlags("kubectl-autoscale");
const FLAGS = {
  ...CREATE_FLAGS,
  ...FILE_FLAGS,
  cpu: text(
    "The target average CPU usage per pod: a percentage of its request, such as 70%, or a quantity, such as 500m.",
  ),
  "cpu-percent": {
    ...int("The same as --cpu with a percentage.", -1),
    deprecated:
      "Use --cpu with percentage or resource quantity format (e.g., '70%' for utilization or '500m' for milliCPU).",
  },
  max: int("The highest number of pods.", -1),
  memory: text(
    "The target average memory usage per pod: a percentage of its request, such as 70%, or a quantity, such as 200Mi.",
  ),
  min: int("The lowest number of pods.", -1),
  name: text("The name of the autoscaler. By default it has the name of the object."),
};
type AutoscaleCall = Call<typeof FLAGS>;

export const autoscale = command({
  name: "autoscale",
  summary: "Create a HorizontalPodAutoscaler for a workload",
  usage:
    "(-f FILENAME | TYPE NAME | TYPE/NAME) [--min=MINPODS] --max=MAXPODS [--cpu=CPU] [--memory=MEMORY]",
  examples: [
    [
      "kubectl autoscale deployment web --min=2 --max=10 --cpu=80%",
      "Between 2 and 10 pods, which use 80% of what they request",
    ],
  ],
  flags: FLAGS,
  required: ["max"],
  async run(call) {
    const { flags, server, namespace } = call;
    const metrics = buildMetrics(call);
    const report = await resultPrinter(call, "given");
    const targets = await findTargets(call, call.args);
    if (targets.found.length + targets.errors.length === 0) {
      throw new CommandError("no objects passed to autoscale");
    }

    await forEach(targets, async (found) => {
      const { kind } = found;
      if (!kind.subresources.includes("scale")) {
        const resource = `${getApiVersion(kind)}, Resource=${kind.resource}`;
        throw new CommandError(
          `cannot autoscale a ${kind.kind}: could not find scale subresource for ${resource} in discovery information`,
        );
      }

      const generated = autoscalerFor(call, found, metrics);
      if (flags["dry-run"] === "client") return report(generated, "created");

      const body = flags["save-config"] ? lastApplied(generated) : generated;
      const path = `/apis/autoscaling/v2/namespaces/${namespace}/horizontalpodautoscalers`;
      // If this fails, upstream falls back to autoscaling/v1, and then often only reports "empty
      // input".
      report(
        await server.request(path, { method: "POST", body, query: writeQuery(call) }),
        "autoscaled",
      );
    });
  },
});

/** @throws CommandError if the flags are invalid */
function buildMetrics({ flags }: AutoscaleCall): object[] {
  const { min, max, cpu, memory } = flags;
  const percent = flags["cpu-percent"];
  if (max < 1) {
    throw new CommandError(`--max=MAXPODS is required and must be at least 1, max: ${max}`);
  }
  if (max < min) {
    throw new CommandError(
      `--max=MAXPODS must be larger or equal to --min=MINPODS, max: ${max}, min: ${min}`,
    );
  }
  if (percent > 0 && cpu !== "") {
    throw new CommandError("--cpu-percent and --cpu are mutually exclusive");
  }
  const metric = (name: string, target: object) => ({
    type: "Resource",
    resource: { name, target },
  });
  return [
    ...(percent > 0 ? [metric("cpu", { type: "Utilization", averageUtilization: percent })] : []),
    ...(cpu === "" ? [] : [metric("cpu", parseTarget(cpu, "cpu", "m"))]),
    ...(memory === "" ? [] : [metric("memory", parseTarget(memory, "memory", "Mi"))]),
  ];
}

/**
 * Parses "70%", "500m", or "500" in the resource's default unit.
 * @throws CommandError
 */
function parseTarget(given: string, resource: string, unit: string): object {
  const value = given.trim();
  if (value.endsWith("%")) {
    const percent = value.slice(0, -1);
    if (!/^\+?\d+$/.test(percent)) throw new CommandError(`invalid percentage value: ${percent}`);
    return { type: "Utilization", averageUtilization: Number(percent) };
  }
  const quantity = /^[-+]?(\d+\.?\d*|\.\d+)$/.test(value) ? `${Number(value)}${unit}` : value;
  try {
    parseQuantity(quantity);
  } catch (cause) {
    throw new CommandError(`invalid resource ${resource} value: ${value}`, 1, { cause });
  }
  return { type: "AverageValue", averageValue: quantity };
}

function autoscalerFor(
  { flags, context, namespace }: AutoscaleCall,
  { kind, name }: ResourceInfo,
  metrics: readonly object[],
): KubeObject {
  return {
    kind: "HorizontalPodAutoscaler",
    apiVersion: "autoscaling/v2",
    metadata: { name: flags.name || name, ...(context.explicitNamespace && { namespace }) },
    spec: {
      scaleTargetRef: { kind: kind.kind, name, apiVersion: getApiVersion(kind) },
      ...(flags.min > 0 && { minReplicas: flags.min }),
      maxReplicas: flags.max,
      ...(metrics.length > 0 && { metrics }),
    },
    status: { desiredReplicas: 0, currentMetrics: null },
  } as KubeObject;
}
