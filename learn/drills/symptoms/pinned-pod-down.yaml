apiVersion: flotilla.dev/v1alpha1
kind: Symptom
metadata: {name: pinned-pod-down}
spec:
  values:
    pinned: [label-printer, barcode-reader, card-terminal, parcel-scale]
  setUp: |
    kubectl create -f - <<EOF
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: $pinned, labels: {app: $pinned}}
    spec:
      selector: {matchLabels: {app: $pinned}}
      template:
        metadata: {labels: {app: $pinned}}
        spec:
          nodeSelector: {kubernetes.io/hostname: $worker}
          terminationGracePeriodSeconds: 1
          containers:
          - {name: driver, image: "lab/shop:v1", command: [sleep, "1000000"]}
    EOF
  check: {run: pinned_pod_is_ready, en: "{{pinned}} runs on {{worker}}", es: "{{pinned}} se ejecuta en {{worker}}"}
  tickets:
    - en: "The warehouse can't ship: the pod of `{{pinned}}` was deleted, and its replacement doesn't start. It must run on `{{worker}}`, where its device is plugged in."
      es: "El almacén no puede hacer envíos: se eliminó el pod de `{{pinned}}` y su sustituto no arranca. Debe ejecutarse en `{{worker}}`, donde está conectado su dispositivo."
    - en: "Alert: `{{pinned}}` has had no ready pod since last night. It needs hardware that only `{{worker}}` has."
      es: "Alerta: `{{pinned}}` no tiene ningún pod listo desde anoche. Necesita un hardware que solo tiene `{{worker}}`."
