apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: two-leaders}
spec:
  minutes: 15
  needs: {controlPlanes: 3, workers: 0}
  steps:
    - name: find
      record:
        - {name: boss, value: controllerManagerLeader, when: controllerManagerLeader != ''}
      ask:
        - {name: boss, is: seen.boss}
      solution: |
        answer boss="$(flotilla status | sed -n 's/^kube-controller-manager@\([a-z0-9]*\) .*leader$/\1/p')"

    - name: predict
      predict:
        - {name: seconds, is: seen.takeover, within: 5}
        - {name: goesOn, is: seen.goesOn}
      solution: answer seconds=10 goesOn=no

    - name: pause
      record:
        - {name: asleep, value: "components.filter(c, c.component == 'kube-controller-manager' && c.state == 'paused')[0].machine"}
        - {name: second, value: controllerManagerLeader, when: "controllerManagerLeader != '' && controllerManagerLeader != seen.asleep"}
        - {name: takeover, value: at.second - at.asleep}
      solution: flotilla pause controller-manager-leader

    - name: wake
      record:
        - name: restarts
          value: "components.filter(c, c.component == 'kube-controller-manager' && c.machine == seen.asleep)[0].restarts"
        - name: ended
          value: "components.filter(c, c.component == 'kube-controller-manager' && c.machine == seen.asleep)[0].restarts - seen.restarts"
          when: "components.filter(c, c.component == 'kube-controller-manager' && c.machine == seen.asleep)[0].restarts > seen.restarts"
        - {name: goesOn, value: controllerManagerLeader == seen.asleep, when: controllerManagerLeader != ''}
      solution: flotilla resume "$(flotilla status | sed -n 's/^\(kube-controller-manager@[a-z0-9]*\) .* paused .*/\1/p')"
