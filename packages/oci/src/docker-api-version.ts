/**
 * The versions of the Docker Engine API that Flotilla's clients work with: from Docker 20.10 to the
 * last one whose changes were reviewed
 * (https://docs.docker.com/reference/api/engine/version-history/).
 */
export const DOCKER_API_VERSIONS = { oldest: "1.41", newest: "1.56" } as const;

/**
 * The range of versions in a daemon's response to `GET /version`, which needs no version in its
 * path.
 */
export interface DaemonApiVersions {
  ApiVersion: string;
  MinAPIVersion?: string;
}

/** Compares versions of the form MAJOR.MINOR. */
function compare(a: string, b: string): number {
  const [majorA = 0, minorA = 0] = a.split(".").map(Number);
  const [majorB = 0, minorB = 0] = b.split(".").map(Number);
  return majorA - majorB || minorA - minorB;
}

/**
 * Returns the oldest version that both sides support, or undefined if there is none. Docker keeps
 * the behavior of each version, so the oldest one differs least between daemons. Docker 29.0 to
 * 29.2 start at 1.44.
 */
export function negotiateApiVersion({
  ApiVersion,
  MinAPIVersion = ApiVersion,
}: DaemonApiVersions): string | undefined {
  const { oldest, newest } = DOCKER_API_VERSIONS;
  const version = compare(MinAPIVersion, oldest) > 0 ? MinAPIVersion : oldest;
  return compare(version, ApiVersion) <= 0 && compare(version, newest) <= 0 ? version : undefined;
}
