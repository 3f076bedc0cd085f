apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: labels}
spec:
  topic: basics
  level: beginner
  minutes: 10
  shows: workloads
  images: [web]
  values:
    app: [shop, news, mail, wiki, forum]
    replicas: [2, 3]
  observe: [pods, events]
  setUp: |
    kubectl create deployment $app --image=lab/web:v1 --replicas=$replicas
    kubectl rollout status deployment/$app --timeout=120s
  steps:
    - name: predict
      predict:
        - {name: pods, is: recorded.total}
        - {name: runs, is: recorded.orphanRuns}

    - name: remove
      record:
        - {name: orphan, value: "pods.alive().filter(p, !('app' in p.metadata.labels))[0].metadata.name"}
        - {name: total, value: pods.alive().size(), when: "pods.filter(p, 'app' in p.metadata.labels).ready() == my.replicas"}
        - {name: orphanRuns, value: pods.named(recorded.orphan).is('Ready')}
      blanks:
        NAME: kubectl get pods -o jsonpath='{.items[0].metadata.name}'
      claims:
        - says: is still running, but it no longer matches the selector
          run: |
            [ $orphanRuns = true ] && [ $total = $((replicas + 1)) ]

    - name: owner
      record:
        - {name: owners, value: "pods.named(recorded.orphan).metadata.?ownerReferences.orValue([]).size()"}
      ask:
        - {name: owners, is: recorded.owners}
      answers:
        owners: kubectl get pod $orphan -o jsonpath='{.metadata.ownerReferences[*].name}' | wc -w
      claims:
        - says: The ReplicaSet removed its owner reference
          run: |
            [ $owners = 0 ]

    - name: return
      predict:
        - {name: after, is: recorded.remaining}
      record:
        - {name: remaining, value: pods.alive().size(), when: "pods.alive().all(p, 'app' in p.metadata.labels) && pods.ready() <= my.replicas"}
      done: events.exists(e, e.reason == 'SuccessfulDelete')
      claims:
        - says: so it deleted one pod
          run: |
            [ $remaining = $replicas ]
