import { assert, sleep, waitFor } from "@flotilla/base";
import type { ResolvedRole, Role } from "@flotilla/chaos-experiment";
import { durationToMs } from "@flotilla/chaos-experiment";
import { type HolderDeps, type Observation, observe } from "./holders.ts";

/** Who held a role during a run. */
export interface RoleHistory {
  name: string;
  /** Whether several holders at a time are normal. */
  isShared: boolean;
  /**
   * The object that names the holder, such as "the Service db". Unlike a command, it may still name
   * a pod that has failed.
   */
  source?: string | undefined;
  /** The changes of the holders, in order. Each lasts until the next one. */
  changes: RoleChange[];
}

export interface RoleChange {
  /**
   * When the check that saw the change began, on the monotonic clock. The change happened after the
   * previous check.
   */
  atMs: number;
  /** The names of the pods; undefined if they couldn't be determined. */
  holders: string[] | undefined;
}

export interface RoleTrackerDeps extends HolderDeps {
  progress: (text: string, atMs: number) => void;
}

/** Thrown when a fault can't start, because nobody holds a role or too many do. */
export class UnresolvedRoleError extends Error {
  override name = "UnresolvedRoleError";
}

const RETRY_MS = 250;
const RECOVERY_POLL_MS = 1000;
/**
 * A new holder must keep the role for this long. A promotion may still be undone, and clients need
 * time to find the new primary.
 */
const FAILOVER_HOLD_MS = 3000;

export const holdersText = (holders: RoleChange["holders"]): string =>
  holders ? holders.join(" and ") || "nobody" : "unknown";

interface Tracked {
  role: Role;
  changes: RoleChange[];
  /**
   * When the latest recorded check began. Checks overlap, and one that began earlier may end later.
   */
  checkedMs: number;
}

/** Records who holds the roles of an experiment, and resolves them for faults. */
export class RoleTracker {
  private readonly tracked: readonly Tracked[];
  private readonly deps: RoleTrackerDeps;

  constructor(roles: readonly Role[], deps: RoleTrackerDeps) {
    this.tracked = roles.map((role) => ({
      role,
      changes: [],
      checkedMs: Number.NEGATIVE_INFINITY,
    }));
    this.deps = deps;
  }

  /**
   * Checks each role at its interval. Resolves when `signal` has aborted and the last checks have
   * ended.
   */
  async run(signal: AbortSignal): Promise<void> {
    await Promise.all(this.tracked.map((tracked) => this.poll(tracked, signal)));
  }

  histories(): RoleHistory[] {
    return this.tracked.map(({ role, changes }) => ({
      name: role.name,
      isShared: role.holders === "many",
      source: describeSource(role),
      changes: [...changes],
    }));
  }

  /**
   * Checks these roles again, until all have the right number of holders in the same round.
   * @throws UnresolvedRoleError if one still hasn't after its `waitTimeout`, or when `signal`
   *   aborts
   */
  async resolve(names: readonly string[], signal: AbortSignal): Promise<Map<string, ResolvedRole>> {
    const { clock, progress } = this.deps;
    const needed = this.tracked.filter(({ role }) => names.includes(role.name));
    assert(
      needed.length === new Set(names).size,
      "a validated experiment defines the roles that it names",
    );

    const startMs = clock.monotonic();
    for (let round = 0; ; round++) {
      const found = await Promise.all(
        needed.map(async (tracked) => ({ role: tracked.role, ...(await this.check(tracked)) })),
      );
      const problems = found.flatMap(({ role, ...observation }) => listProblems(role, observation));
      if (problems.length === 0) {
        return new Map(
          found.map(({ role, ...observation }) => [role.name, resolved(role, observation)]),
        );
      }

      for (const { role, text } of problems) {
        if (signal.aborted) throw new UnresolvedRoleError(text);
        const hasTimedOut = clock.monotonic() - startMs >= durationToMs(role.waitTimeout);
        if (hasTimedOut) throw new UnresolvedRoleError(`after ${role.waitTimeout}, ${text}`);
        if (round === 0) progress(`waiting, because ${text}`, clock.monotonic());
      }
      await sleep(clock, RETRY_MS, signal);
    }
  }

  /**
   * Waits until every role has the right number of holders. Resolves to what is still wrong after
   * `limitMs`, or when `signal` aborts.
   */
  async waitUntilHeld(limitMs: number, signal: AbortSignal): Promise<string[]> {
    const { clock } = this.deps;
    let texts: string[] = [];
    const polling = { timeoutMs: limitMs, intervalMs: RECOVERY_POLL_MS, signal };
    await waitFor(clock, polling, async () => {
      const problems = await Promise.all(
        this.tracked.map(async (tracked) => listProblems(tracked.role, await this.check(tracked))),
      );
      texts = problems.flat().map(({ text }) => text);
      return texts.length === 0;
    });
    return texts;
  }

  /**
   * Waits until the checks of `run` have seen a pod hold the role for `FAILOVER_HOLD_MS` that
   * doesn't hold it now. The former holder may still claim it too. Resolves to false if `signal`
   * aborts before.
   */
  async waitForFailover(name: string, signal: AbortSignal): Promise<boolean> {
    const tracked = this.tracked.find(({ role }) => role.name === name);
    assert(tracked, "a validated experiment defines the roles that it names");
    const holders = () => tracked.changes.at(-1)?.holders ?? [];
    const former = holders();
    let sinceMs: number | undefined;
    const hasFailedOver = await waitFor(this.deps.clock, { intervalMs: RETRY_MS, signal }, () => {
      sinceMs = holders().some((pod) => !former.includes(pod))
        ? (sinceMs ?? tracked.checkedMs)
        : undefined;
      return sinceMs !== undefined && tracked.checkedMs - sinceMs >= FAILOVER_HOLD_MS;
    });
    return hasFailedOver ?? false;
  }

  /**
   * Checks begin on schedule, so that a frozen pod doesn't delay the time at which its successor is
   * seen. While a pod's command hasn't ended, they share its result.
   */
  private async poll(tracked: Tracked, signal: AbortSignal): Promise<void> {
    const running = new Map<string | undefined, ReturnType<HolderDeps["execInPod"]>>();
    const execInPod: HolderDeps["execInPod"] = (request) => {
      const uid = request.pod?.uid;
      const result =
        running.get(uid) ?? this.deps.execInPod(request).finally(() => running.delete(uid));
      running.set(uid, result);
      return result;
    };

    let checks: Promise<unknown> = Promise.resolve();
    while (!signal.aborted) {
      checks = Promise.all([checks, this.check(tracked, { ...this.deps, execInPod })]).then(
        () => {},
      );
      await sleep(this.deps.clock, durationToMs(tracked.role.interval), signal);
    }
    await checks;
  }

  private async check(tracked: Tracked, deps: HolderDeps = this.deps): Promise<Observation> {
    const { role, changes } = tracked;
    const atMs = this.deps.clock.monotonic();
    const observation = await observe(role, deps);
    if (atMs < tracked.checkedMs) return observation;
    tracked.checkedMs = atMs;
    const holders = observation.holders?.map(({ metadata }) => metadata.name);
    const last = changes.at(-1);
    if (last && last.holders?.join() === holders?.join()) return observation;
    changes.push({ atMs, holders });
    this.deps.progress(`role ${role.name}: ${holdersText(holders)}`, atMs);
    return observation;
  }
}

const describeSource = ({ lease, service }: Role): string | undefined =>
  lease ? `the Lease ${lease}` : service && `the Service ${service}`;

function listProblems(role: Role, { holders, why }: Observation): { role: Role; text: string }[] {
  if (!holders) return [{ role, text: `it is unknown who holds the role ${role.name}: ${why}` }];
  if (holders.length === 0) return [{ role, text: `nobody holds the role ${role.name}: ${why}` }];
  if (holders.length === 1 || role.holders === "many") return [];
  const names = holders.map(({ metadata }) => metadata.name).join(", ");
  return [
    {
      role,
      text: `${holders.length} pods hold the role ${role.name}: ${names} (if that is normal, set holders: many)`,
    },
  ];
}

const resolved = (
  { namespace }: Role,
  { candidates, holders = [] }: Observation,
): ResolvedRole => ({
  namespace,
  holders,
  peers: candidates.filter((pod) => !holders.includes(pod)),
});
