apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: node-selector}
spec:
  level: 1
  symptom: site-down
  touches: [web]
  values:
    oldLabel:
      - {oldLabelKey: node-role.kubernetes.io/node, oldLabelValue: frontend}
      - {oldLabelKey: cloud.google.com/gke-nodepool, oldLabelValue: web-pool}
      - {oldLabelKey: eks.amazonaws.com/nodegroup, oldLabelValue: web}
  break: |
    redeploy $web '{"nodeSelector":{"'$oldLabelKey'":"'$team-$oldLabelValue'"}}'
  detect: test -n "$(pod_field deployment/$web nodeSelector)"
  claims:
    - says: Its events say why
      run: has_status $web Pending && has_event Pod FailedScheduling "node\(s\) didn't match Pod's node affinity/selector"
  solution: |
    kubectl patch deployment $web --type=json -p '[{"op":"remove","path":"/spec/template/spec/nodeSelector"}]'
  shortcuts:
    - {name: delete-pods, fails: symptoms, run: replace_pods $web}
  # Reverts another valid repair. The same key with any other value is the user's.
  cleanUp: |
    for node in $(kubectl get nodes -l $oldLabelKey=$team-$oldLabelValue -o name); do kubectl label $node $oldLabelKey-; done
  source: {title: "CKA curriculum: Configure Pod admission and scheduling (limits, node affinity, etc.)", url: "https://github.com/cncf/curriculum"}
  en:
    title: A nodeSelector asks for a label that no node has
    hints:
      - The pod of `{{web}}` is Pending. Its events say why.
      - Compare its node selector with `kubectl get nodes --show-labels`.
    explanation: |
      The pod had the node selector `{{oldLabelKey}}={{team}}-{{oldLabelValue}}`, and no node has exactly that label and value. A node selector is a hard requirement, so the pod stayed Pending. This often happens when a manifest moves to another cluster, or when an upgrade changes the nodes' labels.
  es:
    title: Un nodeSelector pide una etiqueta que ningún nodo tiene
    hints:
      - El pod de `{{web}}` está en Pending. Sus eventos dicen por qué.
      - Compara su selector de nodos con `kubectl get nodes --show-labels`.
    explanation: |
      El pod tenía el selector de nodos `{{oldLabelKey}}={{team}}-{{oldLabelValue}}`, y ningún nodo tiene exactamente esa etiqueta con ese valor. Un selector de nodos es un requisito estricto, así que el pod seguía en Pending. Suele pasar cuando un manifiesto se lleva a otro clúster, o cuando una actualización cambia las etiquetas de los nodos.
