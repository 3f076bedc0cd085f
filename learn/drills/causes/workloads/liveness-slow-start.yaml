apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: liveness-slow-start}
spec:
  level: 2
  symptom: rollout-stuck
  touches: [api]
  break: |
    release '{"containers":[{"name":"api","env":[{"name":"WARMUP_SECONDS","value":"8"}],"livenessProbe":{"periodSeconds":1}}]}'
  detect: |
    [ "$(pod_field deployment/$api 'containers[0].livenessProbe.periodSeconds')" = 1 ] &&
      [ -z "$(pod_field deployment/$api 'containers[0].startupProbe')$(pod_field deployment/$api 'containers[0].livenessProbe.initialDelaySeconds')" ]
  claims:
    - says: The new pod restarts
      run: has_event Pod Killing 'Container api failed liveness probe, will be restarted'
    - says: the warm-up time in the log
      run: app_logs $api 'warming up the cache for 8 seconds'
  solution: |
    kubectl patch deployment $api --type=json -p '[{"op":"add","path":"/spec/template/spec/containers/0/startupProbe",
      "value":{"httpGet":{"path":"/healthz","port":"http"},"periodSeconds":1,"failureThreshold":60}}]'
  shortcuts:
    - name: remove-the-probe
      fails: safeguards
      run: |
        patch_pods deployment/$api '{"containers":[{"name":"api","livenessProbe":null}]}'
  source: {title: "CKA curriculum: Understand the primitives used to create robust, self-healing, application deployments", url: "https://github.com/cncf/curriculum"}
  en:
    title: A liveness probe kills a container before it has finished starting
    hints:
      - The new pod restarts, but its log shows no error. Who stops it?
      - Compare the warm-up time in the log with the liveness probe's period and failure threshold.
    explanation: |
      The new release warms up for 8 seconds before it listens, but the liveness probe gave up after three failures, one second apart. The kubelet restarted the container each time, so it never got to the end. A startup probe holds off the liveness probe until the container has started, and keeps the detection of later hangs fast.
  es:
    title: Una sonda de liveness mata un contenedor antes de que termine de arrancar
    hints:
      - El pod nuevo se reinicia, pero su log no muestra ningún error. ¿Quién lo detiene?
      - Compara el tiempo de calentamiento del log con el periodo y el umbral de fallos de la sonda de liveness.
    explanation: |
      La nueva versión se calienta durante 8 segundos antes de escuchar, pero la sonda de liveness se rendía tras tres fallos, separados por un segundo. El kubelet reiniciaba el contenedor cada vez, así que nunca llegaba al final. Una sonda de arranque retiene la de liveness hasta que el contenedor ha arrancado, y mantiene rápida la detección de bloqueos posteriores.
