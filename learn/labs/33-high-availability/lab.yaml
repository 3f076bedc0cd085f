apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: high-availability}
spec:
  topic: installation
  level: advanced
  minutes: 30
  shows: nodes
  needs: {controlPlanes: 1, workers: 0, realNodes: true, createsHosts: true}
  setUp: |
    rm -f ha-created
    if [ -e "$FLOTILLA_HOME/ha-lab" ]; then
      echo "This lab creates the cluster ha-lab, which already exists." >&2
      exit 1
    fi
    touch ha-created
    flotilla up --name ha-lab --blank --control-planes 3 --workers 0 --runtime process
  cleanUp: |
    if [ -e ha-created ]; then flotilla down --name ha-lab; fi
    rm -f ha-created
  steps:
    - name: init
      command: flotilla ssh --name ha-lab cp1 kubectl --kubeconfig=/etc/kubernetes/admin.conf --request-timeout=3s get nodes --no-headers 2>/dev/null
      predict:
        - {name: ready, is: recorded.ready}
      record:
        - {name: ready, value: "!output.contains('NotReady')", when: "output.contains('control-plane')"}
      claims:
        - says: The node is `NotReady`
          run: |
            [ $ready = false ]
        - says: into the kubeconfigs
          run: |
            flotilla ssh --name ha-lab cp1 'grep -q "server: https://$(ip route show default | cut -d" " -f3):6443" /etc/kubernetes/admin.conf'

    - name: network
      command: flotilla ssh --name ha-lab cp1 kubectl --kubeconfig=/etc/kubernetes/admin.conf --request-timeout=3s get nodes --no-headers 2>/dev/null
      done: "output.contains(' Ready ')"
      claims:
        - says: wrote a CNI configuration to `/etc/cni/net.d`
          run: flotilla ssh --name ha-lab cp1 'ls /etc/cni/net.d' | grep -q conf

    - name: second
      command: flotilla ssh --name ha-lab cp1 kubectl --kubeconfig=/etc/kubernetes/admin.conf --request-timeout=3s get nodes --no-headers 2>/dev/null | grep -c ' Ready .*control-plane'
      done: int(output) >= 2
      ask:
        - {name: tolerated, is: "0"}
      blanks:
        JOIN: &join echo "$printedBefore" | tr -d '\\\n' | grep -o 'kubeadm join .* --certificate-key [0-9a-f]*'
      answers:
        tolerated: echo 0
      claims:
        - says: stored them in the Secret `kubeadm-certs`
          run: flotilla ssh --name ha-lab cp1 kubectl --kubeconfig=/etc/kubernetes/admin.conf get secret kubeadm-certs -n kube-system
        - says: "`init` has printed two `kubeadm join` commands"
          run: |
            [ $(echo "$printedBefore" | grep -c 'kubeadm join') = 2 ]

    - name: third
      command: flotilla ssh --name ha-lab cp1 kubectl --kubeconfig=/etc/kubernetes/admin.conf --request-timeout=3s get nodes --no-headers 2>/dev/null | grep -c ' Ready .*control-plane'
      done: output == '3'
      blanks:
        JOIN: *join
      claims:
        - says: Now etcd has three members
          run: |
            [ $(flotilla ssh --name ha-lab cp1 etcdctl --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key member list | grep -c started) = 3 ]

    - name: lose
      command: flotilla ssh --name ha-lab cp1 true 2>/dev/null || flotilla ssh --name ha-lab cp2 kubectl --kubeconfig=/etc/kubernetes/admin.conf --request-timeout=3s get configmap survivor -o name
      predict:
        - {name: works, is: recorded.works}
      record:
        - {name: works, value: "true", when: "output.contains('survivor')"}
