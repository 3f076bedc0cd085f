import { CommandError } from "../../errors.ts";
import { text } from "../../flags/flag.ts";
import { parseSelector } from "../../objects/selector.ts";
import { generator } from "./generator.ts";

const NUMBER = /^\d+%?$/;
const numberOrPercent = (value: string): number | string =>
  value.endsWith("%") ? value : Number(value);

export const disruptionBudget = generator({
  name: "poddisruptionbudget",
  aliases: ["pdb"],
  summary: "Create a pod disruption budget",
  usage: "NAME --selector=SELECTOR --min-available=N [--dry-run=server|client|none]",
  examples: [
    [
      "kubectl create pdb web --selector=app=web --min-available=50%",
      "Half of the pods always stay",
    ],
  ],
  flags: {
    "min-available": text("How many pods must stay, as a number or a percentage."),
    "max-unavailable": text("How many pods may be missing, as a number or a percentage."),
    selector: text("The labels of the pods."),
  },
  failure: "poddisruptionbudgets: ",
  make({ flags }, name) {
    const min = flags["min-available"];
    const max = flags["max-unavailable"];
    if (flags.selector === "") throw new CommandError("a selector must be specified");
    if (min === "" && max === "") {
      throw new CommandError("one of min-available or max-unavailable must be specified");
    }
    if (min !== "" && max !== "") {
      throw new CommandError("min-available and max-unavailable cannot be both specified");
    }
    if (min !== "" && !NUMBER.test(min)) {
      throw new CommandError("invalid format specified for min-available");
    }
    if (max !== "" && !NUMBER.test(max)) {
      throw new CommandError("invalid format specified for max-unavailable");
    }

    const spec = {
      ...(min === "" ? {} : { minAvailable: numberOrPercent(min) }),
      selector: parseSelector(flags.selector),
      ...(max === "" ? {} : { maxUnavailable: numberOrPercent(max) }),
    };
    const status = { disruptionsAllowed: 0, currentHealthy: 0, desiredHealthy: 0, expectedPods: 0 };

    return {
      kind: "PodDisruptionBudget",
      apiVersion: "policy/v1",
      metadata: { name },
      spec,
      status,
    };
  },
});
