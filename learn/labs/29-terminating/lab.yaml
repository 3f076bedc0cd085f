apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: terminating}
spec:
  topic: outages
  level: intermediate
  minutes: 10
  shows: nodes
  needs: {controlPlanes: 1, workers: 2}
  images: [web]
  observe: [pods, nodes]
  setUp: |
    rm -f begun
    if [ -n "$(kubectl get nodes -o jsonpath='{.items[*].spec.taints[*].key}' | grep out-of-service)" ]; then
      echo "This lab adds and removes the taint node.kubernetes.io/out-of-service, which a node already has." >&2
      exit 1
    fi
    echo yes > begun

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
    [ -f begun ] || exit 0
    kubectl taint nodes --all node.kubernetes.io/out-of-service- >/dev/null 2>&1 || true
  steps:
    - name: predict
      predict:
        - {name: replaced, is: recorded.replaced}

    - name: lose
      record:
        - {name: uid, value: pods.named('db-0').metadata.uid}
        - {name: lost, value: "nodeStatuses.filter(n, n.state != 'running' && n.name == pods.named('db-0').spec.nodeName)[0].name"}
        - {name: stuck, value: "true", when: has(pods.named('db-0').metadata.deletionTimestamp)}
        - {name: stuckAfter, value: at.stuck - at.lost, compare: 12}
        - {name: replaced, value: "pods.exists(p, p.metadata.uid != recorded.uid)", when: now > at.stuck + 10.0, compare: exact}
      blanks:
        WORKER: kubectl get pod db-0 -o jsonpath='{.spec.nodeName}'
      claims:
        - says: has been `Terminating` since then. There is no second `db-0`
          run: |
            [ $replaced = false ] && kubectl get pods | grep -q '^db-0 .*Terminating'

    - name: why
      ask:
        - {name: who, is: "'kubelet'"}
      answers:
        who: echo kubelet
      claims:
        - says: flotilla why pod/db-0
          run: flotilla why pod/db-0 | grep -q kubelet

    - name: decide
      record:
        - {name: place, value: pods.named('db-0').spec.nodeName, when: "pods.named('db-0').metadata.uid != recorded.uid && pods.named('db-0').is('Ready')"}
        - {name: secondUid, value: pods.named('db-0').metadata.uid}
      done: nodes.named(recorded.lost).spec.taints.exists(t, t.key == 'node.kubernetes.io/out-of-service')

    - name: again
      record:
        - {name: silent, value: "true", when: "nodeStatuses.exists(n, n.name == recorded.place && n.state != 'running')"}
        - {name: movedAfter, value: now - at.silent, when: "pods.named('db-0').metadata.uid != recorded.secondUid && pods.named('db-0').is('Ready')", compare: 25}
        - {name: fenced, value: "nodeStatuses.exists(n, n.name == recorded.place && n.state != 'running' && n.state != 'paused')"}
      done: recorded.fenced
