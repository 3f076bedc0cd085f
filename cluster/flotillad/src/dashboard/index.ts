/**
 * Connects the dashboard's server to the nodes on this host. Start with `dashboard.ts`;
 * `collectors/index.ts` lists what is observed.
 */
export { createDashboard, type Dashboard } from "./dashboard.ts";
