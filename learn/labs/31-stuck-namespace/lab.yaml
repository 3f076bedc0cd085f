apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: stuck-namespace}
spec:
  topic: troubleshooting
  level: intermediate
  minutes: 10
  shows: workloads
  values:
    group: [weather, traffic, prices, tides]
  observe: [namespaces, apiservices]
  setUp: |
    kubectl create -f - <<EOF
    apiVersion: v1
    kind: Namespace
    metadata: {name: lab-old-project, labels: {lab.example/created-by: stuck-namespace}}
    EOF
    kubectl create configmap notes -n lab-old-project
    kubectl apply -f - <<EOF
    apiVersion: apiregistration.k8s.io/v1
    kind: APIService
    metadata: {name: v1.$group.lab.example}
    spec:
      group: $group.lab.example
      version: v1
      service: {namespace: $namespace, name: $group}
      groupPriorityMinimum: 10
      versionPriority: 10
      insecureSkipTLSVerify: true
    EOF
  cleanUp: |
    kubectl delete apiservice v1.$group.lab.example --ignore-not-found
    kubectl delete namespace -l lab.example/created-by=stuck-namespace --ignore-not-found --wait=false
  steps:
    - name: delete
      predict:
        - {name: gone, is: recorded.gone}
      record:
        - {name: asked, value: "true", when: has(namespaces.named('lab-old-project').metadata.deletionTimestamp)}
        - {name: gone, value: "!namespaces.exists(n, n.metadata.name == 'lab-old-project')", when: now > at.asked + 1.5}
      claims:
        - says: It is still there, and `Terminating`
          run: |
            [ $gone = false ]

    - name: why
      ask:
        - {name: group, is: "[my.group + '.lab.example', my.group + '.lab.example/v1', 'v1.' + my.group + '.lab.example']"}
      answers:
        group: kubectl get apiservices --no-headers | sed -n 's/^v1\.\([a-z.]*\) .*False.*/\1/p' | grep lab
      claims:
        - says: Which API group is unavailable?
          run: flotilla why namespace/lab-old-project | grep -q $group.lab.example

    - name: repair
      done: |
        !namespaces.exists(n, n.metadata.name == 'lab-old-project') &&
        !apiservices.exists(s, s.metadata.name == 'v1.' + my.group + '.lab.example' && !s.is('Available'))
