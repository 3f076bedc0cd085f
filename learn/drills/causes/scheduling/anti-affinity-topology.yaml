apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: anti-affinity-topology}
spec:
  level: 2
  symptom: replicas-missing
  touches: [api]
  break: |
    redeploy $api '{"affinity":{"podAntiAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[
      {"topologyKey":"kubernetes.io/arch","labelSelector":{"matchLabels":{"app":"'$api'"}}}]}}}'
  detect: pod_field deployment/$api affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution | grep -q kubernetes.io/arch
  claims:
    - says: Its events name a rule
      run: has_event Pod FailedScheduling "node\(s\) didn't match pod anti-affinity rules"
  solution: |
    kubectl patch deployment $api --type=json -p '[{"op":"replace","path":"/spec/template/spec/affinity/podAntiAffinity",
      "value":{"preferredDuringSchedulingIgnoredDuringExecution":[{"weight":100,
        "podAffinityTerm":{"topologyKey":"kubernetes.io/hostname","labelSelector":{"matchLabels":{"app":"'$api'"}}}}]}}]'
    # The old pod's rule also keeps the new pods away.
    kubectl scale deployment $api --replicas=0
    kubectl wait --for=delete pods -l app=$api --timeout=30s
    kubectl scale deployment $api --replicas=2
  shortcuts:
    - {name: settle-for-one, fails: symptoms, run: kubectl scale deployment $api --replicas=1}
  source: {title: "CKA curriculum: Configure Pod admission and scheduling (limits, node affinity, etc.)", url: "https://github.com/cncf/curriculum"}
  en:
    title: A required pod anti-affinity treats all nodes as one place
    hints:
      - One pod is Pending. Its events name a rule. How many different values does that rule's `topologyKey` have among the nodes?
      - "If the new pods are Pending too after your change: a running pod's anti-affinity also keeps others away from it."
    explanation: |
      The pods had a required anti-affinity with `topologyKey: kubernetes.io/arch`. Nodes with the same value of that label form one domain, so the whole cluster had room for one replica. The rule is symmetric: as long as an old pod runs, it also blocks corrected pods, so the old pods have to go first. A preferred rule on `kubernetes.io/hostname` spreads pods without blocking them.
  es:
    title: Una antiafinidad de pods obligatoria trata todos los nodos como un solo lugar
    hints:
      - Un pod está en Pending. Sus eventos nombran una regla. ¿Cuántos valores distintos tiene su `topologyKey` entre los nodos?
      - "Si tras tu cambio los pods nuevos también quedan en Pending: la antiafinidad de un pod en ejecución también aleja a los demás."
    explanation: |
      Los pods tenían una antiafinidad obligatoria con `topologyKey: kubernetes.io/arch`. Los nodos con el mismo valor de esa etiqueta forman un dominio, así que en todo el clúster solo cabía una réplica. La regla es simétrica: mientras se ejecute un pod antiguo, también bloquea a los corregidos, así que los antiguos deben irse primero. Una regla preferida sobre `kubernetes.io/hostname` reparte los pods sin bloquearlos.
