apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: quota-used-up}
spec:
  level: 2
  symptom: rollout-stuck
  touches: [api, pod-creation, quota]
  values:
    forgotten: [load-test, profiler, migration-test]
  break: |
    kubectl create -f - <<EOF
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: $forgotten
      annotations: {kubernetes.io/description: "Temporary, for last month's performance tests"}
    spec:
      replicas: 2
      selector: {matchLabels: {app: $forgotten}}
      template:
        metadata: {labels: {app: $forgotten}}
        spec:
          terminationGracePeriodSeconds: 1
          containers:
          - name: main
            image: lab/shop:v1
            command: [sleep, "864000"]
            resources: {requests: {memory: 16Mi}, limits: {memory: 400Mi}}
    EOF
    until [ "$(field deployment/$forgotten '{.status.replicas}')" = 2 ]; do sleep 0.2; done
    release
  detect: test "$(field deployment/$forgotten '{.spec.replicas}' --ignore-not-found)" = 2
  claims:
    - says: Read the events of the newest ReplicaSet
      run: |
        has_event ReplicaSet FailedCreate 'is forbidden: exceeded quota: compute, requested: limits.memory=64Mi, used: limits.memory=992Mi, limited: limits.memory=1Gi'
  solution: |
    kubectl delete deployment $forgotten
    kubectl rollout restart deployment/$api
  shortcuts:
    - name: delete-the-quota
      fails: safeguards
      run: |
        kubectl delete resourcequota compute
        kubectl rollout restart deployment/$api
    - name: quota-of-a-terabyte
      fails: safeguards
      run: |
        kubectl patch resourcequota compute -p '{"spec":{"hard":{"limits.memory":"1Ti"}}}'
        kubectl rollout restart deployment/$api
  source: {title: "CKA curriculum: Configure Pod admission and scheduling (limits, node affinity, etc.)", url: "https://github.com/cncf/curriculum"}
  en:
    title: A forgotten workload has used up the namespace's quota
    hints:
      - There is no new pod at all. Read the events of the newest ReplicaSet.
      - Run `kubectl describe resourcequota`, and find out which pods use that much. After a fix, a ReplicaSet may take minutes to retry.
    explanation: |
      The Deployment `{{forgotten}}` held 800Mi of the namespace's 1Gi of memory limits, though its pods were idle: a quota counts what pods declare, not what they use. A rolling update needs room for an extra pod, and admission refused that one. A ReplicaSet retries with a growing delay, so `kubectl rollout restart` speeds up the recovery.
  es:
    title: Una carga de trabajo olvidada ha agotado la cuota del namespace
    hints:
      - No hay ningún pod nuevo. Lee los eventos del ReplicaSet más reciente.
      - Ejecuta `kubectl describe resourcequota` y averigua qué pods consumen tanto. Tras corregirlo, un ReplicaSet puede tardar minutos en reintentar.
    explanation: |
      El Deployment `{{forgotten}}` ocupaba 800Mi del 1Gi de límites de memoria del namespace, aunque sus pods estaban ociosos: una cuota cuenta lo que los pods declaran, no lo que usan. Una actualización progresiva necesita sitio para un pod más, y la admisión lo rechazaba. Un ReplicaSet reintenta con una espera creciente, así que `kubectl rollout restart` acelera la recuperación.
