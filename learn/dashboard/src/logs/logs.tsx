import type { Key } from "@flotilla/recording";
import { PanelHeader } from "../panel/panel-header.tsx";
import { useDashboard, useTexts } from "../state/context.ts";
import { type Fleet, isHollow } from "../state/fleet.ts";
import { componentName, getDisplayName } from "../text/names.ts";
import { Log } from "./log.tsx";

/**
 * With more pods than this, they are omitted from the list. Their logs are still in their details.
 */
const MAX_PODS = 200;

/** Renders several logs side by side, each up to the displayed time. */
export function Logs() {
  const dashboard = useDashboard();
  const texts = useTexts();
  const fleet = dashboard.fleet.value;
  const chosen = dashboard.logs.value ?? etcdProcesses(fleet);
  const remove = (key: Key) => (dashboard.logs.value = chosen.filter((other) => other !== key));
  const nodes = [...fleet.controlPlanes, ...fleet.workers.filter((node) => !isHollow(node))];

  return (
    <>
      <PanelHeader title={texts.page.logs} />
      <p class="note">{texts.logs.about}</p>
      <div class="choose">
        <select
          aria-label={texts.logs.add}
          value=""
          onChange={({ currentTarget: field }) => {
            dashboard.logs.value = [...chosen, field.value as Key];
            field.value = "";
          }}
        >
          <option value="">{texts.logs.add}</option>
          {nodes.map(({ name, processes, pods }) => (
            <optgroup key={name} label={name}>
              {processes.map(({ key, component }) => (
                <option key={key} value={key} disabled={chosen.includes(key)}>
                  {componentName(component, texts)}
                </option>
              ))}
              {fleet.pods <= MAX_PODS &&
                pods.map(({ key }) => (
                  <option key={key} value={key} disabled={chosen.includes(key)}>
                    {getDisplayName(key, texts)}
                  </option>
                ))}
            </optgroup>
          ))}
        </select>
      </div>
      <div class="logs">
        {chosen.map((key, i) => (
          <Log key={key} of={key} color={i % 6} remove={() => remove(key)} />
        ))}
      </div>
    </>
  );
}

const etcdProcesses = ({ controlPlanes }: Fleet): readonly Key[] =>
  controlPlanes.flatMap(({ processes }) =>
    processes.filter(({ component }) => component === "etcd").map(({ key }) => key),
  );
