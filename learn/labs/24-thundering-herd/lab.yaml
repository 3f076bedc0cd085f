apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: thundering-herd}
spec:
  topic: api
  level: advanced
  minutes: 20
  shows: workloads
  needs: {realNodes: true}
  images: [web]
  values:
    shepherds: [8, 9, 10, 11, 12]
  observe: [pods, deployments]
  setUp: |
    server="$(kubectl get pods -n kube-system -l component=kube-apiserver -o jsonpath='{.items[0].status.hostIP}')"
    kubectl apply -f - <<EOF
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: sheep.lab.example}
    spec:
      group: lab.example
      scope: Namespaced
      names: {kind: Sheep, plural: sheep, singular: sheep}
      versions:
      - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {wool: {type: string}}}}}
    ---
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata: {name: lab-thundering-herd}
    rules:
    - {apiGroups: [lab.example], resources: [sheep], verbs: [get, list, watch]}
    - {nonResourceURLs: [/metrics], verbs: [get]}
    ---
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRoleBinding
    metadata: {name: lab-thundering-herd}
    roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: lab-thundering-herd}
    subjects: [{kind: ServiceAccount, name: default, namespace: $namespace}]
    EOF
    kubectl wait --for=condition=Established crd/sheep.lab.example --timeout=60s
    # 3 MB of wool in all.
    wool="$(head -c 22500 /dev/urandom | base64 -w 0)"
    for i in $(seq 100); do
      echo --- # kubectl takes input that begins with a brace for JSON
      echo "{apiVersion: lab.example/v1, kind: Sheep, metadata: {name: sheep-$i}, wool: $wool}"
    done | kubectl create -f - >/dev/null
    kubectl apply -f - <<EOF
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: shepherd}
    data:
      forgetful: |
        while true; do kubectl get sheep -o name --watch >/dev/null; sleep 0.2; done
      careful: |
        path=/apis/lab.example/v1/namespaces/$namespace/sheep
        # The last resourceVersion in a response, or "gone" if the requested resourceVersion has expired.
        version() { sed -n 's/.*"resourceVersion":"\([0-9]*\)".*/\1/p; s/.*too old resource version.*/gone/p' | tail -n 1; }
        seen=gone
        while true; do
          if [ "\$seen" = gone ]; then
            last="\$(kubectl get --raw "\$path" | head -c 300 | sed 's/"items".*//' | version)"
          else
            last="\$(kubectl get --raw "\$path?watch=true&allowWatchBookmarks=true&resourceVersion=\$seen" 2>&1 | version)"
          fi
          seen="\${last:-\$seen}"
          sleep 0.2
        done
    ---
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: shepherd}
    spec:
      replicas: $shepherds
      strategy: {type: Recreate}
      selector: {matchLabels: {app: shepherd}}
      template:
        metadata: {labels: {app: shepherd}}
        spec:
          terminationGracePeriodSeconds: 0
          containers:
          - name: shepherd
            image: lab/web:v1
            command: [sh, -c, 'exec sh /scripts/\$KIND']
            env:
            - {name: KIND, value: forgetful}
            # All shepherds use the same API server, even if there are several.
            - {name: KUBERNETES_SERVICE_HOST, value: $server}
            - {name: KUBERNETES_SERVICE_PORT, value: "6443"}
            volumeMounts: [{name: kubectl, mountPath: /bin/kubectl}, {name: scripts, mountPath: /scripts}]
          volumes:
          - {name: kubectl, hostPath: {path: /opt/flotilla/programs/kubectl, type: File}}
          - {name: scripts, configMap: {name: shepherd}}
    EOF
    kubectl rollout status deployment/shepherd --timeout=120s
  cleanUp: |
    kubectl delete crd/sheep.lab.example clusterrole/lab-thundering-herd clusterrolebinding/lab-thundering-herd --ignore-not-found
  steps:
    - name: predict
      predict:
        - {name: lists, is: recorded.lists}
        - {name: reads, is: recorded.etcdLists}
      record:
        - {name: node, value: "components.filter(c, c.component == 'kube-apiserver')[0].node"}
        - {name: restarts, value: "components.filter(c, c.component == 'kube-apiserver')[0].restarts"}

    - name: restart
      # How often the shepherds have listed the flock since the server's start, how often it was read from etcd, and how many
      # shepherds are watching.
      command: &count |
        kubectl exec deployment/shepherd -- kubectl get --raw /metrics | awk '
          /^apiserver_request_total.*verb="LIST".*resource="sheep".*scope="namespace"/ { lists += $2 }
          /^apiserver_storage_list_total.*sheep/ { reads += $2 }
          /^apiserver_longrunning_requests.*resource="sheep".*scope="namespace"/ { watches += $2 }
          END { print lists + 0, reads + 0, watches + 0 }'
      record:
        - {name: killed, value: "true", when: "components.exists(c, c.component == 'kube-apiserver' && c.node == recorded.node && c.restarts > recorded.restarts)"}
        - {name: back, value: "true", when: "now > at.killed + 5.0 && output.endsWith(' ' + string(my.shepherds))"}
        - {name: lists, value: "int(output.split(' ')[0])"}
        - {name: etcdLists, value: "int(output.split(' ')[1])"}
        - {name: megabytes, value: recorded.lists * 3}
      ask:
        - {name: listed, is: recorded.lists > 0}
      answers:
        listed: |
          if echo "$printed" | grep -q LIST; then echo yes; else echo no; fi
      claims:
        - says: shepherds listed all sheep again
          run: |
            [ $lists -ge $shepherds ]
        - says: serves lists from its **watch cache**
          run: |
            [ $etcdLists -lt $shepherds ]

    - name: careful
      command: *count
      record:
        - name: watching
          value: int(output.split(' ')[2])
          when: >-
            deployments.named('shepherd').spec.template.spec.containers[0].env.exists(e, e.name == 'KIND' && e.value == 'careful') &&
            pods.size() == my.shepherds && pods.ready() == my.shepherds && output.endsWith(' ' + string(my.shepherds))
        - {name: restartsNow, value: "components.filter(c, c.component == 'kube-apiserver' && c.node == recorded.node)[0].restarts"}

    - name: again
      predict:
        - {name: again, is: recorded.listsAgain}
      command: *count
      record:
        - {name: killedAgain, value: "true", when: "components.exists(c, c.component == 'kube-apiserver' && c.node == recorded.node && c.restarts > recorded.restartsNow)"}
        - {name: backAgain, value: "true", when: "now > at.killedAgain + 5.0 && output.endsWith(' ' + string(my.shepherds))"}
        - {name: listsAgain, value: "int(output.split(' ')[0])"}
      claims:
        - says: even a careful client has to relist
          run: |
            [ $listsAgain -ge $shepherds ]
