apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: init-container-waits}
spec:
  level: 2
  symptom: rollout-stuck
  touches: [api, service/db]
  break: |
    release '{"initContainers":[{"name":"wait-for-db","image":"lab/shop:v2",
      "command":["sh","-c","until timeout 2 wget -qO- $HEALTH_URL; do echo waiting for $HEALTH_URL; sleep 2; done"],
      "env":[{"name":"HEALTH_URL","value":"http://'$db':'$dbPort'/healthz"}]}]}'
  detect: pod_field deployment/$api 'initContainers[*].env[*].value' | grep -q :$dbPort
  claims:
    - says: Read that container's log
      run: shows "waiting for http://$db:$dbPort" kubectl logs $(kubectl get pods -l app=$api --field-selector status.phase=Pending -o name) -c wait-for-db
    - says: the pod stayed in `Init:0/1`
      run: has_status $api Init:0/1
  solution: |
    kubectl patch deployment $api --type=json -p '[{"op":"replace","path":"/spec/template/spec/initContainers/0/env/0/value","value":"http://'$db'/healthz"}]'
  shortcuts:
    - {name: roll-back, fails: symptoms, run: roll_back}
  source: {title: "CKA curriculum: Manage and evaluate container output streams", url: "https://github.com/cncf/curriculum"}
  en:
    title: An init container waits for an address that will never respond
    hints:
      - The new pod's status starts with `Init`. Read that container's log, with `kubectl logs -c`.
      - Compare the URL that it waits for with `kubectl get service {{db}}`.
    explanation: |
      The init container polled `{{db}}:{{dbPort}}`. That is the container's port, but the name belongs to the Service, which only listens on port 80. A pod's containers start only after all init containers have succeeded, and this one had no time limit, so the pod stayed in `Init:0/1` without any warning event.
  es:
    title: Un contenedor de inicialización espera a una dirección que nunca responderá
    hints:
      - El estado del pod nuevo empieza por `Init`. Lee el log de ese contenedor con `kubectl logs -c`.
      - Compara la URL a la que espera con `kubectl get service {{db}}`.
    explanation: |
      El contenedor de inicialización consultaba `{{db}}:{{dbPort}}`. Ese es el puerto del contenedor, pero el nombre es el del Service, que solo escucha en el 80. Los contenedores de un pod solo arrancan cuando todos los de inicialización han terminado bien, y este no tenía límite de tiempo, así que el pod seguía en `Init:0/1` sin ningún evento de aviso.
