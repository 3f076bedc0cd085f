import { hasLength } from "@flotilla/base";
import { type Call, command } from "../../command.ts";
import { compactRules, type PolicyRule } from "../../describe/index.ts";
import { CommandError, PlainError } from "../../errors.ts";
import { bool, text } from "../../flags/flag.ts";
import { alignColumns, TABLE } from "../../print/tab-writer.ts";

const REVIEWS = "/apis/authorization.k8s.io/v1";
const RESOURCE_VERBS =
  "get list watch create update patch delete deletecollection use bind impersonate escalate *".split(
    " ",
  );
const PATH_VERBS = "get put post head options delete patch *".split(" ");
/** RBAC rules can name these, but they aren't API resources. */
const NON_STANDARD_RESOURCES = ["users", "groups"];

const FLAGS = {
  "all-namespaces": bool("In all namespaces.", "A"),
  list: bool("Show everything that is allowed in the namespace."),
  "no-headers": bool("Don't print headers."),
  quiet: bool("Suppress output and only set the exit code.", "q"),
  subresource: text("A subresource, such as log or scale."),
};
type CanICall = Call<typeof FLAGS>;

export const canI = command({
  name: "can-i",
  summary: "Check whether an action is allowed",
  usage: "VERB [TYPE | TYPE/NAME | NONRESOURCEURL]",
  examples: [
    ["kubectl auth can-i create pods", "May I create pods in this namespace?"],
    ["kubectl auth can-i get pods --as=jane", "May Jane read them?"],
    ["kubectl auth can-i --list", "What may I do here?"],
  ],
  flags: FLAGS,
  run: (call) => (call.flags.list ? listAll(call) : checkAccess(call)),
});

async function checkAccess(call: CanICall): Promise<void> {
  const { args, flags, server, namespace, print, printErr } = call;
  if (!hasLength(args, 2)) {
    throw new CommandError(
      "you must specify two arguments: verb resource or verb resource/resourceName.\nSee 'kubectl auth can-i -h' for help and examples.",
    );
  }
  const [verb, subject] = args;
  const isPath = subject.startsWith("/");
  if (isPath && flags.subresource !== "") {
    throw new CommandError("--subresource can not be used with NonResourceURL");
  }

  const attributes = isPath
    ? { nonResourceAttributes: { verb, path: subject } }
    : {
        resourceAttributes: {
          ...(flags["all-namespaces"] ? {} : { namespace }),
          verb,
          ...(await resolveResource(call, subject)),
        },
      };
  if (!(isPath ? PATH_VERBS : RESOURCE_VERBS).includes(verb) && !flags["all-namespaces"]) {
    printErr(`Warning: verb '${verb}' is not a known verb\n\n`);
  }
  if (flags["no-headers"]) {
    throw new CommandError("--no-headers cannot be set without --list specified");
  }

  const review = {
    apiVersion: "authorization.k8s.io/v1",
    kind: "SelfSubjectAccessReview",
    spec: attributes,
  };
  const { status } = await server.request(`${REVIEWS}/selfsubjectaccessreviews`, {
    method: "POST",
    body: review,
  });

  const reasons = [status.reason, status.evaluationError]
    .filter(Boolean)
    .map((reason) => ` - ${reason}`);
  if (!flags.quiet) print(status.allowed ? "yes\n" : `no${reasons.join("")}\n`);
  if (!status.allowed) throw new PlainError("");
}

async function resolveResource({ kinds, flags, printErr }: CanICall, subject: string) {
  const slash = subject.indexOf("/");
  const [type, name] =
    slash < 0 ? [subject, ""] : [subject.slice(0, slash), subject.slice(slash + 1)];
  const more = {
    ...(flags.subresource === "" ? {} : { subresource: flags.subresource }),
    ...(name === "" ? {} : { name }),
  };
  if (type === "*") return { resource: "*", ...more };
  const kind = await kinds.find(type.toLowerCase());
  if (!kind) {
    const [resource, ...group] = type.toLowerCase().split(".");
    const where = group.length === 0 ? "" : ` in group '${group.join(".")}'`;
    if (!NON_STANDARD_RESOURCES.includes(type)) {
      printErr(`Warning: the server doesn't have a resource type '${resource}'${where}\n\n`);
    }
    return { resource: type, ...more };
  }
  const where = kind.group === "" ? "" : ` in group '${kind.group}'`;
  if (!kind.namespaced && !flags["all-namespaces"]) {
    printErr(`Warning: resource '${kind.resource}' is not namespace scoped${where}\n\n`);
  }
  return { group: kind.group, resource: kind.resource, ...more };
}

interface Rules {
  readonly incomplete: boolean;
  readonly evaluationError?: string;
  readonly resourceRules: PolicyRule[];
  readonly nonResourceRules: PolicyRule[];
}

async function listAll({
  args,
  flags,
  server,
  namespace,
  print,
  printErr,
}: CanICall): Promise<void> {
  if (args.length > 0) throw new CommandError("list option must be specified with no arguments");
  if (flags.quiet || flags["all-namespaces"] || flags.subresource !== "") {
    throw new CommandError(
      "list option can't be specified with neither quiet, all-namespaces nor subresource options",
    );
  }
  const review = {
    apiVersion: "authorization.k8s.io/v1",
    kind: "SelfSubjectRulesReview",
    spec: { namespace },
  };
  const response = await server.request<{ status: Rules }>(`${REVIEWS}/selfsubjectrulesreviews`, {
    method: "POST",
    body: review,
  });
  const { incomplete, evaluationError = "", resourceRules, nonResourceRules } = response.status;
  if (incomplete) printErr(`Warning: the list may be incomplete: ${evaluationError}\n`);
  const rows = compactRules([...resourceRules, ...nonResourceRules]).map(
    ({ resource, url, names, verbs }) =>
      `${resource}\t[${url}]\t[${names.join(" ")}]\t[${verbs.join(" ")}]\n`,
  );
  const head = flags["no-headers"] ? "" : "Resources\tNon-Resource URLs\tResource Names\tVerbs\n";
  print(alignColumns(head + rows.join(""), TABLE));
}
