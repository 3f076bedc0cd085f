import type { PodSpec, PodTemplateSpec, Toleration } from "@flotilla/api";
import { selectorText } from "../objects/selector-text.ts";
import { describeContainers } from "./containers.ts";
import type { Description } from "./description.ts";
import { describeVolumes } from "./volumes.ts";

const INDENT = "  ";

export function describePodTemplate(out: Description, template: PodTemplateSpec | undefined): void {
  out.line(0, "Pod Template:");
  const { metadata, spec } = template ?? {};
  out.labels("  Labels", metadata?.labels);
  if (Object.keys(metadata?.annotations ?? {}).length > 0) {
    out.annotations("  Annotations", metadata?.annotations);
  }
  out.maybe(1, "Service Account:", spec?.serviceAccountName);
  if (spec?.initContainers?.length) {
    describeContainers(out, "Init Containers", spec.initContainers, { indent: INDENT });
  }
  describeContainers(out, "Containers", spec?.containers ?? [], { indent: INDENT });
  describeVolumes(out, spec?.volumes, INDENT);
  describeSpread(out, spec, INDENT);
  out.maybe(1, "Priority Class Name:", spec?.priorityClassName);
  out.labels("  Node-Selectors", spec?.nodeSelector);
  out.values("  Tolerations", tolerationTexts(spec?.tolerations));
}

export const tolerationTexts = (tolerations: readonly Toleration[] = []): string[] =>
  tolerations
    .toSorted((a, b) =>
      (a.key ?? "") < (b.key ?? "") ? -1 : (a.key ?? "") > (b.key ?? "") ? 1 : 0,
    )
    .map(tolerationText);

function tolerationText({
  key = "",
  value = "",
  effect = "",
  operator,
  tolerationSeconds,
}: Toleration): string {
  const what = `${key}${value && `=${value}`}${effect && `:${effect}`}`;
  const exists = operator === "Exists" && value === "" ? `${what === "" ? "" : " "}op=Exists` : "";
  return what + exists + (tolerationSeconds === undefined ? "" : ` for ${tolerationSeconds}s`);
}

export function describeSpread(out: Description, spec: PodSpec | undefined, indent = ""): void {
  const constraints = (spec?.topologySpreadConstraints ?? []).toSorted((a, b) =>
    a.topologyKey < b.topologyKey ? -1 : 1,
  );
  if (constraints.length === 0) return;
  out.values(
    "Topology Spread Constraints",
    constraints.map(({ topologyKey, whenUnsatisfiable, maxSkew, labelSelector }) => {
      const pods = labelSelector ? ` for selector ${selectorText(labelSelector)}` : "";
      return `${topologyKey}:${whenUnsatisfiable} when max skew ${maxSkew} is exceeded${pods}`;
    }),
    indent,
  );
}
