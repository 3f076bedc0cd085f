apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: rejected-pods}
spec:
  topic: outages
  level: intermediate
  minutes: 5
  shows: pods
  needs: {realNodes: true}
  images: [web]
  values:
    app: [encoder, trainer, indexer, renderer]
  observe: [pods, deployments]
  setUp: |
    node=$(kubectl get nodes -l '!node-role.kubernetes.io/control-plane' -o jsonpath='{.items[0].metadata.name}')
    kubectl create quota brake --hard=count/pods=50
    kubectl apply -f - <<EOF
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: $app}
    spec:
      replicas: 0
      selector: {matchLabels: {app: $app}}
      template:
        metadata: {labels: {app: $app}}
        spec:
          nodeName: $node
          containers: [{name: main, image: "lab/web:v1", resources: {requests: {cpu: 500}}}]
    EOF
    kubectl wait quota/brake --for=jsonpath='{.status.used}' --timeout=60s
  steps:
    - name: predict
      predict:
        - {name: pods, is: recorded.created}
      record:
        - {name: node, value: "deployments.named(my.app).spec.template.spec.nodeName"}

    - name: trigger
      record:
        - {name: started, value: "true", when: pods.size() > 0}
        - {name: created, value: pods.size(), when: pods.size() >= 50 || now > at.started + 60.0, compare: exact}
        - {name: seconds, value: at.created - at.started, compare: 15}
        - {name: reason, value: "pods.filter(p, has(p.status.reason))[0].status.reason", compare: exact}
      ask:
        - {name: status, is: recorded.reason}
      waitBefore:
        kubectl get pods: kubectl get pods --field-selector=status.phase=Failed -o name | sed -n 5p | grep -q .
      answers:
        status: echo "$printed" | awk '{ print $3 }' | sort | uniq -c | sort -n | tail -n 1 | awk '{ print $2 }'
      claims:
        - says: Only this namespace's quota stopped it
          run: kubectl get events --field-selector=reason=FailedCreate | grep -q 'exceeded quota'

    - name: fix
      done: >-
        pods.size() == 0 && [deployments.named(my.app).spec.template.spec].all(spec, !has(spec.nodeName) && (
        spec.nodeSelector['kubernetes.io/hostname'] == recorded.node ||
        spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms.all(term,
        (term.?matchExpressions.orValue([]) + term.?matchFields.orValue([])).exists(e, e.operator == 'In' && e.values == [recorded.node]))))

    - name: again
      record:
        - {name: restarted, value: "true", when: "pods.size() > 0 && pods.all(p, !has(p.spec.nodeName))"}
        - {name: createdAgain, value: pods.size(), when: now > at.restarted + 8.0, compare: exact}
        - {name: phase, value: "pods[0].status.phase", compare: exact}
      done: recorded.createdAgain == 1
      claims:
        - says: Insufficient cpu
          run: kubectl describe pods | grep -q 'Insufficient cpu'
