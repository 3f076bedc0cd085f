apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: configmap-missing}
spec:
  level: 1
  symptom: rollout-stuck
  touches: [api]
  values:
    configMapSuffix: [config, settings-v2, conf]
  break: |
    release '{"volumes":[{"name":"settings","configMap":{"name":"'$api-$configMapSuffix'"}}]}'
  detect: |
    ! kubectl get configmap "$(pod_field deployment/$api 'volumes[0].configMap.name')"
  claims:
    - says: The new pod stays in ContainerCreating
      run: has_status $api ContainerCreating
    - says: "`FailedMount` event showed the reason"
      run: |
        has_event Pod FailedMount "MountVolume.SetUp failed for volume \"settings\" : configmap \"$api-$configMapSuffix\" not found"
  solution: |
    kubectl patch deployment $api --type=json -p '[{"op":"replace","path":"/spec/template/spec/volumes/0/configMap/name","value":"'$api'-settings"}]'
  shortcuts:
    - {name: create-an-empty-one, fails: symptoms, run: kubectl create configmap $api-$configMapSuffix}
  source: {title: "CKA curriculum: Use ConfigMaps and Secrets to configure applications", url: "https://github.com/cncf/curriculum"}
  en:
    title: A volume refers to a ConfigMap that doesn't exist
    hints:
      - The new pod stays in ContainerCreating. Read its events.
      - Compare its volumes with those of an old pod, and with `kubectl get configmaps`.
    explanation: |
      The new template mounted the ConfigMap `{{api}}-{{configMapSuffix}}`, but the settings are in `{{api}}-settings`. The kubelet sets up all volumes before it starts any container, so the pod stayed in `ContainerCreating`, without logs. Only the `FailedMount` event showed the reason.
  es:
    title: Un volumen usa un ConfigMap que no existe
    hints:
      - El pod nuevo se queda en ContainerCreating. Lee sus eventos.
      - Compara sus volúmenes con los de un pod antiguo y con `kubectl get configmaps`.
    explanation: |
      La plantilla nueva montaba el ConfigMap `{{api}}-{{configMapSuffix}}`, pero la configuración está en `{{api}}-settings`. El kubelet prepara todos los volúmenes antes de arrancar ningún contenedor, así que el pod seguía en `ContainerCreating`, sin logs. Solo el evento `FailedMount` mostraba el motivo.
