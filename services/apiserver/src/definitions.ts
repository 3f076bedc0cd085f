import { builtinDefinitions, type Definitions } from "@flotilla/api";
import { withExpressionChecks } from "./admission/policies/expression-check.ts";
import type { Attributes, Authorizer } from "./authz/authorizer.ts";
import type { Config } from "./config.ts";
import { withRuleChecks } from "./extensions/schema-check.ts";
import { getFamilies, withIpFamilies } from "./network/ip-families.ts";
import { withSctpWarning } from "./network/sctp.ts";
import { cachedNamespace } from "./storage/cached.ts";
import type { EtcdStore } from "./storage/etcd-store.ts";
import { type Cryptography, withCertificateChecks } from "./validation/certificate-checks.ts";
import { withDeviceChecks } from "./validation/device-checks.ts";
import { withoutPrivileged } from "./validation/privileged.ts";
import { withKeyPairWarning } from "./validation/tls-secrets.ts";

/**
 * Returns the definitions of all built-in kinds, with the checks that need more than the object
 * itself: CEL, the flags, other objects, or the user's permissions.
 */
export function checkedDefinitions(
  {
    serviceCidrs,
    privileged,
    optionalResources,
  }: Pick<Config, "serviceCidrs" | "privileged" | "optionalResources">,
  {
    store,
    authorizer,
    cryptography,
  }: { store: EtcdStore; authorizer: Authorizer; cryptography: Cryptography | undefined },
): Definitions {
  const withFamilies = withIpFamilies(getFamilies(serviceCidrs));
  const devices = {
    findNamespace: (name: string) => cachedNamespace(store, name),
    authorize: (attributes: Attributes) => authorizer.authorize(attributes),
  };
  return builtinDefinitions((definition) => {
    const checked = withSctpWarning(
      withFamilies(
        withExpressionChecks(withRuleChecks(withKeyPairWarning(definition, cryptography))),
      ),
    );
    const complete = withDeviceChecks(
      cryptography ? withCertificateChecks(checked, cryptography) : checked,
      devices,
    );
    return privileged ? complete : withoutPrivileged(complete);
  }, optionalResources);
}
