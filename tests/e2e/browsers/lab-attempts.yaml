# What students might type instead of a step's commands, written from the labs' texts alone.
- lab: 2
  step: create
  isRight: false
  what: Only the server mounts the volume, so the two containers share no files.
  run: |
    kubectl apply -f - <<EOF
    apiVersion: v1
    kind: Pod
    metadata: {name: pair}
    spec:
      terminationGracePeriodSeconds: 0
      volumes: [{name: notes, emptyDir: {}}]
      containers:
      - name: server
        image: lab/web:v1
        command: [httpd, -f, -p, "{{port}}", -h, /notes]
        volumeMounts: [{name: notes, mountPath: /notes}]
      - name: writer
        image: lab/web:v1
        command: [sleep, "100000"]
    EOF
- lab: 3
  step: remove
  isRight: true
  what: A JSON patch removes the same label from one pod.
  run: |
    kubectl patch $(kubectl get pods -l app={{app}} -o name | head -1) --type=json -p '[{"op":"remove","path":"/metadata/labels/app"}]'
- lab: 3
  step: return
  isRight: false
  what: Deleting the orphan restores the pod count without putting the label back or any adoption.
  run: |
    kubectl delete pod {{orphan}} --wait=false
- lab: 5
  step: connect
  isRight: true
  what: kubectl create service yields the same selectors, ports and types as expose.
  run: |
    kubectl create service clusterip redis --tcp=6379:6379
    kubectl create service clusterip rng --tcp=80:80
    kubectl create service clusterip hasher --tcp=80:80
    kubectl create service nodeport webui --tcp=80:80
- lab: 6
  step: update
  isRight: false
  what: The Deployment is deleted and recreated at v2, with downtime and no rolling update, probe or history.
  run: |
    kubectl delete deployment {{app}}
    kubectl create deployment {{app}} --image=lab/web:v2 --replicas=3
- lab: 6
  step: undo
  isRight: true
  what: Setting the image to v2 restores the previous template and reuses its ReplicaSet, just as undo does.
  run: |
    kubectl set image deployment/{{app}} web=lab/web:v2
- lab: 7
  step: expose
  isRight: false
  what: The Service forwards to port 8080, on which no pod listens.
  run: |
    kubectl expose deployment {{app}} --port=80 --target-port=8080 --type=NodePort
- lab: 7
  step: headless
  isRight: false
  what: The headless Service selects the visitor pod instead of the application's pods.
  run: |
    kubectl expose deployment visitor --name={{app}}-pods --port=80 --cluster-ip=None
- lab: 7
  step: headless
  isRight: true
  what: A manifest creates the same headless Service, with a named port.
  run: |
    kubectl apply -f - <<EOF
    apiVersion: v1
    kind: Service
    metadata:
      name: {{app}}-pods
    spec:
      clusterIP: None
      selector:
        app: {{app}}
      ports: [{name: http, port: 80, targetPort: 80}]
    EOF
- lab: 8
  step: tolerate
  isRight: false
  what: It removes the taint from the nodes, opening them to all workloads, instead of tolerating it.
  run: |
    kubectl taint nodes -l node-role.kubernetes.io/control-plane {{taint}}-
- lab: 8
  step: tolerate
  isRight: true
  what: Equal with an empty value and NoSchedule tolerates exactly the control plane's taint.
  run: |
    kubectl patch daemonset {{app}} --type=json -p '[{"op":"add","path":"/spec/template/spec/tolerations","value":[{"key":"{{taint}}","operator":"Equal","effect":"NoSchedule"}]}]'
- lab: 9
  step: quota
  isRight: false
  what: It scales only up to the quota instead of to 8, so the quota never rejects a pod.
  run: |
    kubectl create quota small --hard=pods={{limit}}
    kubectl scale deployment {{app}} --replicas={{limit}}
- lab: 9
  step: quota
  isRight: true
  what: An object count quota on count/pods enforces the same limit.
  run: |
    kubectl create quota small --hard=count/pods={{limit}}
    sleep 2
    kubectl patch deployment {{app}} -p '{"spec":{"replicas":8}}'
- lab: 9
  step: allow
  isRight: false
  what: A ClusterRoleBinding lets the account read every namespace instead of only this one.
  run: |
    kubectl create clusterrolebinding reader --clusterrole=view --serviceaccount=lab-isolation:{{who}}
- lab: 9
  step: allow
  isRight: false
  what: It grants view to every service account in the cluster instead of the one account.
  run: |
    kubectl create rolebinding reader --clusterrole=view --group=system:serviceaccounts
- lab: 9
  step: allow
  isRight: false
  what: The account can list pods and not Secrets, but can also create and delete pods.
  run: |
    kubectl create role reader --verb='*' --resource=pods
    kubectl create rolebinding reader --role=reader --serviceaccount=lab-isolation:{{who}}
- lab: 9
  step: allow
  isRight: true
  what: It binds view in this namespace to the same account by its user name, under another binding name.
  run: |
    kubectl create rolebinding {{who}}-view --clusterrole=view --user=system:serviceaccount:lab-isolation:{{who}}
- lab: 9
  step: network
  isRight: false
  what: The request fails because egress is denied, while ingress from other namespaces stays open.
  run: |
    kubectl apply -f - <<EOF
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: {name: closed}
    spec: {podSelector: {}, policyTypes: [Egress]}
    EOF
- lab: 9
  step: network
  isRight: false
  what: The policy covers only the application's pods, so it is no default deny for the namespace.
  run: |
    kubectl apply -f - <<EOF
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: {name: closed}
    spec:
      podSelector:
        matchLabels:
          app: {{app}}
      policyTypes: [Ingress]
    EOF
- lab: 9
  step: network
  isRight: true
  what: An empty ingress list with defaulted policyTypes is the same default deny under another name.
  run: |
    kubectl apply -f - <<EOF
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: {name: default-deny-ingress}
    spec: {podSelector: {matchLabels: {}}, ingress: []}
    EOF
- lab: 10
  step: again
  isRight: false
  what: It deletes the claim and types the word into a fresh volume, so no data has survived.
  run: |
    kubectl delete persistentvolumeclaim {{claim}} --timeout=20s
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
          containers:
          - name: db
            image: lab/web:v1
            volumeMounts: [{name: data, mountPath: /data}]
      volumeClaimTemplates:
      - metadata: {name: data}
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Mi}}}
    EOF
    kubectl rollout status statefulset/db --timeout=30s
    kubectl exec db-0 -- sh -c 'echo {{word}} > /data/note'
- lab: 11
  step: restart
  isRight: false
  what: The value is hard-coded in the Deployment, which no longer takes it from the ConfigMap.
  run: |
    kubectl set env deployment/shop LANGUAGE={{language}}
- lab: 11
  step: restart
  isRight: true
  what: Deleting the pods also yields new containers that read the new value from the ConfigMap.
  run: |
    kubectl delete $(kubectl get pods -o name | grep '^pod/shop-') --wait=false
- lab: 19
  step: fence
  isRight: false
  what: Restarting the stale seller ends the double sales, but fencing is never turned on.
  run: |
    kubectl delete pod {{first}} --wait=false
- lab: 29
  step: decide
  isRight: false
  what: It force-deletes the pod instead of declaring the node out of service.
  run: |
    kubectl delete pod db-0 --force --grace-period=0
- lab: 29
  step: decide
  isRight: true
  what: The taint's value doesn't matter, and nodeshutdown is the one in upstream's documentation.
  run: |
    kubectl taint node {{lost}} node.kubernetes.io/out-of-service=nodeshutdown:NoExecute
- lab: 29
  step: again
  isRight: false
  what: The frozen node is declared out of service while it still has power and could wake up and write.
  run: |
    flotilla start {{lost}}
    kubectl taint node {{lost}} node.kubernetes.io/out-of-service-
    flotilla pause {{place}}
    kubectl wait --for=condition=Ready=Unknown node/{{place}} --timeout=120s
    kubectl taint node {{place}} node.kubernetes.io/out-of-service=fenced:NoExecute
- lab: 30
  step: open
  isRight: false
  what: Every namespace is labeled unguarded instead of only the webhook's own.
  run: |
    kubectl label namespace --all unguarded=for-now --overwrite
    kubectl rollout restart deployment/{{guard}}
- lab: 30
  step: open
  isRight: true
  what: The selector only tests for the label's key, and rescaling also makes the ReplicaSet retry.
  run: |
    kubectl patch namespace lab-webhook-deadlock -p '{"metadata":{"labels":{"unguarded":"true"}}}'
    n=$(kubectl get deployment {{guard}} -o jsonpath='{.spec.replicas}')
    kubectl scale deployment {{guard}} --replicas=0
    sleep 2
    kubectl scale deployment {{guard}} --replicas=$n
- lab: 35
  step: probe
  isRight: false
  what: The probe always succeeds, so pods still get requests before they listen.
  run: |
    kubectl patch deployment {{app}} -p '{"spec":{"template":{"spec":{"containers":[{"name":"web","readinessProbe":{"exec":{"command":["true"]},"periodSeconds":1}}]}}}}'
- lab: 35
  step: probe
  isRight: true
  what: A TCP probe also keeps a pod unready until it listens.
  run: |
    kubectl patch deployment {{app}} -p '{"spec":{"template":{"spec":{"containers":[{"name":"web","readinessProbe":{"tcpSocket":{"port":80},"periodSeconds":1}}]}}}}'
- lab: 35
  step: hook
  isRight: false
  what: The hook is added but the readiness probe is dropped, which reopens the gap at startup.
  run: |
    kubectl patch deployment {{app}} -p '{"spec":{"template":{"spec":{"containers":[{"name":"web","readinessProbe":null,"lifecycle":{"preStop":{"sleep":{"seconds":5}}}}]}}}}'
- lab: 35
  step: hook
  isRight: false
  what: The preStop hook returns at once, so SIGTERM is not delayed.
  run: |
    kubectl patch deployment {{app}} -p '{"spec":{"template":{"spec":{"containers":[{"name":"web","lifecycle":{"preStop":{"exec":{"command":["sh","-c","echo stopping"]}}}}]}}}}'
- lab: 35
  step: hook
  isRight: true
  what: An exec hook that sleeps for five seconds delays SIGTERM just as the sleep action does.
  run: |
    kubectl patch deployment {{app}} -p '{"spec":{"template":{"spec":{"containers":[{"name":"web","lifecycle":{"preStop":{"exec":{"command":["sh","-c","sleep 5"]}}}}]}}}}'
- lab: 38
  step: parallel
  isRight: false
  what: Without parallelism the Job runs one pod at a time instead of two.
  run: |
    kubectl apply -f - <<EOF
    apiVersion: batch/v1
    kind: Job
    metadata: {name: resize}
    spec:
      completions: {{parts}}
      template:
        spec:
          restartPolicy: Never
          containers:
          - {name: main, image: "lab/web:v1", command: [sh, -c, "sleep 2; echo done"]}
    EOF
- lab: 38
  step: schedule
  isRight: false
  what: The schedule is hourly, and a Job started by hand stands in for the scheduled run.
  run: |
    kubectl create cronjob report --image=lab/web:v1 --schedule="1 * * * *" -- date
    kubectl create job report-now --from=cronjob/report
- lab: 38
  step: schedule
  isRight: true
  what: "*/1 in the minute field also means every minute."
  run: |
    kubectl create cronjob report --image=lab/web:v1 --schedule="*/1 * * * *" --restart=Never -- date
- lab: 38
  step: suspend
  isRight: false
  what: The Job by-hand is unrelated to the CronJob's template, so it tests nothing.
  run: |
    kubectl patch cronjob report -p '{"spec":{"suspend":true}}'
    kubectl create job by-hand --image=lab/web:v1 -- echo done
