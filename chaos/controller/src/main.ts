import { runMain } from "@flotilla/process";
import { createChaosController } from "./app.ts";

await runMain(
  "flotilla-chaos",
  "Runs the controllers for Chaos Mesh objects.",
  {
    "control-socket": {
      type: "string",
      default: "",
      help: "the socket of the cluster's flotillad",
    },
    kubeconfig: { type: "string", default: "", help: "a kubeconfig for the cluster" },
  },
  (flags, deps) =>
    createChaosController(deps, {
      controlSocket: flags["control-socket"],
      kubeconfig: flags.kubeconfig,
    }),
);
