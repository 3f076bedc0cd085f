import type { Acted } from "@flotilla/recording";
import { ActRequest_Action } from "@flotilla/rpc/control";

/** The CLI command name of each action. */
export const ACTION_NAMES = {
  [ActRequest_Action.KILL]: "kill",
  [ActRequest_Action.PAUSE]: "pause",
  [ActRequest_Action.RESUME]: "resume",
  [ActRequest_Action.RESTART]: "restart",
} as const satisfies Record<ActRequest_Action, Acted["action"]>;
