apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: priority-cascade}
spec:
  topic: outages
  level: intermediate
  minutes: 8
  shows: pods
  needs: {realNodes: true}
  images: [web]
  values:
    app: [reports, search, billing, preview]
  observe: [pods, deployments]
  # An extended resource gives the cluster room for exactly four large pods, whatever the size of the host.
  setUp: |
    node=$(kubectl get nodes -l '!node-role.kubernetes.io/control-plane' -o jsonpath='{.items[0].metadata.name}')
    kubectl patch node $node --subresource=status --type=merge \
      -p '{"status": {"capacity": {"lab.example/room": "4"}, "allocatable": {"lab.example/room": "4"}}}'
    large() {
      kubectl apply -f - <<EOF
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: $1}
    spec:
      replicas: $2
      strategy: {type: Recreate}
      selector: {matchLabels: {app: $1}}
      template:
        metadata: {labels: {app: $1}}
        spec:
          containers: [{name: main, image: "lab/web:v1", resources: {limits: {lab.example/room: 1}}}]
    EOF
    }
    large ingester 4
    large $app 0
    kubectl create poddisruptionbudget ingester --selector=app=ingester --max-unavailable=1
    kubectl rollout status deployment/ingester --timeout=120s
    kubectl create priorityclass lab-medium --value=100 --global-default
    kubectl create priorityclass lab-high --value=1000
  cleanUp: |
    kubectl delete priorityclass lab-medium lab-high --ignore-not-found
    for node in $(kubectl get nodes -o name); do
      kubectl patch $node --subresource=status --type=merge \
        -p '{"status": {"capacity": {"lab.example/room": null}, "allocatable": {"lab.example/room": null}}}'
    done
  steps:
    - name: predict
      shows: workloads
      predict:
        - {name: lost, is: recorded.lost}
      record:
        - {name: first, value: "pods.map(p, p.metadata.uid)"}

    - name: trigger
      record:
        - {name: started, value: "true", when: "deployments.named(my.app).spec.replicas > 0"}
        - name: lost
          value: "recorded.first.filter(uid, !pods.exists(p, p.metadata.uid == uid)).size()"
          when: "!pods.exists(p, p.metadata.uid in recorded.first) || now > at.started + 60.0"
          compare: exact
        - {name: seconds, value: at.lost - at.started, compare: 15}
        - name: left
          value: "pods.filter(p, p.metadata.labels.app == 'ingester').ready()"
          when: pods.ready() == 4
          compare: exact
      ask:
        - {name: priority, is: "100"}
      answers:
        priority: |
          until kubectl get pods -l app=ingester -o jsonpath='{..priority}' | grep -q 100; do sleep 1; done
          echo 100
      claims:
        - says: The scheduler **preempted**
          run: kubectl get events --field-selector=reason=Preempted | grep -q ingester

    - name: fix
      record:
        - name: second
          value: "pods.map(p, p.metadata.uid)"
          when: "pods.size() == 4 && pods.ready() == 4 && pods.all(p, p.metadata.labels.app == 'ingester' && p.spec.priority > 100)"

    - name: again
      record:
        - name: restarted
          value: "true"
          when: >-
            pods.exists(p, p.metadata.labels.app == my.app &&
            p.status.conditions.exists(c, c.message.contains('Insufficient lab.example/room')))
        - name: lostAgain
          value: "recorded.second.filter(uid, !pods.alive().exists(p, p.metadata.uid == uid)).size()"
          when: now > at.restarted + 10.0
          compare: exact
        - {name: phase, value: "pods.filter(p, p.metadata.labels.app == my.app)[0].status.phase", compare: exact}
      done: recorded.lostAgain == 0
      claims:
        - says: no node has room, even with preemption
          run: kubectl describe pods -l app=$app | grep -q 'Insufficient lab.example/room.*preemption'
