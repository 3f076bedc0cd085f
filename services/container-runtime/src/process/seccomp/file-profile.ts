import { criErrors } from "@flotilla/cri";
import { systemCalls } from "@flotilla/linux/launcher/system-calls.ts";
import { ALLOW, type Comparison, type Condition, errno, type FilterPlan } from "./filter.ts";

/** A profile file, as Docker and containerd read it (the OCI runtime specification's linux.seccomp, and Docker's extensions). */
interface Profile {
  defaultAction: string;
  defaultErrnoRet?: number;
  syscalls?: {
    names?: string[];
    name?: string;
    action: string;
    errnoRet?: number;
    args?: { index: number; value: number; valueTwo?: number; op: string }[] | null;
    includes?: Limits;
    excludes?: Limits;
  }[];
}

interface Limits {
  caps?: string[];
  arches?: string[];
}

const EPERM = 1;
const ALL_BITS = 0xffffffffffffffffn;
const ARCHES = { x64: ["amd64", "x86_64"], arm64: ["arm64", "aarch64"] } as const;

const ACTIONS: Record<string, (number: number) => number> = {
  SCMP_ACT_ALLOW: () => ALLOW,
  SCMP_ACT_ERRNO: errno,
  SCMP_ACT_KILL: () => 0,
  SCMP_ACT_KILL_THREAD: () => 0,
  SCMP_ACT_KILL_PROCESS: () => 0x80000000,
  SCMP_ACT_TRAP: () => 0x00030000,
  SCMP_ACT_LOG: () => 0x7ffc0000,
};

/**
 * Parses a profile file. System calls that this architecture lacks are ignored, as in libseccomp.
 * @throws CriError if the profile can't be applied as written
 */
export function fileProfile(hostArch: "x64" | "arm64", path: string, text: string, capabilities: readonly string[]): FilterPlan {
  const invalid = (why: string) => criErrors.invalid(`cannot load seccomp profile "${path}": ${why}`);
  let profile: Profile;
  try {
    profile = JSON.parse(text);
  } catch (error) {
    throw invalid((error as Error).message);
  }
  const action = (name: string, number = EPERM) => {
    const known = ACTIONS[name];
    if (!known) throw invalid(`the action ${name} is not supported`);
    return known(number);
  };
  const condition = ({ index, value, valueTwo = 0, op }: { index: number; value: number; valueTwo?: number; op: string }): Condition => {
    const comparison = op.replace("SCMP_CMP_", "");
    // With MASKED_EQ, `value` is the mask and `valueTwo` what the masked argument is compared with.
    if (comparison === "MASKED_EQ") return { index, comparison: "EQ", value: BigInt(valueTwo), mask: BigInt(value) };
    if (!/^(EQ|NE|LT|LE|GT|GE)$/.test(comparison)) throw invalid(`the comparison ${op} is not supported`);
    return { index, comparison: comparison as Comparison, value: BigInt(value), mask: ALL_BITS };
  };
  const has = (name: string) => capabilities.includes(name.toLowerCase().replace(/^cap_/, ""));
  const isCurrent = (arch: string) => (ARCHES[hostArch] as readonly string[]).includes(arch);
  const numbers = systemCalls(hostArch);
  const rules = (profile.syscalls ?? [])
    .filter(
      ({ includes }) => !includes || ((includes.caps ?? []).every(has) && (!includes.arches?.length || includes.arches.some(isCurrent))),
    )
    .filter(({ excludes }) => !(excludes?.caps ?? []).some(has) && !(excludes?.arches ?? []).some(isCurrent))
    .flatMap((entry) =>
      [...(entry.names ?? []), ...(entry.name ? [entry.name] : [])].flatMap((name) => {
        const number = numbers.get(name);
        const conditions = (entry.args ?? []).map(condition);
        return number === undefined ? [] : [{ number, action: action(entry.action, entry.errnoRet), conditions }];
      }),
    );
  return { rules, defaultAction: action(profile.defaultAction, profile.defaultErrnoRet), highest: Math.max(...numbers.values()) };
}
