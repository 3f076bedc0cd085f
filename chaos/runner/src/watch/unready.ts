import { isPodReady, isPodTerminating, type Pod } from "@flotilla/api";

/** Returns whether a pod is ready and not terminating. */
export const isReady = (pod: Pod): boolean => isPodReady(pod) && !isPodTerminating(pod);

/** Names a pod that isn't ready, with the reason that is known: "web-1 (ImagePullBackOff)". */
export function unreadyPod({ metadata, status, spec }: Pod): string {
  const waiting = [
    ...(status?.initContainerStatuses ?? []),
    ...(status?.containerStatuses ?? []),
  ].find(({ state }) => state?.waiting);
  const scheduled = status?.conditions?.find(
    ({ type, status }) => type === "PodScheduled" && status === "False",
  );
  const state = metadata.deletionTimestamp
    ? "Terminating"
    : (waiting?.state?.waiting?.reason ?? scheduled?.reason ?? status?.phase);
  const details = [
    state === "Running" ? "not ready" : state,
    spec?.nodeName && `on ${spec.nodeName}`,
  ];
  return `${metadata.name} (${details.filter(Boolean).join(" ")})`;
}
