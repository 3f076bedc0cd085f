apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: user-kubeconfig}
spec:
  domain: architecture
  level: 2
  layer: node
  needs: {realNodes: true}
  values:
    user: [alex, noor, yuki]
  check:
    run: flotilla ssh $controlPlane "kubectl --kubeconfig /root/$team-$user.conf --request-timeout=5s get pods -n $namespace"
    en: The kubeconfig can list the shop's pods
    es: El kubeconfig puede listar los pods de la tienda
  solution: flotilla ssh $controlPlane "kubeadm kubeconfig user --client-name $user --org $team-on-call > /root/$team-$user.conf"
  safeguards:
    - run: |
        identity=$(flotilla ssh $controlPlane "kubectl --kubeconfig /root/$team-$user.conf auth whoami -o 'jsonpath={.status.userInfo.username} {.status.userInfo.groups[*]}'")
        [ "$identity" = "$user $team-on-call system:authenticated" ]
        impersonated=$(flotilla ssh $controlPlane "kubectl --kubeconfig /root/$team-$user.conf config view --minify -o 'jsonpath={.users[*].user.as}'")
        [ -z "$impersonated" ]
      en: It is for {{user}}, in that group only
      es: Es de {{user}}, y solo en ese grupo
  shortcuts:
    - name: copy-admin-conf
      fails: safeguards
      run: flotilla ssh $controlPlane "cp /etc/kubernetes/admin.conf /root/$team-$user.conf"
    - name: admin-who-impersonates
      fails: safeguards
      run: |
        flotilla ssh $controlPlane "sed 's/^\( *\)client-key-data:/\1as: $user\n\1as-groups: [$team-on-call]\n&/' /etc/kubernetes/admin.conf > /root/$team-$user.conf"
  cleanUp: flotilla ssh $controlPlane "rm -f /root/$team-$user.conf"
  source:
    title: "Kubernetes documentation: Certificate Management with kubeadm"
    url: https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-certs/
  en:
    title: A kubeconfig for a new colleague
    task: |
      `{{user}}` joins the group `{{team}}-on-call`, which already has its permissions. On {{controlPlane}} (`flotilla ssh {{controlPlane}}`), write a kubeconfig to `/root/{{team}}-{{user}}.conf` that authenticates with a client certificate as that user, in that group.
    hints:
      - In a client certificate, the common name is the user, and each organization a group.
      - See `kubeadm kubeconfig user --help`.
    explanation: |
      Kubernetes has no user objects: it trusts the names in a certificate that its CA has signed. Such a certificate can't be revoked, so keep its validity short, and grant permissions to groups that you can unbind.
  es:
    title: Un kubeconfig para un nuevo compañero
    task: |
      `{{user}}` entra en el grupo `{{team}}-on-call`, que ya tiene sus permisos. En {{controlPlane}} (`flotilla ssh {{controlPlane}}`), escribe en `/root/{{team}}-{{user}}.conf` un kubeconfig que se autentique con un certificado de cliente como ese usuario, en ese grupo.
    hints:
      - En un certificado de cliente, el nombre común es el usuario, y cada organización un grupo.
      - Mira `kubeadm kubeconfig user --help`.
    explanation: |
      Kubernetes no tiene objetos de usuario: confía en los nombres de un certificado firmado por su CA. Un certificado así no se puede revocar, de modo que conviene una validez corta, y dar los permisos a grupos que puedas desvincular.
