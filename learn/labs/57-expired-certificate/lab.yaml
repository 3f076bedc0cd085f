apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: expired-certificate}
spec:
  topic: outages
  level: intermediate
  minutes: 8
  shows: nodes
  needs: {realNodes: true}
  images: [web]
  values:
    app: [shop, news, mail, wiki]
  setUp: |
    flotilla status | sed -n 's/^kube-apiserver@\([a-z0-9]*\) .*/\1/p' > planes
    for node in $(cat planes); do
      if flotilla ssh $node ls /etc/kubernetes/pki | grep -q before-fault; then
        echo "A fault has replaced a key on $node. End it first: flotilla chaos stop --all" >&2
        exit 1
      fi
    done
    for node in $(cat planes); do
      flotilla ssh $node 'mkdir -m 700 /opt/lab-certificate && cp -p /etc/kubernetes/pki/apiserver.crt /etc/kubernetes/pki/apiserver.key /opt/lab-certificate'
      flotilla ssh $node 'cat > /opt/lab-kubeadm.yaml' <<EOF
    apiVersion: kubeadm.k8s.io/v1beta4
    kind: ClusterConfiguration
    certificateValidityPeriod: 30s
    EOF
      flotilla ssh $node 'cat > /opt/lab-renewal && chmod +x /opt/lab-renewal' <<'EOF'
    #!/bin/sh
    # Renews the API server's certificate when it has less than a day left. It exits when this file is deleted.
    while [ -e "$0" ]; do
      kubeadm certs check-expiration | grep -Eq '^apiserver .* [0-9]+[dy] ' || kubeadm certs renew apiserver
      sleep 10
    done
    EOF
    done
    kubectl create deployment $app --image=lab/web:v1
    kubectl expose deployment $app --port=80 --type=NodePort
    kubectl rollout status deployment/$app --timeout=120s
  # The API servers get the certificates back that they had before the lab.
  cleanUp: |
    for node in $(cat planes); do
      flotilla ssh $node 'rm -f /opt/lab-renewal /opt/lab-kubeadm.yaml
        cd /opt/lab-certificate || exit 0
        set -e
        if [ -s apiserver.key ]; then cp -p apiserver.key apiserver.crt /etc/kubernetes/pki; fi
        rm -r /opt/lab-certificate'
    done
    for attempt in $(seq 60); do kubectl get --raw /readyz && break; sleep 1; done
  steps:
    - name: predict
      predict:
        - {name: site, is: recorded.siteAnswers}
        - {name: ready, is: recorded.nodesReady}
      record:
        - {name: nodes, value: "components.filter(c, c.component == 'kube-apiserver').map(c, c.node).join(' ')"}

    - name: trigger
      probes: [{name: site, everyMs: 500, http: {service: $app}}]
      # The nodes are read without verification, because a lab that is resumed now can't open a watch.
      command: |
        kubectl get --raw /readyz --request-timeout=3s 2>&1 | grep -o 'certificate has expired' || true
        kubectl get nodes --insecure-skip-tls-verify --request-timeout=3s --no-headers | awk '{ print "node " $2 }'
      record:
        - {name: expired, value: "true", when: "output.contains('expired')"}
        # Longer than the grace period for a node's heartbeats.
        - {name: nodesReady, value: "!output.contains('node NotReady')", when: "now > at.expired + 60.0 && output.contains('node ')", compare: exact}
        - {name: siteAnswers, value: probe.site.ok > 0 && probe.site.silence < 3.0, compare: exact}
      ask:
        - {name: shown, is: recorded.nodesReady}
      mayFail: [kubectl get nodes]
      answers:
        shown: |
          if echo "$printed" | grep -q ' Ready '; then echo yes; else echo no; fi
      claims:
        - says: "`<invalid>`"
          run: flotilla ssh cp1 kubeadm certs check-expiration | grep -q '^apiserver .*<invalid>'

    - name: fix
      command: |
        for node in $(cat planes); do flotilla ssh $node ps -e -o args | grep -c 'sh .*lab-renewal$' >/dev/null; done
        kubectl get --raw /readyz --request-timeout=3s 2>&1 | grep -o -e '^ok' -e 'certificate has expired'
      record:
        - {name: restarts, value: &restarts "components.filter(c, c.component == 'kube-apiserver').map(c, c.restarts)"}
        - {name: restartsAfter, value: *restarts, when: output == 'ok'}
        - {name: restarted, value: recorded.restartsAfter != recorded.restarts, compare: exact}

    - name: again
      # The first line changes with each new certificate.
      command: |
        flotilla ssh cp1 sha256sum /etc/kubernetes/pki/apiserver.crt
        kubectl get --raw /readyz --request-timeout=3s 2>&1 | grep -o 'certificate has expired'
      record:
        - {name: certificate, value: "output.split('\\n')[0]", when: "output != ''"}
        - {name: shortened, value: "true", when: "output != '' && !output.startsWith(recorded.certificate)"}
        - {name: expiredAgain, value: "output.contains('expired')", when: "output.contains('expired') || now > at.shortened + 35.0", compare: exact}
      done: "!recorded.expiredAgain"
