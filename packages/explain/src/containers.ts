import type { ContainerStatus, Pod } from "@flotilla/api";

/** Returns the statuses of a pod's init and regular containers, in start order. */
export const containerStatuses = ({ status }: Pod): readonly ContainerStatus[] => [
  ...(status?.initContainerStatuses ?? []),
  ...(status?.containerStatuses ?? []),
];
