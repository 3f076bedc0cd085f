import type { ContainerStatus, Pod } from "@flotilla/api";

/** Returns the states of all containers of a pod, in the order in which they start. */
export const containerStatuses = ({ status }: Pod): readonly ContainerStatus[] => [
  ...(status?.initContainerStatuses ?? []),
  ...(status?.containerStatuses ?? []),
];
