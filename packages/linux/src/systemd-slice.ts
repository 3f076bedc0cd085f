/**
 * Returns the name of the systemd slice that stands for a cgroup path. In a slice's name, "-"
 * separates the levels (systemd.slice(5)), so "flotilla-demo/worker1" becomes
 * "flotilla_demo-worker1.slice", a child of "flotilla_demo.slice".
 */
export function getSliceName(cgroup: string): string {
  const levels = cgroup.split("/").filter((level) => level !== "");
  return `${levels.map((level) => level.replace(/[^a-zA-Z0-9]/g, "_")).join("-")}.slice`;
}

/**
 * Returns the path of that slice's cgroup, such as
 * "flotilla_demo.slice/flotilla_demo-worker1.slice".
 */
export function getSlicePath(cgroup: string): string {
  const levels = cgroup.split("/").filter((level) => level !== "");
  return levels.map((_, i) => getSliceName(levels.slice(0, i + 1).join("/"))).join("/");
}
