apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: clock-jump}
spec:
  topic: outages
  level: intermediate
  minutes: 6
  shows: workloads
  needs: {realNodes: true}
  images: [web]
  observe: [pods]
  setUp: |
    [ "$(flotilla ssh cp1 uname -m)" = x86_64 ] ||
      { echo "This lab needs an x86-64 computer, because Flotilla can't shift an API server's clock on others." >&2; exit 1; }
    flotilla ssh cp1 'cat > /opt/lab-call && chmod +x /opt/lab-call' <<'EOF'
    #!/bin/sh
    # Calls this node's API server with the token on the standard input, and prints the HTTP status.
    curl -sk -m 5 -o /dev/null -w '%{http_code}\n' -H "Authorization: Bearer $(cat)" https://127.0.0.1:6443/api
    EOF
    kubectl create deployment before --image=lab/web:v1
    kubectl rollout status deployment/before --timeout=120s
  cleanUp: flotilla ssh cp1 rm -f /opt/lab-call
  steps:
    - name: predict
      predict:
        - {name: before, is: recorded.beforeStatus == '200'}
        - {name: during, is: recorded.duringStatus == '200'}
      record:
        - {name: nodes, value: "components.filter(c, c.component == 'kube-apiserver').map(c, c.node).join(' ')"}

    - name: trigger
      # A pod's age is <invalid> once the API server's clock is before its creation.
      command: |
        token=/var/run/secrets/kubernetes.io/serviceaccount/token
        kubectl get pods -l app=during | grep -q '<invalid>' || exit 0
        for app in before during; do kubectl exec deployment/$app -- cat $token | flotilla ssh cp1 /opt/lab-call; done
      record:
        - {name: corrected, value: "true", when: "output != ''"}
        - {name: beforeStatus, value: "output.split('\\n')[0]", when: "now > at.corrected + 15.0 && output.matches('^[0-9]{3}\\\\s[0-9]{3}$')", compare: exact}
        - {name: duringStatus, value: "output.split('\\n')[1]", compare: exact}
        - {name: ready, value: pods.ready() == 2, compare: exact}
      ask:
        - {name: status, is: int(recorded.duringStatus)}
      answers:
        status: echo "$printed" | grep -x '[0-9][0-9][0-9]' | tail -n 1
      claims:
        - says: service account token is not valid yet
          run: kubectl -n kube-system logs kube-apiserver-cp1 | grep -q 'service account token is not valid yet'

    - name: fix
      command: kubectl exec deployment/during -- cat /var/run/secrets/kubernetes.io/serviceaccount/token | flotilla ssh cp1 /opt/lab-call
      done: output == '200'

    - name: again
      command: |
        kubectl get pods -l app=again | grep -q '<invalid>' || exit 0
        kubectl exec deployment/again -- cat /var/run/secrets/kubernetes.io/serviceaccount/token | flotilla ssh cp1 /opt/lab-call
      record:
        - {name: againStatus, value: output, when: output == '200', compare: exact}
