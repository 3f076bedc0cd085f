import { ageColumn, column, defineResource, nameColumn } from "../../define.ts";
import { Leases } from "./types.ts";

export const leases = defineResource(Leases, {
  table: [nameColumn(), column("Holder", (lease) => lease.spec?.holderIdentity ?? ""), ageColumn()],
  strategy: {
    allowUnconditionalUpdate: false,
    allowCreateOnUpdate: true,
    validate({ spec = {} }, errors) {
      const { leaseDurationSeconds: duration, leaseTransitions: transitions } = spec;
      if (duration !== undefined && duration <= 0) {
        errors.invalid("spec.leaseDurationSeconds", duration, "must be greater than 0");
      }
      if (transitions !== undefined && transitions < 0) {
        errors.invalid("spec.leaseTransitions", transitions, "must be greater than or equal to 0");
      }
    },
  },
});
