// Sends the requests of a case to upstream's kube-apiserver and to ours, and compares the answers.
import { setTimeout as sleep } from "node:timers/promises";
import { ALLOWED, CRASHES, NONDETERMINISTIC } from "../../../services/apiserver/src/integration/differential/allowed.ts";
import { type Case, judge, stepsOf, urlsOf, type Verdict } from "../../../services/apiserver/src/integration/differential/cases.ts";
import type { Client } from "../../../services/apiserver/src/integration/differential/client.ts";
import { CaseRunner } from "../../../services/apiserver/src/integration/differential/dialogue.ts";
import type { Resource } from "../../../services/apiserver/src/integration/differential/resources.ts";
import type { Step } from "../../../services/apiserver/src/integration/differential/sequences.ts";

/**
 * Go visits the members of an object in random order. So upstream finds problems in another order each time, and some errors name only
 * the first one.
 */
export const ANSWERS_MAX = 8;

/**
 * Upstream's cache may lag a moment behind its store. So a watch from version 0 may start with an older version of the object, and any
 * watch may end before it has shown anything. A moment later, the same watch shows everything.
 */
export const mayBeLate = ({ path }: Step): boolean => path.includes("watch=1");

/**
 * How long the referee waits before each request when it repeats a case. Without a pause, all requests usually arrive within the same
 * second of upstream's clock. With a pause, each arrives in a second of its own, and upstream's caches know the requests before it.
 */
const PAUSES_MS = [0, 1_000];

const accepted = ({ status }: Verdict["upstream"]) => status < 400;

export type Server = Pick<Client, "ask">;
export type Speaker = Pick<CaseRunner, "ask">;

export class Court {
  private readonly upstream: Server | undefined;
  private readonly flotilla: Server;
  private readonly allowances: typeof ALLOWED;
  private names = 0;
  requests = 0;

  /** @param upstream undefined if its answers are known already */
  constructor(upstream: Server | undefined, flotilla: Server, allowances = ALLOWED) {
    this.upstream = upstream;
    this.flotilla = flotilla;
    this.allowances = allowances;
  }

  /**
   * Creates the object under this name, makes the changes, and deletes it again. Returns the verdict on each request, up
   * to the first that only one server accepted: after that, the servers have different objects.
   * @param upstream gives upstream's answers to these requests
   */
  async try(
    tried: Case,
    resource: Resource,
    name = `x${this.names++}`,
    upstream: Speaker = new CaseRunner(this.upstream!),
  ): Promise<Verdict[]> {
    const verdicts: Verdict[] = [];
    const flotilla = new CaseRunner(this.flotilla);
    try {
      for (const step of stepsOf(tried, resource, name)) {
        this.requests++;
        const [theirs, ours] = await Promise.all([upstream.ask(step), flotilla.ask(step)]);
        const verdict = await this.again(upstream, step, judge(theirs, ours, this.allowances));
        verdicts.push(verdict);
        if (accepted(verdict.upstream) !== accepted(verdict.flotilla)) break;
        if (step.method === "POST" && !accepted(verdict.upstream)) break;
      }
    } finally {
      if (!tried.dryRun) await this.remove(urlsOf(tried, resource, name), this.upstream ? [this.upstream, this.flotilla] : [this.flotilla]);
    }
    return verdicts;
  }

  /**
   * Like `try`, but a case with differences is repeated on upstream's server. If that gives our answer to a request this time, the
   * difference is allowed. Our server is never asked twice, so an answer that upstream never gives stays a difference, however rare it is.
   */
  async tryPatiently(tried: Case, resource: Resource): Promise<Verdict[]> {
    const name = `x${this.names++}`;
    const verdicts = await this.try(tried, resource, name);
    if (!this.upstream || !this.allowances.some((allowed) => allowed.name === NONDETERMINISTIC)) return verdicts;
    for (const pause_ms of PAUSES_MS) {
      const steps = stepsOf(tried, resource, name).slice(0, verdicts.findLastIndex(({ kind }) => kind !== undefined) + 1);
      if (steps.length === 0) break;
      const upstream = new CaseRunner(this.upstream);
      for (const [index, step] of steps.entries()) {
        await sleep(pause_ms);
        const verdict = judge(await upstream.ask(step), verdicts[index]!.flotilla, this.allowances);
        const isExplained = verdicts[index]!.kind !== undefined && verdict.kind === undefined && !verdict.allowed.includes(CRASHES);
        if (isExplained) verdicts[index] = { ...verdict, allowed: [...verdict.allowed, NONDETERMINISTIC] };
        // If the object can't be created again, for example because a finalizer has kept the first one, this is another case.
        if (index === 0 && verdict.upstream.status === 409) break;
      }
      if (!tried.dryRun) await this.remove(urlsOf(tried, resource, name), [this.upstream]);
    }
    return verdicts;
  }

  private async remove(urls: readonly string[], servers: readonly Server[]): Promise<void> {
    const requests = urls.map((url): Step => ({ method: "DELETE", path: `${url}?gracePeriodSeconds=0` }));
    await Promise.all(servers.flatMap((server) => requests.map((request) => server.ask(request))));
  }

  /** Asks upstream's server again if both refuse a request with different words, or if a watch differs, since it may have several answers. */
  private async again(upstream: Speaker, step: Step, first: Verdict): Promise<Verdict> {
    if (first.kind === undefined) return first;
    if (!mayBeLate(step) && (accepted(first.upstream) || accepted(first.flotilla))) return first;
    for (let answer = 1; answer < ANSWERS_MAX; answer++) {
      const verdict = judge(await upstream.ask(step), first.flotilla, this.allowances);
      if (verdict.kind === undefined) return verdict;
    }
    return first;
  }
}
