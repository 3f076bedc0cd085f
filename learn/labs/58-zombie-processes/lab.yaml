apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: zombie-processes}
spec:
  topic: outages
  level: intermediate
  minutes: 6
  shows: pods
  needs: {realNodes: true}
  images: [web]
  values:
    app: [shop, news, mail, wiki]
  observe: [pods, nodes]
  setUp: |
    : > worker
    # With containerd, the kubelet can't limit a pod's processes. With the host's Docker, the node's ps doesn't list them.
    if flotilla status -o json | grep -Eq '"runtime": *"containerd"|"dockerEndpoint": *"[^"]'; then
      echo "This lab needs a cluster under Docker Compose, or one from: flotilla up --name process --runtime process" >&2
      exit 1
    fi

    # Its kubelet will limit the processes of pods, so the worker must have none of the user's.
    busy=" $(kubectl get pods -A --field-selector=metadata.namespace!=kube-system -o jsonpath='{.items[*].spec.nodeName}') "
    for node in $(kubectl get nodes -l '!node-role.kubernetes.io/control-plane' --field-selector=spec.unschedulable=false -o jsonpath='{.items[*].metadata.name}'); do
      case $busy in *" $node "*) ;; *) echo $node > worker ;; esac
    done
    worker=$(cat worker)
    [ -n "$worker" ] || { echo "This lab needs a worker that only has pods of kube-system. Drain and uncordon one." >&2; exit 1; }

    flotilla ssh $worker "echo KUBELET_EXTRA_ARGS=--pod-max-pids=60 > /opt/lab-kubelet.env
      printf '[Service]\nEnvironmentFile=/opt/lab-kubelet.env\n' > /etc/systemd/system/kubelet.service.d/90-lab.conf
      systemctl daemon-reload && systemctl restart kubelet"
    kubectl apply -f - <<EOF
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: $app}
    spec:
      strategy: {type: Recreate}
      selector: {matchLabels: {app: $app}}
      template:
        metadata: {labels: {app: $app}}
        spec:
          nodeSelector: {kubernetes.io/hostname: $worker}
          terminationGracePeriodSeconds: 1
          # Like many servers, the first process never waits for children that it hasn't started.
          containers: [{name: main, image: "lab/web:v1", command: [sh, -c, "echo ok > /www/index.html; httpd -p 80 -h /www; exec sleep 86400"]}]
    EOF
    kubectl rollout status deployment/$app --timeout=120s
  cleanUp: |
    if [ -s worker ]; then
      flotilla ssh "$(cat worker)" 'rm -f /etc/systemd/system/kubelet.service.d/90-lab.conf /opt/lab-kubelet.env
        systemctl daemon-reload && systemctl restart kubelet'
    fi
  steps:
    - name: predict
      predict:
        - {name: pressure, is: recorded.pressure}
      record:
        - {name: worker, value: "pods[0].spec.nodeName"}

    - name: trigger
      command: &zombies flotilla ssh "$(cat worker)" ps -e -o stat,comm | grep -c '^Z.*timeout'
      record:
        - {name: probed, value: "true", when: &probed "pods.size() == 1 && pods.ready() == 1 && pods[0].spec.containers[0].readinessProbe.exec.command.exists(word, word.contains('timeout'))"}
        - {name: seconds, value: now - at.probed, when: "pods.ready() == 0 && int(output) > 40", compare: 10}
        - {name: zombies, value: int(output)}
        - {name: restarts, value: "pods[0].status.containerStatuses[0].restartCount", compare: exact}
        - {name: pressure, value: "nodes.named(recorded.worker).is('PIDPressure')", compare: exact}

    - name: fix
      done: "pods.size() == 1 && pods.ready() == 1 && pods[0].spec.shareProcessNamespace && !has(pods[0].spec.containers[0].readinessProbe)"

    - name: again
      command: *zombies
      record:
        - {name: probedAgain, value: "true", when: *probed}
        - {name: zombiesAgain, value: int(output), when: now > at.probedAgain + recorded.seconds + 5.0}
        - {name: stillReady, value: pods.ready() == 1, compare: exact}
      done: recorded.stillReady
      claims:
        - says: process 1 is the pod's `pause` process, which collects orphans
          run: |
            [ "$(kubectl exec deployment/$app -- cat /proc/1/comm)" != sleep ]
            [ $zombiesAgain -lt 5 ]
