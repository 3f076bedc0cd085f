apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: terminating}
spec:
  topic: troubleshooting
  level: intermediate
  minutes: 15
  needs: {controlPlanes: 1, workers: 2}
  images: [web]
  observe: [pods, nodes]
  setUp: |
    kubectl apply -f - <<EOF
    apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: db}
    spec:
      serviceName: db
      selector: {matchLabels: {app: db}}
      template:
        metadata: {labels: {app: db}}
        spec:
          containers: [{name: db, image: "lab/web:v1"}]
          tolerations:
          - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 1}
          - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 1}
    EOF
    kubectl rollout status statefulset/db --timeout=120s
  cleanUp: |
    kubectl taint nodes --all node.kubernetes.io/out-of-service- >/dev/null 2>&1 || true
  steps:
    - name: predict
      predict:
        - {name: replaced, is: recorded.replaced}
      solution: answer replaced=no

    - name: lose
      record:
        - {name: uid, value: pods.named('db-0').metadata.uid}
        - {name: lost, value: "nodeStatuses.filter(n, n.state != 'running' && n.name == pods.named('db-0').spec.nodeName)[0].name"}
        - {name: stuck, value: "true", when: has(pods.named('db-0').metadata.deletionTimestamp)}
        - {name: stuckAfter, value: at.stuck - at.lost}
        - {name: replaced, value: "pods.exists(p, p.metadata.uid != recorded.uid)", when: now > at.stuck + 2.0}
      solution: flotilla kill "$(kubectl get pod db-0 -o jsonpath='{.spec.nodeName}')"
      claims:
        - says: has been `Terminating` since then. There is no second `db-0`
          run: |
            [ $replaced = false ] && kubectl get pods | grep -q '^db-0 .*Terminating'

    - name: why
      ask:
        - {name: who, is: "'kubelet'"}
      solution: answer who=kubelet
      claims:
        - says: flotilla why pod/db-0
          run: flotilla why pod/db-0 | grep -q kubelet

    - name: decide
      record:
        - {name: place, value: pods.named('db-0').spec.nodeName, when: "pods.named('db-0').metadata.uid != recorded.uid && pods.named('db-0').is('Ready')"}
      solution: |
        kubectl taint node "$(kubectl get pod db-0 -o jsonpath='{.spec.nodeName}')" node.kubernetes.io/out-of-service=lost:NoExecute
