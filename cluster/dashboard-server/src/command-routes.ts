import { type FaultBackend, healFaults, injectFault } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import {
  encodeFault,
  type FaultSpec,
  formatFault,
  InvalidFaultError,
  validateFault,
} from "@flotilla/faults";
import type { ActionReply, ActionRequest, FaultRequest } from "@flotilla/recording";
import { LifecycleAction } from "@flotilla/rpc/control";
import type { RouteHandler } from "./http/handler.ts";

const OWNER = "the dashboard";
const DEFAULT_CLUSTER = "flotilla";

const ACTIONS: Record<string, LifecycleAction> = {
  kill: LifecycleAction.KILL,
  pause: LifecycleAction.PAUSE,
  resume: LifecycleAction.RESUME,
  restart: LifecycleAction.RESTART,
};

/** Formats a command for this cluster as the user would type it. */
export type FormatCommand = (...args: (string | undefined)[]) => string;

export const commandFormatter =
  (cluster: () => string): FormatCommand =>
  (...args) => {
    const name = cluster() === DEFAULT_CLUSTER ? undefined : `--name ${cluster()}`;
    return ["flotilla", ...args, name].filter(Boolean).join(" ");
  };

export interface CommandBackend extends FaultBackend {
  /** Powers a node off until `start` is called. */
  stop(target: string): Promise<void>;
  start(target: string): Promise<void>;
}

/** Routes that change the cluster. Each response includes the equivalent CLI command. */
export function commandRoutes(
  backend: CommandBackend,
  formatCommand: FormatCommand,
): Record<string, RouteHandler> {
  const act = async ({ action, target }: ActionRequest): Promise<ActionReply> => {
    if (typeof target !== "string" || target === "") throw new UsageError("target is required");
    const command = formatCommand(action, target);
    const known = ACTIONS[action];
    if (known !== undefined) {
      return { command, message: (await backend.act(known, target)).message };
    }
    if (action === "stop") {
      await backend.stop(target);
    } else if (action === "start") {
      await backend.start(target);
    } else {
      throw new UsageError(
        `there is no action "${action}"; use ${Object.keys(ACTIONS).join(", ")}, stop or start`,
      );
    }
    return { command, message: `${action === "stop" ? "stopped" : "started"} ${target}` };
  };

  const fault = async ({ durationMs, ...requested }: FaultRequest): Promise<ActionReply> => {
    const spec = requireValidFault(requested);
    const { effect } = await injectFault(backend, {
      fault: encodeFault(spec),
      owner: OWNER,
      leaseMs: durationMs,
      interactive: true,
    });
    const command = formatCommand("chaos inject", formatFault(spec), `--for ${durationMs / 1000}s`);
    return { command, message: effect };
  };

  return {
    // The handlers validate the request fields that they use.
    "POST act": (_query, body) => act(body as ActionRequest),
    "POST faults": (_query, body) => fault(body as FaultRequest),
    "DELETE faults": async (_query, _body, id): Promise<ActionReply> => {
      const { faults, causes, problems } = await healFaults(backend, id ? [id] : []);
      const done = [...faults.map(({ effect }) => effect), ...causes, ...problems];
      return {
        command: formatCommand("chaos stop", id || "--all"),
        message: done.join("; ") || "no faults",
      };
    },
  };
}

function requireValidFault(requested: Record<string, unknown>): FaultSpec {
  try {
    return validateFault(requested);
  } catch (error) {
    if (!(error instanceof InvalidFaultError)) throw error;
    throw new UsageError(error.message, { cause: error });
  }
}
