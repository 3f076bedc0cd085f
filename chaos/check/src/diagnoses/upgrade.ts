// What only goes wrong between two versions. In a rollback, the new version's pods are the old ones.
import type { Sample } from "@flotilla/chaos-runner";
import type { Rejection } from "../model/upgrade.ts";
import { findTellingLine } from "../observe/exit-logs.ts";
import { omitBackground } from "./background.ts";
import {
  defineDiagnosis,
  type Evidence,
  type Explanation,
  explainEach,
  type ObservedWorkload,
} from "./diagnosis.ts";
import {
  formatSeconds,
  getLatePeriod,
  hasResponse,
  isTimeout,
  listLogLines,
  PROXY_SYNC_MS,
  quoteError,
  quoteLine,
  selectOverlapping,
  TOLERANCE_MS,
  takeBurst,
} from "./evidence.ts";

const IMMUTABLE =
  /immutable|may not change|updates to statefulset spec|may not be (changed|updated)/;
const SELECTOR = /\bspec\.selector: /;
const MAX_MESSAGE_LENGTH = 300;

/** Returns the API's message without the rejected value, which may be a whole pod template. */
const shorten = (message: string): string =>
  message.replace(/Invalid value: .*: (?=field is immutable)/s, "").slice(0, MAX_MESSAGE_LENGTH);

function explainRejections(
  { release, workloads }: Evidence,
  isMeant: (rejection: Rejection) => boolean,
  advise: (rejection: Rejection) => string,
): Explanation[] {
  return (release?.rejections ?? []).filter(isMeant).map((rejection) => {
    const { kind, name, message } = rejection;
    return {
      workload: workloads.find((each) => each.kind === kind && each.name === name)?.id ?? name,
      failures: [],
      isObserved: true,
      text: `the API server refused to change the ${kind} ${name}: ${shorten(message)}`,
      advice: advise(rejection),
    };
  });
}

const changesSelector = ({ message }: Rejection): boolean =>
  SELECTOR.test(message) && IMMUTABLE.test(message);

export const changedSelector = defineDiagnosis({
  name: "changed-selector",
  isBlocking: true,
  explain: (evidence) =>
    explainRejections(
      evidence,
      changesSelector,
      () =>
        "Keep the selector as it is, and leave versions out of it. To change it, add a workload with another name in one release, and remove the old one in the next.",
    ),
});

export const immutableField = defineDiagnosis({
  name: "immutable-field",
  isBlocking: true,
  explain: (evidence) =>
    explainRejections(
      evidence,
      (rejection) => IMMUTABLE.test(rejection.message) && !changesSelector(rejection),
      ({ kind }) => {
        if (kind === "Job") return "Make the Job a hook, or give it another name in each version.";
        const remedy =
          kind === "StatefulSet"
            ? "delete the StatefulSet with --cascade=orphan before the upgrade, which keeps its pods"
            : `give the ${kind} another name`;
        return `Keep the field as it is, or ${remedy}.`;
      },
    ),
});

export const changeRejected = defineDiagnosis({
  name: "change-rejected",
  isBlocking: true,
  explain: (evidence) =>
    explainRejections(
      evidence,
      ({ message }) => !IMMUTABLE.test(message),
      () => "The object is valid in an installation, but not as a change of the one that exists.",
    ),
});

export const hookFails = defineDiagnosis({
  name: "hook-fails",
  isBlocking: true,
  explain({ release, logs }) {
    if (!release?.failedHook) return [];
    const { name, problem } = release.failedHook;
    const lines = logs
      .filter(({ source }) => source === name || source.startsWith(`${name}-`))
      .map(({ text }) => text);
    return [
      {
        workload: name,
        failures: [],
        isObserved: true,
        text: `the hook ${name} ${problem}${quoteLine(findTellingLine(lines))}`,
        advice:
          "A hook must work on the data that the other version has left. One that runs first can't use the ConfigMaps, Secrets and ServiceAccounts that its version adds, unless they are hooks too.",
      },
    ];
  },
});

/** Returns the pods that were there before the scenario, of the workloads that requests reach. */
const listOldPods = ({ workloads, reached, startMs }: Evidence) =>
  workloads
    .filter(({ id }) => reached.includes(id))
    .flatMap(({ pods }) => pods)
    .filter(({ createdMs }) => createdMs < startMs);

/** Returns the failures that went through the application, and that the control doesn't have. */
const selectErrors = (evidence: Evidence, all: readonly Sample[]): Sample[] =>
  omitBackground(evidence, all).filter((failure) => hasResponse(failure) || isTimeout(failure));

/** The API server caches the review of a token for ten seconds. */
const TOKEN_CACHE_MS = 10_000;
/** How clients of the Kubernetes API report that it has rejected their token. */
const UNAUTHORIZED = /\b401\b|unauthori[sz]ed/i;

/**
 * Detects hooks that the running pods need. Each release deletes a hook and creates it again, which
 * invalidates the tokens of a ServiceAccount, and stops the pods of a workload.
 */
export const recreatedHook = defineDiagnosis({
  name: "recreated-hook",
  explain(evidence, all) {
    const { release, workloads, reached, endMs } = evidence;
    const failures = omitBackground(evidence, all);
    const [first] = failures;
    if (!release || !first) return [];

    return explainEach(release.recreated, ({ kind, name, atMs }) => {
      const isAccount = kind === "ServiceAccount";
      const usesHook = (workload: ObservedWorkload) =>
        isAccount
          ? workload.object.spec.template.spec?.serviceAccountName === name
          : workload.kind === kind && workload.name === name;
      const user = workloads.find((each) => reached.includes(each.id) && usesHook(each));
      const isPrompt =
        atMs <= first.endMs && first.startMs <= atMs + TOKEN_CACHE_MS + PROXY_SYNC_MS;
      if (!user || !isPrompt) return undefined;

      // Most pods never use their token, so a Job at the same time is the likelier cause, unless a
      // token was seen to be rejected.
      const period = { fromMs: atMs, toMs: endMs };
      const texts = [first.error ?? "", ...listLogLines(evidence, user.pods, period)];
      const hasJob = release.jobs.some(({ createdMs }) => createdMs <= first.endMs);
      if (isAccount && hasJob && !texts.some((text) => UNAUTHORIZED.test(text))) return undefined;

      const effect = isAccount ? `invalidated the tokens of ${user.id}'s pods` : "stopped its pods";
      const quote = quoteError(evidence, listOldPods(evidence), period);
      return {
        workload: user.id,
        failures,
        text: `they began to fail with "${first.error}"${quote} after the hook ${kind} ${name} was deleted and created again, which ${effect}`,
        advice: `Make the ${kind} ${name} an ordinary object. If a hook needs one before the installation, give it its own.`,
      };
    }).slice(0, 1);
  },
});

/**
 * Detects Jobs that change what the running pods need. If requests fail before anything but that Job
 * has changed, nothing else can be the cause.
 */
export const migrationBreaksOldPods = defineDiagnosis({
  name: "migration-breaks-old-pods",
  explain(evidence, all) {
    const { release, workloads, startMs, endMs } = evidence;
    const [first] = selectErrors(evidence, all);
    if (!release || !first) return [];
    const beganMs = isTimeout(first) ? first.startMs : first.endMs;
    const job = release.jobs.findLast(({ createdMs }) => createdMs <= beganMs);
    const pods = workloads.flatMap((workload) => workload.pods);
    const changedMs = Math.min(
      ...pods.map(({ termination }) => termination?.sinceMs ?? Infinity),
      ...pods
        .flatMap(({ readyPeriods }) => readyPeriods.map(({ fromMs }) => fromMs))
        .filter((atMs) => atMs >= startMs),
    );
    if (!job || beganMs >= changedMs) return [];

    // The old pods that requests reach fail until they are gone. Those that stay may be a database.
    const replaced = listOldPods(evidence).filter(({ termination }) => termination);
    const toMs =
      replaced.length > 0
        ? Math.max(...replaced.map((pod) => pod.termination?.goneMs ?? endMs))
        : endMs;
    const failures = selectOverlapping(selectErrors(evidence, all), {
      fromMs: first.startMs,
      toMs,
    });
    const lastMs = failures.at(-1)?.endMs ?? first.endMs;
    const recreated = release.recreated
      .filter(({ atMs }) => atMs <= beganMs)
      .map(({ kind, name }) => `the ${kind} ${name}`);
    const alternative =
      recreated.length > 0
        ? ` The release has also deleted and created ${recreated.join(" and ")} again, as it does with every hook. If the running pods use such an object, make it an ordinary one.`
        : "";
    const quote = quoteError(evidence, listOldPods(evidence), {
      fromMs: first.startMs,
      toMs: lastMs,
    });
    return [
      {
        workload: job.name,
        failures,
        isObserved: beganMs < release.appliedMs && failures.length > 1 && recreated.length === 0,
        text: `the running pods failed with "${first.error}"${quote} for ${formatSeconds(lastMs - first.startMs)}, beginning ${formatSeconds(beganMs - job.createdMs)} after the ${job.isHook ? "hook" : "Job"} ${job.name} was created and before any pod was replaced`,
        advice: `Let each migration work with both versions, without long locks: add a column or a table in one release, switch the code to it, and only remove the old one in a later release.${alternative}`,
      },
    ];
  },
});

/** Returns the burst of failures that began when the objects were applied, if one did. */
function selectFromApplying(
  { release }: Evidence,
  all: readonly Sample[],
  withinMs: number,
): Sample[] {
  const { appliedMs = Infinity } = release ?? {};
  const later = all.filter(({ endMs }) => endMs >= appliedMs);
  const [first] = later;
  if (!first || first.startMs > appliedMs + withinMs) return [];
  // Refusals, resets and a proxy's errors alternate while a Service has no working endpoint.
  const gap = later.findIndex(
    (each, i) => each.startMs - (later[i - 1] ?? each).startMs > PROXY_SYNC_MS,
  );
  return gap < 0 ? later : later.slice(0, gap);
}

export const changedService = defineDiagnosis({
  name: "changed-service",
  explain: (evidence, all) =>
    explainEach(evidence.release?.changedServices ?? [], ({ service, workload, field }) => {
      const failures = selectFromApplying(evidence, all, 2 * PROXY_SYNC_MS);
      if (failures.length === 0 || !evidence.reached.includes(workload)) return undefined;
      return {
        workload,
        failures,
        text: `the ${field} of the Service ${service} changed at once, while the running pods of ${workload} only fit the previous one`,
        advice:
          field === "selector"
            ? "Select only by labels that the pods of both versions have, and leave versions out of the selector."
            : "Give the port the same name in both versions, and use that name as the targetPort.",
      };
    }).slice(0, 1),
});

export const workloadReplaced = defineDiagnosis({
  name: "workload-replaced",
  explain(evidence, all) {
    const { workloads, reached, release } = evidence;
    const isPruned = ({ kind, name }: ObservedWorkload) =>
      release?.pruned.some((each) => each.kind === kind && each.name === name);
    const removed = workloads.find(
      (workload) => isPruned(workload) && reached.includes(workload.id),
    );
    const failures = selectFromApplying(evidence, all, 2 * PROXY_SYNC_MS);
    if (!removed || failures.length === 0) return [];
    return [
      {
        workload: removed.id,
        failures,
        text: `the ${removed.kind} ${removed.name} was deleted at once, because the other version doesn't have it, before the new pods were ready`,
        advice:
          "Keep the workload's name and kind. Or add its successor in one release, and remove it in the next.",
      },
    ];
  },
});

/**
 * Detects failures that last exactly while one workload's new pods work with another's old pods.
 */
export const versionSkew = defineDiagnosis({
  name: "version-skew",
  explain(evidence, all) {
    const { workloads, calls, release, startMs } = evidence;
    const burst = takeBurst(selectErrors(evidence, all).filter(hasResponse));
    const [first] = burst;
    const last = burst.at(-1);
    if (!release || !first || !last || burst.length < 2) return [];

    const getFirstReadyMs = ({ pods }: ObservedWorkload) =>
      Math.min(
        ...pods
          .filter(({ createdMs }) => createdMs >= startMs)
          .map((pod) => pod.readyPeriods[0]?.fromMs ?? Infinity),
      );
    /** Returns when the last old pod was deleted and gone, or Infinity if one stays. */
    const getReplacement = ({ pods }: ObservedWorkload) => {
      const old = pods.filter(({ createdMs }) => createdMs < startMs);
      return {
        fromMs: Math.max(...old.map(({ termination }) => termination?.sinceMs ?? Infinity)),
        toMs: Math.max(...old.map(({ termination }) => termination?.goneMs ?? Infinity)),
      };
    };

    const pairs = calls.flatMap(({ from, to }) => {
      const caller = workloads.find(({ id }) => id === from);
      const callee = workloads.find(({ id }) => id === to);
      return caller && callee ? [{ caller, callee }] : [];
    });
    return explainEach(pairs, ({ caller, callee }) => {
      const readyMs = [caller, callee].map(getFirstReadyMs);
      const replacements = [caller, callee].map(getReplacement);
      const mixedFromMs = Math.min(...readyMs);
      const isPrompt =
        mixedFromMs - TOLERANCE_MS <= first.endMs &&
        first.startMs <= Math.max(...readyMs) + PROXY_SYNC_MS;
      const endsWithOld = replacements.some(
        ({ fromMs, toMs }) =>
          fromMs - PROXY_SYNC_MS <= last.endMs && last.startMs <= toMs + TOLERANCE_MS,
      );
      if (Math.max(...readyMs) === Infinity || !isPrompt || !endsWithOld) return undefined;

      const period = { fromMs: first.startMs, toMs: last.endMs };
      return {
        workload: caller.id,
        failures: burst,
        text: `they failed with "${first.error}"${quoteError(evidence, [...caller.pods, ...callee.pods], period)} while pods of both versions of ${caller.id} and ${callee.id} ran`,
        advice: `Each version of ${caller.id} must work with each version of ${callee.id}. Let ${callee.id} serve both for one release.`,
      };
    }).slice(0, 1);
  },
});

/** Explains a version that serves requests when it is installed, but not after the other one. */
function explainLastingFailure(
  evidence: Evidence,
  all: readonly Sample[],
  advice: string,
): Explanation[] {
  const { workloads, hasRecovered, blocked, scenario } = evidence;
  const late = getLatePeriod(evidence);
  const isFailing = !hasRecovered && selectOverlapping(all, late).length > 0;
  // Other diagnoses say why pods don't start.
  if (!isFailing || blocked.length > 0) return [];

  const version = scenario.type === "upgrade" ? "new" : "old";
  const pods = workloads.flatMap((workload) => workload.pods);
  const text = `the ${version} version works when it is installed, but now its requests keep failing${quoteError(evidence, pods, late)}`;
  return [{ failures: selectErrors(evidence, all), isObserved: true, text, advice }];
}

export const upgradeFails = defineDiagnosis({
  name: "upgrade-fails",
  isBlocking: true,
  explain: (evidence, all) =>
    evidence.scenario.type === "upgrade"
      ? explainLastingFailure(
          evidence,
          all,
          "The new version must work with the data, volumes and passwords of the old one, and beside its pods. Look for a step that only an installation runs, and for values that the chart generates again.",
        )
      : [],
});

export const rollbackFails = defineDiagnosis({
  name: "rollback-fails",
  isBlocking: true,
  explain: (evidence, all) =>
    evidence.scenario.type === "rollback"
      ? explainLastingFailure(
          evidence,
          all,
          "A rollback doesn't undo what the new version has changed in schemas and data. Keep both readable for the old version, or change them back in a pre-rollback hook.",
        )
      : [],
});
