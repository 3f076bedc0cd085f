import type { Container, PodSpec, ServiceAccount } from "@flotilla/api";

const ENFORCE = "kubernetes.io/enforce-mountable-secrets";
const TRUE = new Set(["1", "t", "T", "TRUE", "true", "True"]);

/** A reference to a Secret in a pod spec, with its location as worded in the error message. */
interface Use {
  location: string;
  secret: string | undefined;
}

/**
 * Returns why the pod may not use this service account, or undefined if it may. With an annotation,
 * a service account limits its pods to the Secrets that it lists.
 * @param ephemeral whether only the ephemeral containers are checked. The rest was checked when the
 *   pod was created.
 */
export function unlistedSecret(
  account: ServiceAccount,
  spec: PodSpec,
  ephemeral: boolean,
): string | undefined {
  if (!TRUE.has(account.metadata.annotations?.[ENFORCE] ?? "")) return undefined;
  const because = `is not allowed because service account ${account.metadata.name} does not reference that`;
  const uses = ephemeral
    ? usesIn("ephemeral container", spec.ephemeralContainers)
    : usesAtStart(spec);
  const use = uses.find(({ secret }) => !lists(account.secrets, secret));
  if (use) return `${use.location} secret.secretName="${use.secret ?? ""}" ${because} secret`;
  const pullSecrets = ephemeral ? [] : (spec.imagePullSecrets ?? []);
  const index = pullSecrets.findIndex(({ name }) => !lists(account.imagePullSecrets, name));
  return index < 0
    ? undefined
    : `imagePullSecrets[${index}].name="${pullSecrets[index]?.name ?? ""}" ${because} imagePullSecret`;
}

const lists = (references: readonly { name?: string }[] = [], secret = ""): boolean =>
  references.some(({ name = "" }) => name === secret);

/**
 * Lists the references to Secrets in a new pod. As in upstream, Secrets in projected volumes don't
 * count.
 */
const usesAtStart = ({ volumes = [], initContainers, containers }: PodSpec): Use[] => [
  ...volumes
    .filter(({ secret }) => secret)
    .map(({ secret }) => ({ location: "volume with", secret: secret?.secretName })),
  ...usesIn("init container", initContainers),
  ...usesIn("container", containers),
];

function usesIn(
  what: string,
  containers: readonly Pick<Container, "name" | "env" | "envFrom">[] = [],
): Use[] {
  return containers.flatMap(({ name, env = [], envFrom = [] }) => {
    const use = (how: string, reference: { name?: string } | undefined): Use[] =>
      reference
        ? [{ location: `${what} ${name} with ${how} referencing`, secret: reference.name }]
        : [];
    return [
      ...env.flatMap((variable) =>
        use(`envVar ${variable.name}`, variable.valueFrom?.secretKeyRef),
      ),
      ...envFrom.flatMap(({ secretRef }) => use("envFrom", secretRef)),
    ];
  });
}
