// Sends the requests of a case to upstream's kube-apiserver and to ours, and compares the
// responses.
import { setTimeout as sleep } from "node:timers/promises";
import {
  ALLOWED,
  CRASHES,
  NONDETERMINISTIC,
} from "../../../services/apiserver/src/integration/differential/allowed.ts";
import {
  buildSteps,
  type Case,
  classify,
  getUrls,
  type Verdict,
} from "../../../services/apiserver/src/integration/differential/cases.ts";
import type { Client } from "../../../services/apiserver/src/integration/differential/client.ts";
import { CaseRunner } from "../../../services/apiserver/src/integration/differential/dialogue.ts";
import type { Resource } from "../../../services/apiserver/src/integration/differential/resources.ts";
import type { Step } from "../../../services/apiserver/src/integration/differential/sequences.ts";

/**
 * Go iterates over maps in random order, so upstream finds validation errors in varying order, and
 * some errors report only the first.
 */
export const MAX_ATTEMPTS = 8;

/**
 * Upstream's watch cache may lag behind etcd. A watch from version 0 may then start with an older
 * version of the object, and any watch may time out before delivering an event. A retry delivers
 * everything.
 */
export const mayBeLate = ({ path }: Step): boolean => path.includes("watch=1");

/**
 * The delay before each request when a case is retried. Without one, all requests usually arrive
 * within the same second of upstream's clock. With one, each arrives in a different second, and
 * upstream's caches have caught up.
 */
const PAUSES_MS = [0, 1_000];

const accepted = ({ status }: Verdict["upstream"]) => status < 400;

export type Server = Pick<Client, "send">;
export type Responder = Pick<CaseRunner, "send">;

export class Comparator {
  private readonly upstream: Server | undefined;
  private readonly flotilla: Server;
  private readonly allowances: typeof ALLOWED;
  private names = 0;
  requests = 0;

  /** @param upstream undefined if its responses are recorded */
  constructor(upstream: Server | undefined, flotilla: Server, allowances = ALLOWED) {
    this.upstream = upstream;
    this.flotilla = flotilla;
    this.allowances = allowances;
  }

  /**
   * Creates the object under this name, applies the changes, and deletes it. Returns a verdict per
   * request, up to the first that only one server accepted: after that, their states diverge.
   * @param upstream supplies upstream's responses
   */
  async try(
    tried: Case,
    resource: Resource,
    name = `x${this.names++}`,
    upstream: Responder = new CaseRunner(this.upstream!),
  ): Promise<Verdict[]> {
    const verdicts: Verdict[] = [];
    const flotilla = new CaseRunner(this.flotilla);
    try {
      for (const step of buildSteps(tried, resource, name)) {
        this.requests++;
        const [expected, actual] = await Promise.all([upstream.send(step), flotilla.send(step)]);
        const verdict = await this.retry(
          upstream,
          step,
          classify(expected, actual, this.allowances),
        );
        verdicts.push(verdict);
        if (accepted(verdict.upstream) !== accepted(verdict.flotilla)) break;
        if (step.method === "POST" && !accepted(verdict.upstream)) break;
      }
    } finally {
      if (!tried.dryRun) {
        await this.remove(
          getUrls(tried, resource, name),
          this.upstream ? [this.upstream, this.flotilla] : [this.flotilla],
        );
      }
    }
    return verdicts;
  }

  /**
   * Like `try`, but a case with differences is retried on upstream's server. If upstream then
   * returns our response, the difference is allowed. Our server is never retried, so a response
   * that upstream never returns remains a difference, however rare.
   */
  async tryWithRetries(tried: Case, resource: Resource): Promise<Verdict[]> {
    const name = `x${this.names++}`;
    const verdicts = await this.try(tried, resource, name);
    if (!this.upstream || !this.allowances.some((allowed) => allowed.name === NONDETERMINISTIC)) {
      return verdicts;
    }

    for (const pauseMs of PAUSES_MS) {
      const steps = buildSteps(tried, resource, name).slice(
        0,
        verdicts.findLastIndex(({ kind }) => kind !== undefined) + 1,
      );
      if (steps.length === 0) break;

      const upstream = new CaseRunner(this.upstream);
      for (const [index, step] of steps.entries()) {
        await sleep(pauseMs);
        const verdict = classify(
          await upstream.send(step),
          verdicts[index]!.flotilla,
          this.allowances,
        );
        const isExplained =
          verdicts[index]!.kind !== undefined &&
          verdict.kind === undefined &&
          !verdict.allowed.includes(CRASHES);
        if (isExplained) {
          verdicts[index] = { ...verdict, allowed: [...verdict.allowed, NONDETERMINISTIC] };
        }
        // If the object can't be created again, for example because a finalizer has kept the first
        // one, this is another case.
        if (index === 0 && verdict.upstream.status === 409) break;
      }

      if (!tried.dryRun) await this.remove(getUrls(tried, resource, name), [this.upstream]);
    }
    return verdicts;
  }

  private async remove(urls: readonly string[], servers: readonly Server[]): Promise<void> {
    const requests = urls.map(
      (url): Step => ({ method: "DELETE", path: `${url}?gracePeriodSeconds=0` }),
    );
    await Promise.all(servers.flatMap((server) => requests.map((request) => server.send(request))));
  }

  /**
   * Retries on upstream's server if both reject a request with different messages or a watch
   * differs, since its response may be nondeterministic.
   */
  private async retry(upstream: Responder, step: Step, first: Verdict): Promise<Verdict> {
    if (first.kind === undefined) return first;
    if (!mayBeLate(step) && (accepted(first.upstream) || accepted(first.flotilla))) return first;
    for (let attempt = 1; attempt < MAX_ATTEMPTS; attempt++) {
      const verdict = classify(await upstream.send(step), first.flotilla, this.allowances);
      if (verdict.kind === undefined) return verdict;
    }
    return first;
  }
}
