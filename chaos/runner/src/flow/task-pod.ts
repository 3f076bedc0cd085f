import type { Pod } from "@flotilla/api";
import type { Task } from "./types.ts";

/** The pod that carries out a task. It runs once, whatever its outcome is. */
export const taskPodSpec = ({ container, volumes }: Task): Pod["spec"] => ({
  restartPolicy: "Never",
  containers: [container],
  ...(volumes ? { volumes } : {}),
});
