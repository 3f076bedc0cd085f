import type { HorizontalPodAutoscaler, PodDisruptionBudget, PriorityClass } from "@flotilla/api";
import { selectorText } from "../objects/selector-text.ts";
import { head } from "./config.ts";
import { describer } from "./describer.ts";
import { type Description, formatPairs, longTime, orNone, orUnset } from "./description.ts";
import { names } from "./workloads.ts";

export const disruptionBudget = describer<PodDisruptionBudget>({
  kind: "PodDisruptionBudget.policy",
  describe(object, out) {
    const { spec, status } = object;
    names(out, object);
    if (spec?.minAvailable !== undefined) {
      out.line(0, "Min available:", spec.minAvailable);
    } else {
      out.maybe(0, "Max unavailable:", spec?.maxUnavailable);
    }
    out.line(0, "Selector:", spec?.selector ? selectorText(spec.selector) : "<unset>");
    out.line(0, "Status:");
    out.line(2, "Allowed disruptions:", status?.disruptionsAllowed ?? 0);
    out.line(2, "Current:", status?.currentHealthy ?? 0);
    out.line(2, "Desired:", status?.desiredHealthy ?? 0);
    out.line(2, "Total:", status?.expectedPods ?? 0);
  },
});

export const priorityClass = describer<PriorityClass>({
  kind: "PriorityClass.scheduling.k8s.io",
  describe({ metadata, value, globalDefault = false, preemptionPolicy, description }, out) {
    out.line(0, "Name:", metadata.name);
    out.line(0, "Value:", value);
    out.line(0, "GlobalDefault:", globalDefault);
    out.line(0, "PreemptionPolicy:", preemptionPolicy);
    out.line(0, "Description:", description);
    out.line(0, "Annotations:", orNone(formatPairs(metadata.annotations).join(",")));
  },
});

export const autoscaler = describer<HorizontalPodAutoscaler>({
  kind: "HorizontalPodAutoscaler.autoscaling",
  describe(object, out) {
    const { metadata, spec, status } = object;
    head(out, object);
    out.line(0, "CreationTimestamp:", longTime(metadata.creationTimestamp));
    const { kind, name } = spec.scaleTargetRef;
    out.line(0, "Reference:", `${kind}/${name}`);
    out.line(0, "Metrics:", "( current / target )");
    for (const [at, metric] of (spec?.metrics ?? []).entries()) {
      describeMetric(out, metric, status?.currentMetrics?.[at]);
    }
    out.line(0, "Min replicas:", orUnset(spec?.minReplicas));
    out.line(0, "Max replicas:", spec?.maxReplicas);

    if (spec?.behavior) {
      out.line(0, "Behavior:");
      for (const [title, rules] of [
        ["Scale Up", spec.behavior.scaleUp],
        ["Scale Down", spec.behavior.scaleDown],
      ] as const) {
        if (!rules) continue;
        out.line(1, `${title}:`);
        if (rules.stabilizationWindowSeconds !== undefined) {
          out.line(2, `Stabilization Window: ${rules.stabilizationWindowSeconds} seconds`);
        }
        if (!rules.policies?.length) continue;
        out.line(2, `Select Policy: ${rules.selectPolicy ?? "Max"}`);
        out.line(2, "Policies:");
        for (const { type, value, periodSeconds } of rules.policies) {
          out.line(3, `- Type: ${type}`, `Value: ${value}`, `Period: ${periodSeconds} seconds`);
        }
      }
    }

    out.line(
      0,
      `${kind} pods:`,
      `${status?.currentReplicas ?? 0} current / ${status?.desiredReplicas ?? 0} desired`,
    );
    if (!status?.conditions?.length) return;

    out.line(0, "Conditions:");
    out.line(1, "Type", "Status", "Reason", "Message");
    out.line(1, "----", "------", "------", "-------");
    for (const each of status.conditions) {
      out.line(1, each.type, each.status, each.reason, each.message);
    }
  },
});

/**
 * Describes a metric of any of the five source types. Values that aren't known yet are shown as
 * "<unknown>".
 */
// biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
function describeMetric(out: Description, metric: any, known: any): void {
  const source =
    metric.resource ?? metric.containerResource ?? metric.pods ?? metric.object ?? metric.external;
  const current = (
    known?.resource ??
    known?.containerResource ??
    known?.pods ??
    known?.object ??
    known?.external
  )?.current;
  const { averageValue, value, averageUtilization } = source.target;
  const average = `${current?.averageValue ?? "<unknown>"} / ${averageValue}`;
  const total = `${current?.value ?? "<unknown>"} / ${value}`;

  if (metric.resource || metric.containerResource) {
    const where = metric.containerResource
      ? ` of container ${JSON.stringify(source.container)}`
      : "";
    const title = `resource ${source.name}${where} on pods`;
    if (averageValue) return out.line(1, `${title}:`, average);
    const now =
      current?.averageUtilization === undefined
        ? "<unknown>"
        : `${current.averageUtilization}% (${current.averageValue})`;
    return out.line(
      1,
      `${title}  (as a percentage of request):`,
      `${now} / ${averageUtilization === undefined ? "<auto>" : `${averageUtilization}%`}`,
    );
  }

  const name = JSON.stringify(source.metric.name);
  if (metric.pods) return out.line(1, `${name} on pods:`, average);
  const target = metric.object
    ? `${name} on ${source.describedObject.kind}/${source.describedObject.name}`
    : name;
  out.line(
    1,
    `${target} (target ${averageValue ? "average " : ""}value):`,
    averageValue ? average : total,
  );
}
