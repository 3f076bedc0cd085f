apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: two-leaders}
spec:
  topic: api
  level: intermediate
  minutes: 15
  shows: nodes
  needs: {controlPlanes: 3, workers: 0}
  steps:
    - name: find
      record:
        - {name: boss, value: controllerManagerLeader, when: controllerManagerLeader != ''}
      ask:
        - {name: boss, is: recorded.boss}
      answers:
        boss: flotilla status | sed -n 's/^kube-controller-manager@\([a-z0-9]*\) .*leader$/\1/p'
      claims:
        - says: The Lease records its holder and the time of the last renewal
          run: kubectl get lease kube-controller-manager -n kube-system -o 'jsonpath={.spec.holderIdentity} {.spec.renewTime}' | grep -q "^$boss.* 2"

    - name: predict
      predict:
        - {name: seconds, is: recorded.takeover, within: 5, unit: seconds}
        - {name: goesOn, is: recorded.goesOn}

    - name: pause
      record:
        - {name: asleep, value: "components.filter(c, c.component == 'kube-controller-manager' && c.state == 'paused')[0].node"}
        - {name: second, value: controllerManagerLeader, when: "controllerManagerLeader != '' && controllerManagerLeader != recorded.asleep"}
        - {name: takeover, value: at.second - at.asleep}

    - name: wake
      record:
        - name: restarts
          value: "components.filter(c, c.component == 'kube-controller-manager' && c.node == recorded.asleep)[0].restarts"
        - name: ended
          value: "components.filter(c, c.component == 'kube-controller-manager' && c.node == recorded.asleep)[0].restarts - recorded.restarts"
          when: "components.filter(c, c.component == 'kube-controller-manager' && c.node == recorded.asleep)[0].restarts > recorded.restarts"
        - {name: goesOn, value: controllerManagerLeader == recorded.asleep, when: controllerManagerLeader != ''}
      claims:
        - says: it is now on standby
          run: |
            [ $goesOn = false ] && [ $ended -ge 1 ]
