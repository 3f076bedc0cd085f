import type { ContainerStatus } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import { HealthStatus, type DeviceHealth as Reported } from "@flotilla/rpc/dra-health";

type ResourceHealth = NonNullable<
  NonNullable<ContainerStatus["allocatedResourcesStatus"]>[number]["resources"]
>[number];
type Health = Pick<ResourceHealth, "health" | "message">;

/** How long a health report is valid if the driver sets no timeout. */
const DEFAULT_HEALTH_TIMEOUT_MS = 30_000;
const MAX_MESSAGE_CHARACTERS = 1024;
const NAMES: Record<HealthStatus, string> = {
  [HealthStatus.UNKNOWN]: "Unknown",
  [HealthStatus.HEALTHY]: "Healthy",
  [HealthStatus.UNHEALTHY]: "Unhealthy",
};

/** The device health reported by this node's DRA drivers (KEP-4680). */
export class DeviceHealth {
  private readonly clock: Clock;
  /** The latest health reports, by the driver, and then by the pool and the name of the device. */
  private readonly reports = new Map<string, Map<string, Health & { untilMs: number }>>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /**
   * Takes a driver's list of all its devices. Returns whether the health or the message of a device
   * has changed.
   */
  update(driver: string, devices: readonly Reported[]): boolean {
    const before = this.reports.get(driver);
    const now = new Map<string, Health & { untilMs: number }>();
    for (const { device, health, message, healthCheckTimeoutSeconds } of devices) {
      const timeoutMs =
        healthCheckTimeoutSeconds > 0
          ? healthCheckTimeoutSeconds * 1000
          : DEFAULT_HEALTH_TIMEOUT_MS;
      const text =
        message.length > MAX_MESSAGE_CHARACTERS
          ? `${message.slice(0, MAX_MESSAGE_CHARACTERS - 3)}...`
          : message;
      now.set(getDeviceKey(device?.poolName ?? "", device?.deviceName ?? ""), {
        health: NAMES[health] ?? "Unknown",
        ...(text ? { message: text } : {}),
        untilMs: this.clock.monotonic() + timeoutMs,
      });
    }
    this.reports.set(driver, now);
    return [...now].some(([key, { health, message }]) => {
      const last = before?.get(key);
      return last?.health !== health || last?.message !== message;
    });
  }

  /** Drops the health reports of a driver that has become unreachable. */
  forget(driver: string): void {
    this.reports.delete(driver);
  }

  /** Returns the last report for a device, or "Unknown" if there is none or it has expired. */
  of(driver: string, pool: string, device: string): Health {
    const report = this.reports.get(driver)?.get(getDeviceKey(pool, device));
    if (!report || report.untilMs < this.clock.monotonic()) return { health: "Unknown" };
    const { untilMs: _, ...health } = report;
    return health;
  }
}

const getDeviceKey = (pool: string, device: string): string => `${pool}/${device}`;
