import type { Acted } from "@flotilla/recording";
import { LifecycleAction } from "@flotilla/rpc/control";

/** The CLI command name of each action. */
export const ACTION_NAMES = {
  [LifecycleAction.KILL]: "kill",
  [LifecycleAction.PAUSE]: "pause",
  [LifecycleAction.RESUME]: "resume",
  [LifecycleAction.RESTART]: "restart",
} as const satisfies Record<LifecycleAction, Acted["action"]>;
