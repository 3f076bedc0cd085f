apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: webhook-deadlock}
spec:
  topic: troubleshooting
  level: intermediate
  minutes: 15
  shows: workloads
  images: [web]
  values:
    guard: [inspector, guardian, checker, validator]
  observe: [pods, replicasets, namespaces]
  setUp: |
    kubectl apply -f - <<EOF
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingWebhookConfiguration
    metadata: {name: lab-guard}
    webhooks:
    - name: $guard.lab.example
      clientConfig: {service: {namespace: $namespace, name: $guard, path: /check}}
      rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
      failurePolicy: Fail
      timeoutSeconds: 2
      sideEffects: None
      admissionReviewVersions: [v1]
      namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: $namespace}
        matchExpressions: [{key: unguarded, operator: DoesNotExist}]
    EOF
    kubectl create deployment $guard --image=lab/web:v1
    kubectl expose deployment $guard --port=443
  cleanUp: kubectl delete validatingwebhookconfiguration lab-guard --ignore-not-found
  steps:
    - name: look
      record:
        - {name: refused, value: "replicasets.filter(r, r.is('ReplicaFailure'))[0].metadata.name"}
      ask:
        - {name: webhook, is: "my.guard + '.lab.example'"}
      answers:
        webhook: kubectl get validatingwebhookconfiguration lab-guard -o jsonpath='{.webhooks[0].name}'
      claims:
        - says: failed calling webhook
          run: kubectl get events | grep -q "failed calling webhook \"$guard.lab.example\""
        - says: flotilla why deployment/{{guard}}
          run: flotilla why deployment/$guard | grep -q $guard.lab.example

    - name: restart
      predict:
        - {name: helps, is: recorded.helped}
      record:
        - {name: newSet, value: replicasets.size(), when: replicasets.size() > 1}
        - {name: helped, value: pods.size() > 0, when: now > at.newSet + 1.5}
      claims:
        - says: The deadlock remains
          run: |
            [ $helped = false ]

    - name: open
      record:
        - {name: open, value: "true", when: "'unguarded' in namespaces.named('lab-webhook-deadlock').metadata.labels"}
        - {name: ready, value: pods.ready(), when: pods.ready() > 0}
      done: namespaces.filter(n, 'unguarded' in n.metadata.labels).size() == 1
