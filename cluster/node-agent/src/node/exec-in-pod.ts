import { UsageError } from "@flotilla/control/errors.ts";
import { type Channel, Code, RpcError } from "@flotilla/rpc";
import type { ExecInPodReply, ExecInPodRequest } from "@flotilla/rpc/control";
import { RuntimeServiceService as Cri } from "@flotilla/rpc/cri";
import { runningContainers } from "./pod-containers.ts";

const MAX_OUTPUT_BYTES = 4096;

/**
 * Runs a command in a container, as an exec probe does.
 * @throws UsageError if it can't be started, or doesn't exit in time
 */
export async function execInPod(
  runtime: Pick<Channel, "call">,
  request: ExecInPodRequest,
): Promise<ExecInPodReply> {
  const { pod, container, command, timeoutMs } = request;
  const [found] = await runningContainers(runtime, pod?.uid ?? "", [container]);
  if (!found) throw new UsageError(`container ${container} is not running`);
  try {
    const exec = { containerId: found.id, cmd: command, timeout: Math.ceil(timeoutMs / 1000) };
    const { exitCode, stdout, stderr } = await runtime.call(Cri.execSync, exec, { timeoutMs });
    return {
      exitCode,
      output: Buffer.concat([stdout, stderr]).subarray(-MAX_OUTPUT_BYTES).toString(),
    };
  } catch (error) {
    if (error instanceof RpcError) throw new UsageError(error.message, { cause: error });
    const hasTimedOut =
      error instanceof UsageError &&
      error.cause instanceof RpcError &&
      error.cause.code === Code.DEADLINE_EXCEEDED;
    throw hasTimedOut
      ? new UsageError(`the command did not exit within ${timeoutMs} ms`, { cause: error })
      : error;
  }
}
