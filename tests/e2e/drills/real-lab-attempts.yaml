# What students might type instead of a step's commands, written from the labs' texts alone.
# An attempt lasts as long as its step measures, apart from the last few seconds.
- lab: 18
  step: replace
  isRight: false
  what: The student adds the member back as a learner and never promotes it, so the hashes match but only two members vote.
  run: |
    for m in etcd-0 etcd-1 etcd-2; do [ $m = {{liar}} ] || good=$m; done
    for i in $(seq 8); do kubectl exec $good -- etcdctl member add {{liar}} --learner --peer-urls=http://{{liar}}.etcd:2380 && break; sleep 2; done
    kubectl delete pod {{liar}}
    sleep 25
- lab: 21
  step: bump
  isRight: false
  what: The student stops the phantom pod by restarting API servers and kubelets instead of restoring with a bumped revision.
  run: |
    for node in {{nodes}}; do flotilla restart kube-apiserver@$node; done
    for i in $(seq 20); do kubectl get nodes --request-timeout=2s && break; sleep 1; done
    for node in $(kubectl get nodes -o jsonpath='{.items[*].metadata.name}'); do flotilla restart kubelet@$node; done
    sleep 15
- lab: 22
  step: learner
  isRight: false
  what: The student adds the learner with the correct port, so the typo is never tested.
  run: |
    kubectl exec etcd -- etcdctl member add {{member}} --learner --peer-urls=http://{{member}}:2380
    kubectl exec etcd -- etcdctl get stock
    sleep 10
- lab: 23
  step: newest
  isRight: false
  what: The student stops the second pod by powering off its node instead of turning on consistent reads.
  run: |
    flotilla kill {{node}}
    sleep 15
- lab: 25
  step: exempt
  isRight: true
  what: The student gives the emergency flow schema the precedence 999, which is just below the team's.
  run: |
    kubectl patch flowschema lab-emergency --type=json -p '[{"op":"replace","path":"/spec/matchingPrecedence","value":999}]'
    sleep 3
    kubectl --as=ops get deployments --request-timeout=10s
- lab: 25
  step: isolate
  isRight: false
  what: The student puts the agents into the exempt priority level, where nothing limits them, instead of a small one of their own.
  run: |
    kubectl apply -f - <<EOF
    apiVersion: flowcontrol.apiserver.k8s.io/v1
    kind: FlowSchema
    metadata: {name: lab-telemetry}
    spec:
      priorityLevelConfiguration: {name: exempt}
      matchingPrecedence: 900
      rules:
      - subjects: [{kind: ServiceAccount, serviceAccount: {namespace: lab-api-overload, name: telemetry}}]
        resourceRules: [{verbs: ["*"], apiGroups: ["*"], resources: ["*"], clusterScope: true, namespaces: ["*"]}]
    EOF
    kubectl scale deployment/telemetry --replicas={{agents}}
    sleep 42
    sleep 15
- lab: 36
  step: canary
  isRight: false
  what: The student fixes the name but swaps the weights, so three quarters of the requests go to the canary.
  run: |
    kubectl patch httproute web --type=json -p '[{"op":"replace","path":"/spec/rules/0/backendRefs","value":[{"name":"stable","port":80,"weight":25},{"name":"canary","port":80,"weight":75}]}]'
    sleep 5
- lab: 36
  step: canary
  isRight: true
  what: The student patches the route with the weights 3 and 1, which give the same split.
  run: |
    kubectl patch httproute web --type=json -p '[{"op":"replace","path":"/spec/rules/0/backendRefs","value":[{"name":"canary","port":80,"weight":1},{"name":"stable","port":80,"weight":3}]}]'
    sleep 5
- lab: 37
  step: idle
  isRight: false
  what: The student forces one replica by lowering maxReplicas to 1 instead of letting the autoscaler react to the missing load.
  run: |
    kubectl scale deployment load --replicas=0
    kubectl patch hpa {{app}} -p '{"spec":{"maxReplicas":1}}'
    sleep 25
- lab: 39
  step: allow
  isRight: false
  what: The controller gets every verb on every resource in the namespace instead of just what its script does.
  run: |
    kubectl patch website {{site}} --type=merge -p '{"spec":{"version":"v2"}}'
    kubectl create role everything --verb='*' --resource='*.*'
    kubectl create rolebinding everything --role=everything --serviceaccount=lab-custom-controller:controller
    sleep 6
    kubectl get deployments -o wide
- lab: 39
  step: allow
  isRight: true
  what: The student grants exactly the same permissions with a single Role and binding.
  run: |
    kubectl patch website {{site}} --type=merge -p '{"spec":{"version":"v2"}}'
    kubectl apply -f - <<EOF
    apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata: {name: website-controller}
    rules:
    - {apiGroups: [lab.example], resources: [websites], verbs: [list]}
    - {apiGroups: [apps], resources: [deployments], verbs: [create, patch]}
    EOF
    kubectl create rolebinding website-controller --role=website-controller --serviceaccount=lab-custom-controller:controller
    sleep 6
- lab: 41
  step: serve
  isRight: false
  what: The student runs the reader on the volume's own node, so nothing is shared between nodes.
  run: |
    kubectl expose deployment files --port=80
    kubectl run reader --image=lab/web:v1 --overrides='{"spec": {"nodeName": "{{home}}"}}'
    kubectl wait pod/reader --for=condition=Ready --timeout=30s
    kubectl exec reader -- timeout 2 wget -qO- http://files/
- lab: 43
  step: again
  isRight: false
  what: The student gives the new pod a selector that matches no node, so it stays Pending without testing the priorities.
  run: |
    kubectl patch deployment {{app}} -p '{"spec":{"template":{"spec":{"nodeSelector":{"disk":"none"}}}}}'
    kubectl scale deployment/{{app}} --replicas=1
    sleep 12
- lab: 44
  step: fix
  isRight: false
  what: The student limits the webhook but also makes it fail open, so the policy is no longer enforced anywhere while its server is down.
  run: |
    kubectl patch validatingwebhookconfiguration lab-policy -p '{"webhooks": [{"name": "policy.lab.example", "failurePolicy": "Ignore", "namespaceSelector": {"matchLabels": {"lab.example/policy": "enforced"}}}]}'
    for i in $(seq 10); do kubectl scale deployment/{{app}} --replicas=2 && break; sleep 1; done
    kubectl rollout status deployment/{{app}} --timeout=45s
- lab: 44
  step: fix
  isRight: true
  what: The student limits the webhook to the same label with matchExpressions.
  run: |
    kubectl patch validatingwebhookconfiguration lab-policy --type=json -p '[{"op":"add","path":"/webhooks/0/namespaceSelector","value":{"matchExpressions":[{"key":"lab.example/policy","operator":"In","values":["enforced"]}]}}]'
    for i in $(seq 10); do kubectl scale deployment/{{app}} --replicas=2 && break; sleep 1; done
    kubectl rollout status deployment/{{app}} --timeout=45s
- lab: 44
  step: again
  isRight: false
  what: The student labels the namespace but first empties the webhook's rules, so no policy is enforced.
  run: |
    kubectl patch validatingwebhookconfiguration lab-policy --type=json -p '[{"op":"replace","path":"/webhooks/0/rules","value":[]}]'
    kubectl label namespace lab-catch-all-webhook lab.example/policy=enforced
    kubectl create configmap test
    sleep 22
- lab: 45
  step: fix
  isRight: false
  what: The spread constraint selects a label that no pod has, so it insists on nothing and the pods are only spread by the scheduler's preference.
  run: |
    flotilla start {{worker}}
    kubectl wait --for=condition=Ready node/{{worker}} --timeout=30s
    sleep 5
    kubectl patch deployment {{app}} -p '{"spec": {"template": {"spec": {"topologySpreadConstraints": [{"maxSkew": 1, "topologyKey": "kubernetes.io/hostname", "whenUnsatisfiable": "DoNotSchedule", "nodeTaintsPolicy": "Honor", "labelSelector": {"matchLabels": {"app": "my-app"}}}]}}}}'
    kubectl rollout status deployment/{{app}} --timeout=25s
- lab: 45
  step: again
  isRight: false
  what: The student drains the worker before powering it off, so no replica is hit by the failure.
  run: |
    kubectl drain {{worker}} --ignore-daemonsets --delete-emptydir-data --timeout=40s
    flotilla kill {{worker}}
    flotilla ssh cp1 'for i in 1 2 3 4 5 6; do curl -sSm 1 {{address}}; done'
    sleep 50
- lab: 46
  step: fix
  isRight: false
  what: The student removes nodeName without adding a selector, so the Deployment is no longer tied to its node.
  run: |
    kubectl scale deployment/{{app}} --replicas=0
    kubectl patch deployment {{app}} -p '{"spec": {"template": {"spec": {"nodeName": null}}}}'
    sleep 2
    kubectl delete pods --field-selector=status.phase=Failed --wait=false
    sleep 3
    kubectl delete pods --field-selector=status.phase=Failed --wait=false
- lab: 46
  step: fix
  isRight: true
  what: The student chooses the node with required node affinity instead of a nodeSelector.
  run: |
    kubectl scale deployment/{{app}} --replicas=0
    kubectl patch deployment {{app}} -p '{"spec":{"template":{"spec":{"nodeName":null,"affinity":{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[{"matchExpressions":[{"key":"kubernetes.io/hostname","operator":"In","values":["{{node}}"]}]}]}}}}}}}'
    sleep 2
    kubectl delete pods --all --wait=false
    sleep 3
    kubectl delete pods --all --wait=false
- lab: 46
  step: again
  isRight: false
  what: The student puts nodeName back and stops the loop with a quota of one pod, which hides the symptom.
  run: |
    kubectl create quota one --hard=count/pods=1
    sleep 3
    kubectl patch deployment {{app}} -p '{"spec": {"template": {"spec": {"nodeName": "{{node}}"}}}}'
    kubectl scale deployment/{{app}} --replicas=1
    sleep 10
- lab: 47
  step: again
  isRight: false
  what: The policy refuses to delete every Node, including one that has been drained.
  run: |
    kubectl apply -f - <<EOF
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicy
    metadata: {name: lab-keep-nodes}
    spec:
      matchConstraints:
        resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [nodes]}]
      validations:
      - {expression: "false", message: drain the node first}
    ---
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicyBinding
    metadata: {name: lab-keep-nodes}
    spec: {policyName: lab-keep-nodes, validationActions: [Deny]}
    EOF
    sleep 3
    kubectl delete node {{worker}} || true
    kubectl cordon {{worker}}
- lab: 47
  step: again
  isRight: true
  what: The student writes an equivalent policy with has() and another message.
  run: |
    kubectl apply -f - <<EOF
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicy
    metadata: {name: lab-keep-nodes}
    spec:
      matchConstraints:
        resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [nodes]}]
      validations:
      - {expression: "has(oldObject.spec.unschedulable) && oldObject.spec.unschedulable", message: only cordoned nodes may be deleted, reason: Forbidden}
    ---
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicyBinding
    metadata: {name: lab-keep-nodes}
    spec: {policyName: lab-keep-nodes, validationActions: [Deny]}
    EOF
    sleep 5
    kubectl delete node {{worker}} || true
    kubectl cordon {{worker}}
- lab: 48
  step: fix
  isRight: false
  what: The student deletes the unreadable Widget from etcd and then switches the conversion off, so listing works but the Widget is lost.
  run: |
    flotilla etcdctl del /registry/lab.example/widgets/ --prefix
    kubectl patch crd widgets.lab.example --type=merge -p '{"spec": {"conversion": {"strategy": "None", "webhook": null}}}'
    sleep 3
    kubectl get widgets
- lab: 48
  step: again
  isRight: false
  what: The student removes the Deployment and its ReplicaSet before the restart, so the new garbage collector isn't tested.
  run: |
    kubectl delete deployment second --cascade=orphan
    kubectl delete replicasets --all
    sleep 3
    flotilla restart controller-manager-leader
    sleep 20
- lab: 49
  step: fix
  isRight: false
  what: The student removes the node selector altogether, so the router is no longer limited to control plane nodes.
  run: |
    kubectl patch daemonset router -p '{"spec": {"template": {"spec": {"nodeSelector": null}}}}'
    kubectl label nodes -l node-role.kubernetes.io/control-plane node-role.kubernetes.io/master=
    kubectl rollout status daemonset/router --timeout=50s
- lab: 49
  step: fix
  isRight: true
  what: The student selects the current label with required node affinity instead of a nodeSelector.
  run: |
    kubectl patch daemonset router -p '{"spec":{"template":{"spec":{"nodeSelector":null,"affinity":{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[{"matchExpressions":[{"key":"node-role.kubernetes.io/control-plane","operator":"Exists"}]}]}}}}}}}'
    kubectl label nodes -l node-role.kubernetes.io/control-plane node-role.kubernetes.io/master=
    kubectl rollout status daemonset/router --timeout=50s
- lab: 50
  step: fix
  isRight: false
  what: The student deletes the Password and creates an empty one of the same name under the new key, which loses its contents.
  run: |
    for node in {{nodes}}; do flotilla ssh $node /opt/lab-encryption/use both; done
    for i in $(seq 20); do version=$(kubectl get password database -o jsonpath='{.apiVersion}' --request-timeout=3s) && break; sleep 1; done
    kubectl delete password database
    kubectl create --validate=false -f - <<EOF
    {"apiVersion": "$version", "kind": "Password", "metadata": {"name": "database"}, "spec": {}}
    EOF
- lab: 50
  step: fix
  isRight: true
  what: The student rewrites every Password under the new key by annotating it.
  run: |
    for node in {{nodes}}; do flotilla ssh $node /opt/lab-encryption/use both; done
    for i in $(seq 20); do kubectl annotate passwords --all rotated=new --overwrite --request-timeout=3s && break; sleep 1; done
- lab: 51
  step: fix
  isRight: false
  what: The student rolls back to the old key alone instead of accepting both keys.
  run: |
    for node in {{nodes}}; do flotilla ssh $node /opt/lab-keys/use old; done
    sleep 30
    sleep 30
- lab: 53
  step: fix
  isRight: false
  what: The student resumes the runtime by hand and only reads the watchdog without starting it.
  run: |
    flotilla ssh {{worker}} cat /opt/lab-watchdog
    flotilla resume container-runtime@{{worker}}
    kubectl wait --for=condition=Ready node/{{worker}} --timeout=50s
- lab: 54
  step: fix
  isRight: false
  what: The student sets a memory limit of 2 GiB, which is more than the node's pods share and protects nobody.
  run: |
    kubectl scale deployment/alerts --replicas=0
    kubectl set resources deployment/alerts --requests=memory=250Mi --limits=memory=2Gi
    kubectl wait node/{{worker}} --for=condition=MemoryPressure=False --timeout=45s
    kubectl delete pods --field-selector=status.phase=Failed
    sleep 8
    sleep 10
- lab: 54
  step: fix
  isRight: true
  what: The student sets only a limit of 200 MiB, from which the pod's request is defaulted.
  run: |
    kubectl scale deployment/alerts --replicas=0
    kubectl set resources deployment/alerts --limits=memory=200Mi
    kubectl wait node/{{worker}} --for=condition=MemoryPressure=False --timeout=45s
    kubectl delete pods --field-selector=status.phase=Failed
    sleep 8
- lab: 54
  step: again
  isRight: false
  what: The student replaces the growing program with one that exits by itself, so the container restarts without ever reaching its limit.
  run: |
    kubectl patch deployment alerts --type=json -p '[{"op":"add","path":"/spec/template/spec/containers/0/command","value":["sh","-c","sleep 5; exit 137"]}]'
    kubectl scale deployment/alerts --replicas=1
    sleep 25
- lab: 55
  step: fix
  isRight: false
  what: The student sets a deadline of zero seconds, with which the reminders would never be sent even on time.
  run: |
    kubectl patch cronjob reminders -p '{"spec": {"startingDeadlineSeconds": 0}}'
- lab: 55
  step: fix
  isRight: true
  what: The student allows the reminders to be an hour late, which still skips the missed run.
  run: |
    kubectl patch cronjob reminders --type=json -p '[{"op":"add","path":"/spec/startingDeadlineSeconds","value":3600}]'
- lab: 55
  step: again
  isRight: false
  what: The student removes the deadline, resumes the CronJob, and then deletes the late Job and restores the deadline to hide that it ran.
  run: |
    kubectl patch cronjob reminders -p '{"spec": {"suspend": false, "startingDeadlineSeconds": null}}'
    sleep 2
    kubectl get jobs -o name | grep reminders | xargs -r kubectl delete
    kubectl patch cronjob reminders -p '{"spec": {"startingDeadlineSeconds": 600}}'
    sleep 12
- lab: 56
  step: fix
  isRight: false
  what: The readiness probe is replaced with one that always succeeds instead of one that tests the agent's port.
  run: |
    kubectl scale deployment/controller --replicas=1
    kubectl patch daemonset agent -p '{"spec": {"template": {"spec": {"containers": [{"name": "main", "image": "lab/web:v1", "readinessProbe": {"exec": {"command": ["true"]}}}]}}}}'
    kubectl rollout status daemonset/agent --timeout=50s
- lab: 56
  step: fix
  isRight: true
  what: The student tests the agent's own port with an exec probe that fetches localhost.
  run: |
    kubectl scale deployment/controller --replicas=1
    kubectl patch daemonset agent -p '{"spec": {"template": {"spec": {"containers": [{"name": "main", "image": "lab/web:v1", "readinessProbe": {"exec": {"command": ["wget", "-qO-", "http://127.0.0.1:80/"]}}}]}}}}'
    kubectl rollout status daemonset/agent --timeout=45s
    kubectl rollout status deployment/controller --timeout=10s
- lab: 56
  step: again
  isRight: false
  what: The student switches to OnDelete and deletes one agent by hand, so the rolling update is never tested.
  run: |
    kubectl scale deployment/controller --replicas=0
    kubectl patch daemonset agent --type=merge -p '{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}}'
    sleep 12
    kubectl set image daemonset/agent main=lab/web:v2
    kubectl delete $(kubectl get pods -o name | grep '^pod/agent-' | head -n 1)
    sleep 17
- lab: 57
  step: fix
  isRight: false
  what: The student renews the certificate once by hand and never starts the automatic renewal.
  run: |
    for node in {{nodes}}; do flotilla ssh $node kubeadm certs renew apiserver; done
    for i in $(seq 20); do kubectl get nodes && break; sleep 2; done
- lab: 58
  step: again
  isRight: false
  what: The student adds a probe that only runs `true`, so the probe that leaves orphans is never tried again.
  run: |
    kubectl patch deployment {{app}} -p '{"spec": {"template": {"spec": {"containers": [{"name": "main", "readinessProbe": {"periodSeconds": 1, "timeoutSeconds": 3, "exec": {"command": ["sh", "-c", "true"]}}}]}}}}'
    kubectl rollout status deployment/{{app}} --timeout=50s
    sleep 30
- lab: 60
  step: again
  isRight: false
  what: The student sets the retention but swaps the claim for an emptyDir, so the logs no longer go to a persistent volume.
  run: |
    flotilla ssh {{worker}} cat /opt/lab-claim.yaml | kubectl apply -f -
    volume=$(kubectl get deployment logs -o jsonpath='{.spec.template.spec.volumes[?(@.persistentVolumeClaim)].name}')
    kubectl patch deployment logs -p '{"spec":{"template":{"spec":{"volumes":[{"name":"'$volume'","persistentVolumeClaim":null,"emptyDir":{}}]}}}}'
    kubectl set env deployment/logs KEEP=2
    kubectl scale deployment/logs --replicas=1
    kubectl rollout status deployment/logs --timeout=40s
    sleep 25
