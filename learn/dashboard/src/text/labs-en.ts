/** The texts of the panel with the labs. labs-es.ts has the same in Spanish. */
export const labsEn = {
  about:
    "In a lab, you make a prediction, inject a fault into this cluster, and observe the result. Run the commands in the terminal; your progress is checked automatically.",
  none: "No labs found.",
  noneInFile:
    "This is a saved file, and labs need a running cluster. Start one with `flotilla up`, then open its dashboard with `flotilla open`.",
  minutes: (count: number) => `${count} min`,
  progress: (done: number, steps: number) => `${done} of ${steps} steps done`,
  needs: (controlPlanes: number, workers: number) =>
    `needs a larger cluster (control planes: ${controlPlanes}, workers: ${workers})`,
  needsRealNodes: "needs real nodes",
  needsLocalCluster:
    "Some labs need real nodes. To start such a cluster, run this command in a checkout of Flotilla on your computer:",
  start: "Start",
  next: "Suggested next lab",
  startNext: "Start this lab",
  completed: "completed",
  student: "Your name",
  studentHint:
    "Determines the names and numbers in your labs, and identifies your results for your teacher.",
  results: "Save my results",
  resultsHint: "A file for your teacher, with your best run of each lab.",
  working: {
    preparing: "Setting up the lab …",
    ending: "Ending the lab and restoring the cluster …",
  },
  did: {
    start: "The lab is ready. kubectl uses the lab's namespace.",
    reset: "The lab has been restarted.",
    stop: "The lab has ended, and the cluster has been restored.",
  },
  incomplete: "Lab setup was interrupted. Restart or end the lab.",
  intro: "Introduction",
  step: (number: number, count: number, title: string) => `Step ${number} of ${count}: ${title}`,
  task: "Task",
  answer: "Answer",
  noted: "recorded",
  wrong: "That isn't what the cluster shows. Check again.",
  noticed: "The lab continues automatically when this step is complete.",
  hints: "Hints",
  hint: "Give me a hint",
  anotherHint: "Another hint",
  predicted: "You predicted",
  inYourRun: "In your run it was",
  right: "right",
  different: "different",
  finished: (minutes: string) => `You completed this lab in ${minutes} min.`,
  stop: "End the lab",
  reset: "Restart lab",
  stopHint: "Ending or restarting the lab undoes its steps.",
};
