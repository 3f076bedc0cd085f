apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: cpu-request}
spec:
  level: 1
  symptom: rollout-stuck
  touches: [api]
  break: |
    release '{"containers":[{"name":"api","resources":{"requests":{"cpu":"250"}}}]}'
  detect: test "$(pod_field deployment/$api 'containers[0].resources.requests.cpu')" = 250
  claims:
    - says: Its events say why no node fits
      run: has_status $api Pending && has_event Pod FailedScheduling 'Insufficient cpu'
  solution: kubectl set resources deployment $api --requests=cpu=25m
  shortcuts:
    - {name: roll-back, fails: symptoms, run: roll_back}
  source: {title: "CKA curriculum: Configure Pod admission and scheduling (limits, node affinity, etc.)", url: "https://github.com/cncf/curriculum"}
  en:
    title: A pod requests more CPU than any node has
    hints:
      - The new pod is Pending. Its events say why no node fits.
      - Compare its requests with those of an old pod. Mind the unit.
    explanation: |
      The container requested `cpu: 250`, which is 250 cores; a quarter of a core is `250m`. The scheduler compares requests with what each node has left to allocate, not with actual usage, and found no node that was large enough.
  es:
    title: Un pod solicita más CPU de la que tiene cualquier nodo
    hints:
      - El pod nuevo está en Pending. Sus eventos dicen por qué no cabe en ningún nodo.
      - Compara sus solicitudes con las de un pod antiguo. Fíjate en la unidad.
    explanation: |
      El contenedor solicitaba `cpu: 250`, es decir, 250 núcleos; un cuarto de núcleo es `250m`. El planificador compara las solicitudes con lo que le queda por asignar a cada nodo, no con el uso real, y no encontró ningún nodo lo bastante grande.
