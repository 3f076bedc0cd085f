import { type Install, nodeCommand } from "@flotilla/cluster-spec";
import type { ManifestJob, VerifyResult } from "./archive/manifest.ts";
import type { PackJob, PackResult } from "./archive/pack.ts";
import type { UnpackJob, UnpackResult } from "./archive/unpack.ts";
import { runAsOwner } from "./owner.ts";

const runJob = async <Result>(
  install: Install,
  verb: string,
  job: object,
  signal?: AbortSignal,
): Promise<Result> =>
  JSON.parse(
    await runAsOwner([...nodeCommand(install, "snapshot-archive"), verb], {
      stdin: JSON.stringify(job),
      signal,
    }),
  );

export const runChecksum = (
  install: Install,
  job: ManifestJob,
  signal?: AbortSignal,
): Promise<void> => runJob(install, "checksum", job, signal);

export const runVerify = (
  install: Install,
  job: ManifestJob,
  signal?: AbortSignal,
): Promise<VerifyResult> => runJob(install, "verify", job, signal);

export const runPack = (install: Install, job: PackJob, signal: AbortSignal): Promise<PackResult> =>
  runJob(install, "pack", job, signal);

export const runUnpack = (
  install: Install,
  job: UnpackJob,
  signal: AbortSignal,
): Promise<UnpackResult> => runJob(install, "unpack", job, signal);
