apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: limit-range-maximum}
spec:
  level: 1
  symptom: replicas-missing
  touches: [api, pod-creation, quota]
  break: |
    kubectl patch limitrange defaults --type=json -p '[{"op":"replace","path":"/spec/limits/0/max/memory","value":"51Mi"}]'
    sleep 0.5
    kubectl delete pod $(api_pod) --wait=false
  detect: test "$(field limitrange/defaults '{.spec.limits[0].max.memory}')" = 51Mi
  claims:
    - says: Read the events of its ReplicaSet
      run: |
        has_event ReplicaSet FailedCreate 'is forbidden: maximum memory usage per Container is 51Mi, but limit is 64Mi'
  solution: |
    kubectl patch limitrange defaults --type=json -p '[{"op":"replace","path":"/spec/limits/0/max/memory","value":"512Mi"}]'
    kubectl rollout restart deployment/$api
  shortcuts:
    - name: delete-the-limit-range
      fails: safeguards
      run: |
        kubectl delete limitrange defaults
        kubectl rollout restart deployment/$api
  source: {title: "CKA curriculum: Configure Pod admission and scheduling (limits, node affinity, etc.)", url: "https://github.com/cncf/curriculum"}
  en:
    title: A LimitRange's maximum is below a container's limit
    hints:
      - A pod is missing, not Pending. Read the events of its ReplicaSet.
      - Compare `kubectl describe limitrange` with the resources of `{{api}}`. After a fix, a ReplicaSet may take minutes to retry.
    explanation: |
      The LimitRange allowed at most 51Mi of memory per container, a typo for 512Mi, and `{{api}}` has a limit of 64Mi. A LimitRange is only enforced when a pod is admitted, so the running pods stayed, and the first replacement was rejected.
  es:
    title: El máximo de un LimitRange es menor que el límite de un contenedor
    hints:
      - Falta un pod; no está en Pending. Lee los eventos de su ReplicaSet.
      - Compara `kubectl describe limitrange` con los recursos de `{{api}}`. Tras corregirlo, un ReplicaSet puede tardar minutos en reintentar.
    explanation: |
      El LimitRange permitía como máximo 51Mi de memoria por contenedor, una errata de 512Mi, y `{{api}}` tiene un límite de 64Mi. Un LimitRange solo se aplica al admitir un pod, así que los pods en ejecución siguieron ahí, y el primer reemplazo fue rechazado.
