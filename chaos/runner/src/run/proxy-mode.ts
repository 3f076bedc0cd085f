import { errorMessage } from "@flotilla/base";
import type { Control } from "./control.ts";

interface ProxyModeDeps {
  control: Control;
  print: (text: string) => void;
  signal: AbortSignal;
}

/**
 * Calls `run` while kube-proxy is in the mode that an experiment asks for, if any. If this process
 * dies, flotillad restores the cluster's mode by itself.
 * @param run its signal also aborts if the mode is lost
 */
export async function runInProxyMode<T>(
  mode: "nftables" | undefined,
  { control, print, signal }: ProxyModeDeps,
  run: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  if (!mode) return run(signal);

  const isSwitched = (await control.status()).proxyMode === "userspace";
  if (isSwitched) print("Switching kube-proxy to nftables mode for this experiment\n");
  const hold = await control.holdNftables(signal).catch((error) => {
    // `run` reports an interruption.
    if (!signal.aborted) throw error;
  });
  if (hold === "unsupported") print("Warning: a multi-host cluster can't switch its proxy mode\n");
  if (!hold || hold === "unsupported") return run(signal);

  try {
    return await run(isSwitched ? AbortSignal.any([signal, hold.lost]) : signal);
  } finally {
    if (isSwitched && hold.lost.aborted) print(`${errorMessage(hold.lost.reason)}\n`);
    await hold
      .release()
      .catch((error) =>
        print(`Warning: kube-proxy's mode is not restored yet: ${errorMessage(error)}\n`),
      );
  }
}
