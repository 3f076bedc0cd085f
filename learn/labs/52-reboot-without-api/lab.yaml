apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: reboot-without-api}
spec:
  topic: outages
  level: intermediate
  minutes: 10
  shows: nodes
  needs: {realNodes: true}
  images: [web]
  setUp: |
    : > worker
    worker=$(kubectl get nodes -l '!node-role.kubernetes.io/control-plane' --field-selector=spec.unschedulable=false -o jsonpath='{.items[0].metadata.name}')
    echo $worker > worker
    kubectl run till --image=lab/web:v1 --overrides='{"spec": {"nodeName": "'$worker'"}}'
    kubectl wait --for=condition=Ready pod/till --timeout=120s
    flotilla ssh $worker 'cat > /opt/lab-static-till.yaml' <<EOF
    apiVersion: v1
    kind: Pod
    metadata: {name: static-till, namespace: $namespace}
    spec:
      hostNetwork: true
      terminationGracePeriodSeconds: 1
      containers: [{name: static-till, image: "lab/web:v1", command: [httpd, -f, -p, "8088", -h, /www]}]
    EOF
  cleanUp: |
    [ -s worker ] || exit 0
    flotilla ssh "$(cat worker)" rm -f /opt/lab-static-till.yaml /etc/kubernetes/manifests/lab-static-till.yaml
  steps:
    - name: predict
      command: cat worker
      predict:
        - {name: crash, is: recorded.restarted}
        - {name: reboot, is: recorded.started}
      record:
        - {name: worker, value: output}
        - {name: planes, value: "nodeStatuses.filter(n, n.role == 'control-plane').map(n, n.name).join(' ')"}

    - name: crash
      # Three lines: the node's boot ID, and the IDs of the two containers if they are running.
      command: &state |
        flotilla ssh "$(cat worker)" 'set -e
          till=$(crictl ps -q --name ^till$); static=$(crictl ps -q --name ^static-till$)
          cat /proc/sys/kernel/random/boot_id; echo "till=$till"; echo "static=$static"'
      record:
        - {name: container, value: "output.split('\\n')[1]", when: "output.matches('till=\\\\w')"}
        - {name: down, value: "true", when: "nodeStatuses.all(n, n.role != 'control-plane' || n.state != 'running')"}
        - {name: stopped, value: "true", when: "output.split('\\n')[1] != recorded.container"}
        - {name: restarted, value: "output.matches('till=\\\\w')", when: "output.matches('till=\\\\w') || now > at.stopped + 30.0", compare: exact}
      mayFail: [kubectl get pods]

    - name: reboot
      command: *state
      record:
        - {name: boot, value: "output.split('\\n')[0]", when: "output.contains('till=')"}
        - {name: rebooted, value: "output.split('\\n')[0]", when: "output.contains('till=') && !output.startsWith(recorded.boot)"}
        - {name: started, value: "output.matches('till=\\\\w')", when: now > at.rebooted + 20.0, compare: exact}
      ask:
        - {name: runs, is: recorded.started}
      waitBefore:
        crictl ps: '[ -n "$rebooted" ]'
      answers:
        runs: |
          if echo "$printed" | grep -q 'Running *till'; then echo yes; else echo no; fi
      claims:
        - says: Its kubelet is running
          run: flotilla ssh $worker systemctl is-active kubelet

    - name: fix
      command: *state
      done: output.matches('static=\\w')

    - name: again
      command: *state
      record:
        - {name: lastBoot, value: "output.split('\\n')[0]", when: "output.contains('till=')"}
        - {name: rebootedAgain, value: "true", when: "output.contains('till=') && !output.startsWith(recorded.lastBoot)"}
        - {name: staticStarted, value: "true", when: "output.matches('static=\\\\w')", compare: exact}
        - {name: startedAgain, value: "output.matches('till=\\\\w')", compare: exact}
      ask:
        - {name: staticRuns, is: recorded.staticStarted}
      waitBefore:
        crictl ps: '[ -n "$staticStarted" ]'
      answers:
        staticRuns: |
          if echo "$printed" | grep -q 'Running *static-till'; then echo yes; else echo no; fi

    - name: recover
      command: *state
      done: output.matches('till=\\w')
