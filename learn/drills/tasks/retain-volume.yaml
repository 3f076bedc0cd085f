apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: retain-volume}
spec:
  domain: storage
  level: 1
  layer: cluster
  values:
    label: [critical, regulated, archive]
  check:
    run: |
      volume=$(field pvc/data-$db-0 '{.spec.volumeName}')
      [ "$(field pv/$volume '{.spec.persistentVolumeReclaimPolicy} {.metadata.labels.data}')" = "Retain $label" ]
    en: The volume of the orders is labeled, and would outlive its claim
    es: El volumen de los pedidos está etiquetado, y sobreviviría a su reclamación
  solution: |
    volume=$(kubectl get pvc data-$db-0 -o 'jsonpath={.spec.volumeName}')
    kubectl patch pv $volume -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'
    kubectl label pv $volume data=$label
  shortcuts:
    - name: label-the-claim
      fails: symptoms
      run: kubectl label pvc data-$db-0 data=$label
  cleanUp: reclaim_volume data-$db-0
  source:
    title: "Kubernetes documentation: Change the Reclaim Policy of a PersistentVolume"
    url: https://kubernetes.io/docs/tasks/administer-cluster/change-pv-reclaim-policy/
  en:
    title: Protecting a volume from deletion
    task: |
      If somebody deleted the claim of `{{db}}`, Kubernetes would erase the orders. Make their volume outlive its claim, and give that volume the label `data={{label}}`.
    hints:
      - Look at the RECLAIM POLICY column of `kubectl get pv`.
      - The StorageClass only sets the policy of new volumes. Change the PersistentVolume itself.
    explanation: |
      With `Delete`, the provisioner erases a volume when its claim is deleted. With `Retain`, the volume becomes Released and keeps its data, and an administrator can bind it again by removing its `claimRef`.
  es:
    title: Proteger un volumen del borrado
    task: |
      Si alguien eliminara la reclamación de `{{db}}`, Kubernetes borraría los pedidos. Haz que su volumen sobreviva a la reclamación, y pon a ese volumen la etiqueta `data={{label}}`.
    hints:
      - Mira la columna RECLAIM POLICY de `kubectl get pv`.
      - La StorageClass solo fija la política de los volúmenes nuevos. Cambia el propio PersistentVolume.
    explanation: |
      Con `Delete`, el aprovisionador borra un volumen cuando se elimina su reclamación. Con `Retain`, el volumen pasa a Released y conserva sus datos, y un administrador puede volver a vincularlo quitando su `claimRef`.
