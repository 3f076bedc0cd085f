import { parseDuration } from "@flotilla/base";
import { LABEL } from "../cri/labels.ts";
import { initContainers, isSidecar, type Pod } from "../pods/pod.ts";
import {
  ALL_IMAGES,
  type ContainerBackend,
  type Exit,
  type RuntimeTime,
} from "../simulated/index.ts";

/** The annotation of a pod whose containers complete after this time, such as "30s". */
export const RUN_TIME_ANNOTATION = "flotilla.dev/run-time";

const COMPLETED: Exit = { exitCode: 0, reason: "Completed" };
const NO_OUTPUT = Buffer.alloc(0);
/**
 * The longest run time that gets a timer, 24 days. Containers with a longer one run until they are
 * stopped, because Node.js fires a timer with a much longer delay at once.
 */
const MAX_RUN_TIME_MS = 24 * 24 * 3_600_000;

/**
 * Returns how long a container runs, in milliseconds. As with kwok, init containers and the
 * containers of Jobs complete at once, and all others run until they are stopped. NaN means that
 * the pod's annotation is invalid.
 */
export function runTimeMs(pod: Pod, container: string): number {
  const init = initContainers(pod).find(({ name }) => name === container);
  if (init) return isSidecar(init) ? Number.POSITIVE_INFINITY : 0;
  const annotation = pod.metadata.annotations?.[RUN_TIME_ANNOTATION];
  if (annotation !== undefined) return parseDuration(annotation) ?? Number.NaN;
  return pod.metadata.ownerReferences?.some(({ kind }) => kind === "Job")
    ? 0
    : Number.POSITIVE_INFINITY;
}

/**
 * Creates a backend whose containers have no processes. They exit as soon as they get SIGTERM, and
 * the commands of probes and hooks succeed.
 */
export const hollowContainers = (
  time: RuntimeTime,
  findPod: (uid: string) => Pod | undefined,
): ContainerBackend => ({
  images: ALL_IMAGES,
  run({ config: { labels } }, exited) {
    const pod = findPod(labels[LABEL.podUid]!);
    const runMs = pod ? runTimeMs(pod, labels[LABEL.containerName]!) : Number.POSITIVE_INFINITY;
    const isValid = runMs >= 0;
    const timer =
      isValid && runMs <= MAX_RUN_TIME_MS ? time.after(runMs, () => exited(COMPLETED)) : undefined;
    return {
      startError: isValid
        ? undefined
        : `the annotation ${RUN_TIME_ANNOTATION} must be a duration such as 30s`,
      terminate: () => exited(COMPLETED),
      kill: () => timer?.cancel(),
      exec: succeed,
      limitMemory: ignore,
      usage: noUsage,
    };
  },
});

const succeed = async () => ({ exitCode: 0, stdout: NO_OUTPUT, stderr: NO_OUTPUT });
const ignore = () => {};
const noUsage = () => ({ cores: 0, memoryBytes: 0 });
