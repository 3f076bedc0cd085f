// Hollow nodes for other programs. `hollowPool` of @flotilla/api/hollow.ts describes their pools.

export { type HollowNodes, type HollowNodesConfig, startHollowNodes } from "./app.ts";
