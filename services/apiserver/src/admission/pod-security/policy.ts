import { FieldErrors } from "@flotilla/api";
import { KUBERNETES_MINOR } from "@flotilla/base";

export const LEVELS = ["privileged", "baseline", "restricted"] as const;
export type Level = (typeof LEVELS)[number];

/** A level as a minor version of Kubernetes defines it. "latest" is the version of this server. */
export interface LevelVersion {
  level: Level;
  minor: number | "latest";
}

export const MODES = ["enforce", "audit", "warn"] as const;
export type Policy = Record<(typeof MODES)[number], LevelVersion>;

export const LABEL = "pod-security.kubernetes.io/";
const VERSION = /^v1\.(0|[1-9][0-9]*)$/;

export const getMinorVersion = ({ minor }: LevelVersion): number =>
  minor === "latest" ? Number(KUBERNETES_MINOR) : minor;

/** Returns a text such as "restricted:latest" or "baseline:v1.25". */
export const formatLevel = ({ level, minor }: LevelVersion): string =>
  `${level}:${minor === "latest" ? minor : `v1.${minor}`}`;

export const sameLevel = (a: LevelVersion, b: LevelVersion): boolean =>
  a.level === b.level && a.minor === b.minor;

/** The default level, which allows everything. */
export const PRIVILEGED: LevelVersion = { level: "privileged", minor: "latest" };

/** Parses a valid level and version, such as "baseline" and "v1.25". */
export const parseLevelVersion = (level: string, version: string): LevelVersion => ({
  level: level as Level,
  minor: version === "latest" ? version : Number(VERSION.exec(version)?.[1]),
});

/**
 * Reads the policy from a namespace's labels. Missing ones have the values of `defaults`. An
 * unknown level is reported as an error. It counts as "restricted" for `enforce`, and as
 * "privileged" for the other modes. A wrong version counts as "latest".
 */
export function parsePolicy(
  labels: Record<string, string> = {},
  defaults: Policy,
): { policy: Policy; errors: FieldErrors } {
  const errors = new FieldErrors();

  const read = (mode: keyof Policy): LevelVersion => {
    const key = LABEL + mode;
    const level = labels[key];
    const version = labels[`${key}-version`];
    const out = { ...defaults[mode] };

    if (level !== undefined) {
      if ((LEVELS as readonly string[]).includes(level)) {
        out.level = level as Level;
      } else {
        errors.invalid(`metadata.labels[${key}]`, level, `must be one of ${LEVELS.join(", ")}`);
        out.level = mode === "enforce" ? "restricted" : "privileged";
      }
    }

    if (version !== undefined) {
      const isValid =
        version === "latest" ||
        (VERSION.test(version) && BigInt(version.slice("v1.".length)) < 2n ** 63n);
      out.minor = isValid ? parseLevelVersion(out.level, version).minor : "latest";
      if (!isValid) {
        errors.invalid(`metadata.labels[${key}-version]`, version, 'must be "latest" or "v1.x"');
      }
    }

    return out;
  };

  const enforce = read("enforce");
  const audit = read("audit");
  const warn = read("warn");

  // A Deployment is never rejected, only its pods are. So `enforce` alone must already warn the
  // user who creates the Deployment.
  const isStricter = LEVELS.indexOf(enforce.level) > LEVELS.indexOf(warn.level);
  if (
    labels[`${LABEL}warn`] === undefined &&
    labels[`${LABEL}enforce`] === enforce.level &&
    isStricter
  ) {
    warn.level = enforce.level;
    if (labels[`${LABEL}warn-version`] === undefined) warn.minor = enforce.minor;
  }

  return { policy: { enforce, audit, warn }, errors };
}
