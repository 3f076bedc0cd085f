import { isPodReady, isPodTerminal, isPodTerminating, type Pod, Pods } from "@flotilla/api";
import { type Clock, rfc3339 } from "@flotilla/base";
import type { FakeApiClient } from "@flotilla/client/fake/index.ts";

/**
 * Acts as the scheduler and the kubelets. Each call takes one step: it schedules pods, makes them
 * ready or unready according to `isHealthy`, and removes terminating ones.
 */
export async function serve(
  api: FakeApiClient,
  clock: Clock,
  isHealthy: (pod: Pod) => boolean = () => true,
  getNode: (pod: Pod) => string = () => "n",
): Promise<void> {
  for (const pod of api.all(Pods)) {
    const { name, namespace } = pod.metadata;
    if (isPodTerminating(pod)) {
      await api.delete(Pods, name, { namespace, gracePeriodSeconds: 0 });
    } else if (!pod.spec?.nodeName) {
      await api.createSubresource(
        Pods,
        name,
        "binding",
        { target: { name: getNode(pod) } },
        { namespace },
      );
    } else if (!isPodTerminal(pod) && isPodReady(pod) !== isHealthy(pod)) {
      const ready = isHealthy(pod) ? "True" : "False";
      const conditions = [
        { type: "Ready", status: ready, lastTransitionTime: rfc3339(clock.now()) },
      ];
      await api.updateStatus(Pods, { ...pod, status: { phase: "Running", conditions } } as Pod);
    }
  }
}
