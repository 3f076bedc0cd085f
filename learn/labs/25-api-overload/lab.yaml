apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: api-overload}
spec:
  topic: outages
  level: advanced
  minutes: 10
  shows: workloads
  needs: {realNodes: true}
  images: [web]
  values:
    shop: [books, flowers, bikes, shoes, toys]
    agents: [10, 11, 12]
  observe: [pods, deployments, flowschemas, prioritylevelconfigurations]
  setUp: |
    kubectl apply -f - <<EOF
    # The team is limited to three concurrent requests, as if the API servers were at capacity.
    apiVersion: flowcontrol.apiserver.k8s.io/v1
    kind: PriorityLevelConfiguration
    metadata: {name: lab-team}
    spec:
      type: Limited
      limited:
        nominalConcurrencyShares: 1
        borrowingLimitPercent: 0
        limitResponse: {type: Queue, queuing: {queues: 1, handSize: 1, queueLengthLimit: 5}}
    ---
    apiVersion: flowcontrol.apiserver.k8s.io/v1
    kind: FlowSchema
    metadata: {name: lab-team}
    spec:
      priorityLevelConfiguration: {name: lab-team}
      matchingPrecedence: 1000
      rules:
      - subjects: [{kind: User, user: {name: ops}}, {kind: Group, group: {name: "system:serviceaccounts:$namespace"}}]
        resourceRules: [{verbs: ["*"], apiGroups: ["*"], resources: ["*"], clusterScope: true, namespaces: ["*"]}]
    ---
    apiVersion: flowcontrol.apiserver.k8s.io/v1
    kind: FlowSchema
    metadata: {name: lab-emergency}
    spec:
      priorityLevelConfiguration: {name: workload-high}
      matchingPrecedence: 2000
      rules:
      - subjects: [{kind: User, user: {name: ops}}]
        resourceRules: [{verbs: ["*"], apiGroups: ["*"], resources: ["*"], clusterScope: true, namespaces: ["*"]}]
    ---
    apiVersion: rbac.authorization.k8s.io/v1
    kind: RoleBinding
    metadata: {name: team}
    roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: admin}
    subjects: [{kind: User, name: ops}, {kind: ServiceAccount, name: default}, {kind: ServiceAccount, name: telemetry}]
    ---
    apiVersion: v1
    kind: ServiceAccount
    metadata: {name: telemetry}
    ---
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: scripts}
    data:
      # An agent is slow to process what it has listed. The list is larger than all buffers on the way, so the server has to wait.
      telemetry: |
        ask() { while true; do kubectl get --raw /api/v1/namespaces/$namespace/configmaps 2>/dev/null | { read -rn 1 && sleep 50; cat >/dev/null; }; done; }
        for list in 1 2 3 4; do ask & done
        wait
      shop: |
        httpd -p 80 -h /www
        while true; do
          if found="\$(timeout 3 kubectl get service stock -o jsonpath='{.spec.clusterIP}')"; then
            address="\$found"
            forget="\$((\$(date +%s) + 30))"
          fi
          if [ "\$(date +%s)" -lt "\${forget:-0}" ]; then wget -q -O /www/index.html "http://\$address"; else rm -f /www/index.html; fi
          sleep 2
        done
    ---
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: $shop}
    spec:
      selector: {matchLabels: {app: $shop}}
      template:
        metadata: {labels: {app: $shop}}
        spec:
          terminationGracePeriodSeconds: 0
          containers:
          - name: main
            image: lab/web:v1
            command: [sh, /scripts/shop]
            readinessProbe: {httpGet: {port: 80, path: /}, periodSeconds: 1, failureThreshold: 1}
            volumeMounts: [{name: kubectl, mountPath: /bin/kubectl}, {name: scripts, mountPath: /scripts}]
          volumes:
          - {name: kubectl, hostPath: {path: /opt/flotilla/programs/kubectl, type: File}}
          - {name: scripts, configMap: {name: scripts}}
    ---
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: telemetry}
    spec:
      replicas: 0
      selector: {matchLabels: {app: telemetry}}
      template:
        metadata: {labels: {app: telemetry}}
        spec:
          serviceAccountName: telemetry
          terminationGracePeriodSeconds: 0
          containers:
          - name: main
            image: lab/web:v1
            command: [sh, /scripts/telemetry]
            volumeMounts: [{name: kubectl, mountPath: /bin/kubectl}, {name: scripts, mountPath: /scripts}]
          volumes:
          - {name: kubectl, hostPath: {path: /opt/flotilla/programs/kubectl, type: File}}
          - {name: scripts, configMap: {name: scripts}}
    EOF
    for part in $(seq 10); do
      head -c 600000 /dev/urandom | base64 | kubectl create configmap catalog-$part --from-file=data=/dev/stdin
    done
    kubectl create deployment stock --image=lab/web:v1
    kubectl expose deployment stock --port=80
    kubectl expose deployment $shop --port=80 --type=NodePort
    kubectl rollout status deployment/stock --timeout=120s
    kubectl rollout status deployment/$shop --timeout=120s
  cleanUp: |
    kubectl delete flowschema/lab-team flowschema/lab-emergency flowschema/lab-telemetry \
      prioritylevelconfiguration/lab-team prioritylevelconfiguration/lab-telemetry --ignore-not-found
  steps:
    - name: predict
      predict:
        - {name: team, is: recorded.lockedAfter, within: 10, unit: seconds}
        - {name: site, is: recorded.darkAfter, within: 15, unit: seconds}

    - name: rollout
      probes: [{name: site, everyMs: 200, http: {service: $shop}}]
      # Whether the team gets a response from the API server.
      command: &team |
        if kubectl --as=ops get deployments --request-timeout=5s >/dev/null 2>&1; then echo yes; else echo no; fi
      record:
        - {name: open, value: output, when: "output == 'yes' && probe.site.ok > 0"}
        - {name: agents, value: "deployments.named('telemetry').spec.replicas", when: "deployments.named('telemetry').spec.replicas > 0"}
        - {name: locked, value: output, when: output == 'no', compare: exact}
        - {name: lockedAfter, value: at.locked - at.agents, compare: 15}
        - {name: silence, value: probe.site.silence, when: probe.site.silence > 2.0}
        - {name: darkAfter, value: at.silence - recorded.silence - at.agents, compare: 15}
      mayFail: [get deployments, curl]
      claims:
        - says: The shop was only down after
          run: |
            [ ${darkAfter%.*} -gt ${lockedAfter%.*} ]

    - name: queue
      ask:
        - {name: level, is: "'lab-team'"}
      mayFail: [--replicas=0]
      answers:
        level: echo "$printed" | awk '$1 == "lab-team" { print $2; exit }'
      claims:
        - says: Its user is in the group `kubeadm:cluster-admins`
          run: kubectl auth whoami | grep -q kubeadm:cluster-admins
        - says: agents keep it full
          run: if kubectl --as=ops get deployments --request-timeout=5s; then exit 1; fi

    - name: exempt
      command: *team
      record:
        - {name: entered, value: "deployments.named('telemetry').status.readyReplicas", when: output == 'yes'}
        - {name: lockedFor, value: at.entered - at.locked}

    - name: end
      probes: [{name: site, everyMs: 200, http: {service: $shop}}]
      record:
        - {name: again, value: "true", when: "deployments.named('telemetry').spec.replicas == 0 && probe.site.ok > 0"}
        - {name: outage, value: at.again - at.silence + recorded.silence}

    - name: isolate
      probes: [{name: site, everyMs: 200, http: {service: $shop}}]
      record:
        - {name: rolledOut, value: "true", when: "deployments.named('telemetry').status.readyReplicas >= my.agents"}
        # Longer than the shop's cache lasts.
        - {name: holds, value: probe.site.silence < 2.0, when: now > at.rolledOut + 40.0, compare: exact}
      # A flow schema names the agents, and no other one shares its limited priority level.
      done: >-
        probe.site.silence < 2.0 && flowschemas.exists(f,
        f.spec.rules.exists(r, r.subjects.exists(s, s.?serviceAccount.name.orValue(s.?user.name.orValue('')).endsWith('telemetry'))) &&
        prioritylevelconfigurations.named(f.spec.priorityLevelConfiguration.name).spec.type == 'Limited' &&
        flowschemas.exists_one(g, g.spec.priorityLevelConfiguration.name == f.spec.priorityLevelConfiguration.name))
      claims:
        - says: most of their requests are rejected
          run: |
            kubectl get --raw /metrics | grep '^apiserver_flowcontrol_rejected_requests_total.*priority_level="lab-telemetry"'
