// The suites that take too long for `.ci/run`, which only runs the `smoke.test.ts` of each.
// `npm test -- --suite NAME` runs a whole suite.

/** Each suite is a directory in tests/e2e or tests/packaging. */
export const SUITES = {
  addons: "the real Argo CD, Traefik, CoreDNS and node-exporter in one cluster, through failures",
  browsers:
    "the playground with all of its labs and with drills, and the documentation site, in Chromium and Firefox",
  "bug-reports": "`flotilla check` on rebuilds of public bug reports, with real servers",
  chaos: "the effects of faults and the verdicts of experiments, in a real cluster",
  cloud: "a cluster with the simulated cloud provider",
  compose: "docker-compose.yml, with the README's commands, all experiments and five labs",
  databases:
    "the verdicts of examples/databases and of `flotilla check`, with real databases and message brokers",
  drills:
    "every cause of the drills with its shortcuts, and 200 random combinations, in virtual time and in a real cluster, and attempts at the labs on real nodes",
  engine: "a Docker engine that shares nothing with the client, as Docker Desktop's",
  envtest: "the binaries of `flotilla envtest`, started as controller-runtime starts them",
  failures: "a few failures, against the recording of what upstream's clients see",
  federation: "several clusters under one API",
  "getting-started": "the commands of our tutorials, and three public tutorials",
  helm: "the Helm chart, installed in a Flotilla cluster",
  hosts: "init, join and reset on several hosts",
  image: "deploy/Dockerfile, built without Docker Hub",
  ipv6: "an IPv6-only cluster",
  kubeadm: "clusters that kubeadm builds on blank nodes, and kubeadm's files in all others",
  nodes: "the contract of a node, under each driver",
  observability:
    "a real Prometheus that scrapes all components, an experiment that expects an alert, and a trace across all components",
  packages: "the npm packages, the GitHub Action and the GitLab job",
  power: "power failures, and nodes with their own CPU, memory and disk",
  recovery: "up and down after damage to a cluster's state",
  scale: "hollow nodes: node pools, faults, crashes and restarts",
  snapshots: "save, restore, export and clone, with and without root, and under Compose",
  upstream: "upstream's components on Flotilla's nodes, and their upgrade",
  vm: "Debian 13 with cgroup v2 under QEMU, on amd64 and arm64: without root, with Docker, and with Compose, also without the modules that Docker Desktop lacks",
  volumes: "every kind of volume across updates and restarts, with each runtime",
};

const PACKAGING = ["helm", "image", "packages"];

export const getSuiteDirectory = (suite: string): string =>
  `tests/${PACKAGING.includes(suite) ? "packaging" : "e2e"}/${suite}`;
export const getSmokeTest = (suite: string): string => `${getSuiteDirectory(suite)}/smoke.test.ts`;
