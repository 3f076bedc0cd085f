import type { Container, ContainerFilter, PodSandbox, PodSandboxFilter } from "@flotilla/rpc/cri";

type Labels = Record<string, string>;

function labelsMatch(labels: Labels, selector: Labels): boolean {
  return Object.entries(selector).every(([key, value]) => labels[key] === value);
}

/**
 * Returns whether a sandbox matches the filter. The filter's id may be a prefix, as `crictl`
 * allows.
 */
export function matchesSandbox(
  sandbox: Pick<PodSandbox, "id" | "labels"> & Partial<PodSandbox>,
  filter: PodSandboxFilter | undefined,
): boolean {
  if (!filter) return true;
  if (filter.id && !sandbox.id.startsWith(filter.id)) return false;
  if (filter.state && sandbox.state !== filter.state.state) return false;
  return labelsMatch(sandbox.labels, filter.labelSelector);
}

export function matchesContainer(
  container: Container,
  filter: ContainerFilter | undefined,
): boolean {
  if (!filter) return true;
  if (filter.id && !container.id.startsWith(filter.id)) return false;
  if (filter.state && container.state !== filter.state.state) return false;
  if (filter.podSandboxId && !container.podSandboxId.startsWith(filter.podSandboxId)) return false;
  return labelsMatch(container.labels, filter.labelSelector);
}
