import type { Pod } from "@flotilla/api";
import type { Task } from "./types.ts";

/** Returns the spec of a task's pod, which is never restarted. */
export const taskPodSpec = ({ container, volumes }: Task): Pod["spec"] => ({
  restartPolicy: "Never",
  containers: [container],
  ...(volumes ? { volumes } : {}),
});
