apiVersion: flotilla.dev/v1alpha1
kind: Symptom
metadata: {name: api-down}
spec:
  # Only one cause needs the backup, so its presence says nothing.
  setUp: back_up_etcd
  cleanUp: on_control_planes 'rm -rf /var/lib/etcd-backup'
  check: {run: api_is_up, en: The Kubernetes API responds, es: La API de Kubernetes responde}
  tickets:
    - en: "`kubectl` fails or hangs for everybody, so nobody can deploy. `flotilla ssh {{controlPlane}}` still works. Each control plane node has the latest etcd backup in `/var/lib/etcd-backup`. Give `kubectl` a `--request-timeout=5s`."
      es: "`kubectl` falla o se cuelga para todo el mundo, así que nadie puede desplegar. `flotilla ssh {{controlPlane}}` sigue funcionando. Cada nodo del plano de control tiene la última copia de seguridad de etcd en `/var/lib/etcd-backup`. Usa `kubectl` con `--request-timeout=5s`."
    - en: "Alert: the cluster's API has failed its health check since the maintenance window. The runbook says: log in with `flotilla ssh {{controlPlane}}`; etcd backups are in `/var/lib/etcd-backup`; give `kubectl` a `--request-timeout=5s`."
      es: "Alerta: la API del clúster no supera su comprobación de estado desde la ventana de mantenimiento. El manual dice: entra con `flotilla ssh {{controlPlane}}`; las copias de seguridad de etcd están en `/var/lib/etcd-backup`; usa `kubectl` con `--request-timeout=5s`."
