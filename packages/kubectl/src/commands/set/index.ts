import { command } from "../../command.ts";
import { env } from "./env.ts";
import { image } from "./image.ts";
import { resources } from "./resources.ts";
import { selector } from "./selector.ts";
import { serviceAccount } from "./service-account.ts";
import { subject } from "./subject.ts";

export const set = command({
  name: "set",
  summary: "Set specific fields on objects",
  usage: "SUBCOMMAND",
  flags: {},
  subcommands: [env, image, resources, selector, serviceAccount, subject],
});
