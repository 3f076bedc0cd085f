apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: rotated-signing-key}
spec:
  topic: outages
  level: advanced
  minutes: 10
  shows: workloads
  needs: {realNodes: true}
  images: [web]
  observe: [endpointslices]
  setUp: |
    flotilla status | sed -n 's/^kube-apiserver@\([a-z0-9]*\) .*/\1/p' > planes
    for node in $(cat planes); do
      if flotilla ssh $node ls /etc/kubernetes/pki | grep -q before-fault; then
        echo "A fault has replaced a key on $node. End it first: flotilla chaos stop --all" >&2
        exit 1
      fi
    done
    for node in $(cat planes); do
      flotilla ssh $node 'mkdir -m 700 /opt/lab-keys && cd /opt/lab-keys && cp /etc/kubernetes/pki/sa.key old.key && cp /etc/kubernetes/pki/sa.pub old.pub'
      flotilla ssh $node 'cat > /opt/lab-keys/use && chmod +x /opt/lab-keys/use' <<'EOF'
    #!/bin/sh -e
    # Restarts this node's API server with other keys: old, new or next. It signs tokens with the first, and accepts those of all.
    cd /opt/lab-keys
    for key in "$1" "$@"; do [ -f "$key.pub" ] || { echo "usage: $0 old|new|next..." >&2; exit 2; }; done
    cat "$1.key" > /etc/kubernetes/pki/sa.key
    for key; do cat "$key.pub"; done > /etc/kubernetes/pki/sa.pub

    # The manifest is taken away for a moment. If only the container were stopped, the kubelet would wait longer before each start.
    manifest=/etc/kubernetes/manifests/kube-apiserver.yaml
    trap 'mv /opt/kube-apiserver.yaml $manifest' EXIT
    trap exit HUP INT TERM
    mv $manifest /opt
    sleep 1
    crictl -r unix:///run/cri.sock ps -q --name '^kube-apiserver$' | xargs -r crictl -r unix:///run/cri.sock stop -t 1 >/dev/null
    sleep 3
    mv /opt/kube-apiserver.yaml $manifest
    trap - EXIT
    timeout 90 sh -c 'until curl -ksf https://127.0.0.1:6443/readyz >/dev/null; do sleep 0.5; done'
    echo "$*" > in-use
    EOF
    done
    # Not every node has openssl, so kubeadm generates the keys. The API server takes a public key from a certificate, too.
    for key in new next; do
      config=$(flotilla ssh cp1 kubeadm kubeconfig user --client-name lab-nobody --validity-period 1s)
      for node in $(cat planes); do
        echo "$config" | sed -n 's/^ *client-key-data: //p' | flotilla ssh $node "base64 -d > /opt/lab-keys/$key.key"
        echo "$config" | sed -n 's/^ *client-certificate-data: //p' | flotilla ssh $node "base64 -d > /opt/lab-keys/$key.pub"
      done
    done
    kubectl create deployment web --image=lab/web:v1
    kubectl expose deployment web --name=first --port=80
    kubectl rollout status deployment/web --timeout=120s
  # The API servers sign with the cluster's own key again. The lab's public keys stay, for the tokens that were issued meanwhile.
  cleanUp: |
    for node in $(cat planes); do
      flotilla ssh $node 'cd /opt/lab-keys || exit 0
        set -e
        if ! cmp -s old.pub /etc/kubernetes/pki/sa.pub; then ./use old new next; fi
        rm -r /opt/lab-keys'
    done
  steps:
    - name: predict
      predict:
        - {name: first, is: recorded.firstWorks}
        - {name: second, is: recorded.secondWorks}
      record:
        - {name: nodes, value: "components.filter(c, c.component == 'kube-apiserver').map(c, c.node).join(' ')"}

    - name: trigger
      command: |
        for node in $(cat planes); do flotilla ssh $node grep -qx new /opt/lab-keys/in-use; done
        kubectl get services -o jsonpath='{range .items[*]}{.metadata.name} {.spec.clusterIP}{"\n"}{end}' | while read -r name address; do
          if flotilla ssh cp1 curl -sm 2 $address </dev/null >/dev/null; then echo "$name works"; else echo "$name fails"; fi
        done
        kubectl -n kube-system get daemonset kube-proxy -o jsonpath='{.status.numberUnavailable}' | grep -q . || echo healthy
      record:
        - {name: published, value: "true", when: "endpointslices.exists(s, s.metadata.name.startsWith('second') && s.endpoints.size() > 0)"}
        - {name: secondWorks, value: "output.contains('second works')", when: "now > at.published + 15.0 && output.contains('second')", compare: exact}
        - {name: firstWorks, value: "output.contains('first works')", compare: exact}
        - {name: healthy, value: "output.contains('healthy')", compare: exact}
      ask:
        - {name: responds, is: recorded.secondWorks}
      mayFail: [get service second]
      answers:
        responds: |
          if echo "$printed" | grep -q '^curl: '; then echo no; else echo yes; fi
      claims:
        - says: Its log says `Unauthorized`
          run: kubectl -n kube-system logs daemonset/kube-proxy | grep -q Unauthorized
        - says: the DNS server doesn't know the name
          run: kubectl exec deployment/web -- nslookup -type=a second.$namespace.svc.cluster.local | grep -q NXDOMAIN

    - name: fix
      command: |
        for node in $(cat planes); do flotilla ssh $node cat /opt/lab-keys/in-use | grep -q '^new .*old'; done
        flotilla ssh cp1 curl -sm 2 "$(kubectl get service second -o jsonpath='{.spec.clusterIP}')"
      done: output.startsWith('v1')
      mayFail: [curl]

    - name: again
      command: |
        for node in $(cat planes); do flotilla ssh $node grep -q ^next /opt/lab-keys/in-use; done
        address=$(kubectl get service third -o jsonpath='{.spec.clusterIP}')
        if flotilla ssh cp1 curl -sm 2 $address >/dev/null; then echo works; else echo fails; fi
      record:
        - {name: publishedAgain, value: "true", when: "endpointslices.exists(s, s.metadata.name.startsWith('third') && s.endpoints.size() > 0)"}
        - {name: thirdWorks, value: "true", when: output == 'works', compare: exact}
      mayFail: [curl]
