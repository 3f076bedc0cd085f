import { type ContainerStatus, humanDuration, type Pod, Pods } from "@flotilla/api";
import { containerStatuses } from "../containers.ts";
import { citeEvent, citeField } from "../evidence.ts";
import type { Finding, Rule, Text } from "../rule.ts";
import type { ClusterSnapshot } from "../snapshot.ts";

/** A restart longer ago than this is a fact and no longer a problem. */
const RECENT_MS = 10 * 60_000;
/**
 * A container with at most two restarts counts as recovered after running this long, for example
 * after a power failure.
 */
const RECOVERED_AFTER_MS = 60_000;

type Terminated = NonNullable<NonNullable<ContainerStatus["lastState"]>["terminated"]>;

/** Explains why a pod's containers were restarted. */
export const restarts: Rule<Pod> = {
  about: [Pods],
  reads: [],
  explain: (pod, snapshot) =>
    containerStatuses(pod).flatMap((status) => explainOne(pod, status, snapshot)),
};

function explainOne(pod: Pod, status: ContainerStatus, snapshot: ClusterSnapshot): Finding[] {
  const { name, restartCount = 0, state, lastState } = status;
  const terminated = state?.terminated ?? lastState?.terminated;
  const isInBackoff = state?.waiting?.reason === "CrashLoopBackOff";
  if (!terminated || (restartCount === 0 && !isInBackoff)) return [];

  const path = `status.containerStatuses[${name}]`;
  const killed = snapshot
    .events(pod)
    .find(
      ({ reason, message = "" }) =>
        reason === "Killing" && /(liveness|startup) probe/.test(message) && message.includes(name),
    );
  const agoMs = snapshot.nowMs - Date.parse(terminated.finishedAt ?? "");
  const hasRecovered =
    restartCount <= 2 &&
    snapshot.nowMs - Date.parse(state?.running?.startedAt ?? "") > RECOVERED_AFTER_MS;

  const cause = describeCause(pod, name, terminated, killed !== undefined);
  const backoffNote = isInBackoff
    ? {
        en: " The kubelet restarts it with an exponential backoff.",
        es: " El kubelet lo reinicia con una espera exponencial (backoff).",
      }
    : { en: "", es: "" };
  const when = Number.isNaN(agoMs)
    ? { en: "", es: "" }
    : { en: `, last ${humanDuration(agoMs)} ago`, es: `, la última hace ${humanDuration(agoMs)}` };

  return [
    {
      severity: isInBackoff || (agoMs < RECENT_MS && !hasRecovered) ? "problem" : "fact",
      text: {
        en: `Container "${name}" was restarted ${restartCount} times${when.en}. ${cause.en}${backoffNote.en}`.replace(
          " 1 times",
          " once",
        ),
        es: `El contenedor "${name}" se ha reiniciado ${restartCount} veces${when.es}. ${cause.es}${backoffNote.es}`.replace(
          " 1 veces",
          " una vez",
        ),
      },
      evidence: [
        citeField(
          pod,
          `${path}.lastState.terminated`,
          `${terminated.reason}, exit code ${terminated.exitCode}`,
        ),
        ...(killed ? [citeEvent(killed)] : []),
        ...(isInBackoff
          ? [citeField(pod, `${path}.state.waiting`, state.waiting?.message ?? "CrashLoopBackOff")]
          : []),
      ],
      next: `kubectl logs ${pod.metadata.name} -n ${pod.metadata.namespace} -c ${name} --previous`,
    },
  ];
}

function describeCause(
  pod: Pod,
  name: string,
  { reason, exitCode, signal }: Terminated,
  probeFailed: boolean,
): Text {
  if (reason === "OOMKilled") {
    const limit = pod.spec?.containers.find((container) => container.name === name)?.resources
      ?.limits?.["memory"];
    return {
      en: `It needed more memory than allowed${limit ? ` (${limit})` : ""}, and was OOM-killed.`,
      es: `Necesitaba más memoria de la permitida${limit ? ` (${limit})` : ""}, y el sistema lo detuvo.`,
    };
  }

  if (probeFailed) {
    return {
      en: "The kubelet killed it, because its liveness or startup probe failed.",
      es: "El kubelet lo detuvo, porque falló su sonda de vida (liveness) o de arranque (startup).",
    };
  }

  if (exitCode === 0) {
    return {
      en: "Its process exited successfully, and the restart policy restarts it.",
      es: "Su proceso terminó sin errores, y la política de reinicio lo reinicia.",
    };
  }

  // Runtimes report a signal as 128 plus its number, and Linux has 64 of them.
  const by = signal || (exitCode > 128 && exitCode <= 128 + 64 ? exitCode - 128 : 0);
  return by
    ? {
        en: `Its process was terminated by signal ${by}.`,
        es: `Su proceso terminó por la señal ${by}.`,
      }
    : {
        en: `Its process exited with code ${exitCode}.`,
        es: `Su proceso terminó con el código de salida ${exitCode}.`,
      };
}
