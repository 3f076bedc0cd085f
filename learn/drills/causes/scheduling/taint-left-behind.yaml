apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: taint-left-behind}
spec:
  level: 1
  layer: cluster
  symptom: replicas-missing
  touches: [api, pod-creation, scheduling]
  values:
    taintKey: [maintenance, kernel-upgrade, patching]
  break: |
    kubectl taint nodes $workers $team-$taintKey=in-progress:NoSchedule
    kubectl delete pod $(api_pod) --wait=false
  detect: kubectl get nodes -o jsonpath='{.items[*].spec.taints[*].key}' | grep -q $team-$taintKey
  claims:
    - says: Its events say what is wrong with the nodes
      run: has_status $api Pending && has_event Pod FailedScheduling 'node\(s\) had untolerated taint'
    - says: kubectl describe nodes | grep -A2 Taints
      run: |
        shows "^Taints: +$team-$taintKey=in-progress:NoSchedule" kubectl describe nodes
  solution: kubectl taint nodes $workers $team-$taintKey-
  safeguards:
    - run: test -z "$(kubectl get deployments,statefulsets -o jsonpath='{.items[*].spec.template.spec.tolerations}')"
      en: The shop still stays away from nodes that are under maintenance
      es: La tienda sigue evitando los nodos en mantenimiento
  shortcuts:
    - name: tolerate-everything
      fails: restart
      run: |
        patch_pods deployment/$api '{"tolerations":[{"operator":"Exists"}]}'
    - name: tolerate-only-this-taint
      fails: safeguards
      run: |
        pods='{"template":{"spec":{"tolerations":[{"key":"'$team-$taintKey'","operator":"Equal","value":"in-progress","effect":"NoSchedule"}]}}}'
        for workload in deployment/$api deployment/$web statefulset/$db; do
          kubectl patch $workload -p '{"spec":'"$pods"'}'
        done
        kubectl patch cronjob report -p '{"spec":{"jobTemplate":{"spec":'"$pods"'}}}'
  cleanUp: |
    for node in $workers; do
      if field node/$node '{.spec.taints[*].key}' | grep -q $team-$taintKey; then kubectl taint node $node $team-$taintKey-; fi
    done
  source: {title: "CKA curriculum: Configure Pod admission and scheduling (limits, node affinity, etc.)", url: "https://github.com/cncf/curriculum"}
  en:
    title: The workers have a taint that the pods don't tolerate
    hints:
      - One pod is Pending. Its events say what is wrong with the nodes.
      - Run `kubectl describe nodes | grep -A2 Taints`. The maintenance is long over.
    explanation: |
      A maintenance script tainted the workers with `{{team}}-{{taintKey}}=in-progress:NoSchedule`, and never removed the taint. `NoSchedule` leaves running pods alone, so nothing happened until a pod had to be replaced. A toleration would only hide the problem for one workload, and would put it on nodes that really are under maintenance.
  es:
    title: Los workers tienen un taint que los pods no toleran
    hints:
      - Un pod está en Pending. Sus eventos dicen qué les pasa a los nodos.
      - Ejecuta `kubectl describe nodes | grep -A2 Taints`. El mantenimiento terminó hace tiempo.
    explanation: |
      Un script de mantenimiento puso a los workers el taint `{{team}}-{{taintKey}}=in-progress:NoSchedule` y nunca lo quitó. `NoSchedule` no afecta a los pods en ejecución, así que no pasó nada hasta que hubo que reemplazar uno. Una tolerancia solo ocultaría el problema para una carga de trabajo, y la llevaría a nodos que sí estén en mantenimiento.
