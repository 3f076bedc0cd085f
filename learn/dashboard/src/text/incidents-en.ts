/** Strings that describe incidents. */
export const incidentsEn = {
  kill: (what: string) => `${what} was killed.`,
  pause: (what: string) => `${what} was paused.`,
  restart: (what: string) => `${what} was restarted.`,
  exit: (what: string) => `${what} exited.`,
  off: (what: string) => `${what} was stopped.`,
  fault: (action: string, what: string) => `Fault injected on ${what}: ${action}.`,
  cutOff: (node: string, others: string) => `${node} was partitioned from ${others}.`,
  lasted: (time: string) => `The fault lasted ${time}.`,
  led: (node: string, after: string) => `${node} was elected after ${after}.`,
  ledAgain: (node: string, after: string) => `${node} was reelected after ${after}.`,
  writes: (time: string) => `Writes were unavailable for ${time}.`,
  writesUnavailable: "Writes are unavailable.",
  component: (node: string, what: string, after: string) =>
    `${node} became the ${what} leader after ${after}.`,
  back: (after: string) => `It recovered after ${after}.`,
  waiting: "No leader has been elected yet.",
};
