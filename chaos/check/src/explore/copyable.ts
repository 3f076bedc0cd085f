// Decides whether an experiment gives the right result on a copy of its application. The original
// here is the application in the clone, next to which the copies run. Pure.
import type { KubeObject, Secret, Service } from "@flotilla/api";
import { assert } from "@flotilla/base";
import type { Experiment, ExperimentWithoutFaults } from "@flotilla/chaos-experiment";
import { describeObject, relocate } from "../copies/relocate.ts";
import type { Placement } from "../model/application.ts";

type Spec = ExperimentWithoutFaults["spec"];

/** Returns the namespaces that an experiment breaks, calls or watches. */
export function listUsedNamespaces(spec: Spec): string[] {
  const users = [
    ...spec.roles,
    ...spec.explore.targets,
    ...spec.workloads,
    ...spec.checks.map(({ job }) => job),
    ...[...spec.steadyState, ...spec.load].map(({ http }) => http?.service),
    ...spec.steadyState.flatMap(({ ready, condition }) => [
      ready?.kind === "Node" ? undefined : ready,
      condition,
    ]),
  ];
  return [
    ...new Set(users.map((user) => user?.namespace).filter((namespace) => namespace !== undefined)),
  ];
}

/**
 * Returns why an experiment would still look at the original, or undefined if it can follow a copy.
 * @param readFile reads a file of a workload
 */
export function findRelocationProblem(
  spec: Spec,
  readFile: (path: string) => string,
): string | undefined {
  const namespaces = listUsedNamespaces(spec);
  if (namespaces.includes("kube-system")) return "the experiment uses kube-system";
  if (spec.snapshot) return `copies wouldn't have the data of the snapshot ${spec.snapshot}`;
  if (spec.expect.alerts?.length) return "alerts can't tell copies apart";

  const [fixed] = [
    ...spec.steadyState.filter(
      ({ ready, condition, http }) => !ready && !condition && !http?.service,
    ),
    ...spec.load.filter(({ http }) => !http?.service),
    ...spec.checks.filter(({ job }) => !job),
    ...(spec.beforeFaults ?? []),
  ];
  if (fixed) return `"${fixed.name}" can't be pointed at another namespace`;

  const file = spec.workloads
    .flatMap(({ files }) => files ?? [])
    .find((path) => namespaces.some((namespace) => readFile(path).includes(`.${namespace}`)));
  return file && `${file} may have an address of the original`;
}

/**
 * Returns where a copy, or the experiment on it, would still have an address of the original. Its
 * faults would then hit pods that no request reaches, and every run would pass.
 */
export function findFixedAddress(spec: Spec, objects: readonly KubeObject[]): string | undefined {
  const namespaces = listUsedNamespaces(spec);
  const services = objects.filter(({ kind }) => kind === "Service") as Service[];
  const clusterIps = services
    .flatMap(({ spec }) => spec?.clusterIPs ?? [])
    .filter((address) => address !== "None");
  // With a headless Service "db" in the namespace "db", "db-0.db" is a pod of the same namespace.
  const suffixes = namespaces.filter(
    (name) =>
      !services.some(({ metadata, spec }) => metadata.name === name && spec?.clusterIP === "None"),
  );
  const pattern = new RegExp(
    [
      // A Service that an operator has created, or whose name is in a variable.
      ...suffixes.map((name) => String.raw`(?<!kubernetes)\.${name}(?![-\w])`),
      `(NS|NAMESPACE)","value":"(${namespaces.join("|")})"`,
      ...clusterIps.map((address) => String.raw`\b${address.replaceAll(".", "\\.")}\b`),
    ].join("|"),
  );

  const experiment = { kind: "Experiment", metadata: { name: "itself" }, spec };
  const placement = { namespaces: new Map(namespaces.map((name) => [name, "-"])) };
  const fixed = relocate([...objects, experiment], placement).find(({ metadata, ...rest }) => {
    const secrets = rest.kind === "Secret" ? Object.values((rest as Secret).data ?? {}) : [];
    const texts = [JSON.stringify(rest), ...secrets.map((value = "") => atob(value ?? ""))];
    return texts.some((text) => pattern.test(text));
  });
  return fixed && `the ${describeObject(fixed)} may have an address of the original`;
}

/**
 * Returns an experiment that runs on a copy, as it is.
 * @param objects the application's objects, whose Services the experiment may name
 * @param suffix sets the experiment's client pods and faults apart from the pods and faults of
 *   other copies
 */
export function relocateExperiment(
  experiment: Experiment,
  objects: readonly KubeObject[],
  placement: Placement,
  suffix: string,
): Experiment {
  const services = objects.filter(({ kind }) => kind === "Service");
  const moved = relocate([...services, { ...experiment }], placement).at(-1);
  assert(moved, "only Namespaces are dropped");

  const name = `${experiment.metadata.name.slice(0, 63 - suffix.length)}${suffix}`;
  return { metadata: { name }, spec: moved["spec"] as Experiment["spec"] };
}
