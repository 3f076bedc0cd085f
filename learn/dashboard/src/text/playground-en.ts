/** The playground's strings. playground-es.ts has the Spanish ones. */
export const playgroundEn = {
  title: "About Flotilla",
  about: "A real control plane runs in this tab. Containers are simulated.",
  docs: "Documentation",
  install: "Install",
  source: "Source",
  conformance: "Conformance",
  embed: "Embed",
  openStandalone: "Open in a new tab",
  task: "Your task",
  cannot: "Cannot run this scenario:",
  link: "Share",
  linkHint: "Create a link that opens a new cluster with the same objects and faults",
  linkAbout:
    "Anyone who opens this link gets their own cluster, with the objects you created and the faults that are active now. Secrets are not included.",
  question: "A question for the reader",
  questionExample: "Why are only two of three pods running?",
  make: "Create link",
  copied: (characters: number) => `Link copied (${characters.toLocaleString("en")} characters).`,
  long: "Many applications truncate links this long. `Save as a file` has no size limit.",
  inPage: "Embed in a web page or slide deck:",
};
