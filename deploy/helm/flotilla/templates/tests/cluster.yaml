{{- /* `helm test` asks the cluster in the pod whether its nodes are Ready, and reaches its API through the Service. */ -}}
{{- $name := printf "%s-test" (include "flotilla.fullname" .) -}}
{{- $pod := printf "%s-0" (include "flotilla.fullname" .) -}}
{{- $service := printf "%s_SERVICE_HOST" (include "flotilla.fullname" . | upper | replace "-" "_") -}}
{{- range $kind := .Values.classroom.enabled | ternary list (list "ServiceAccount" "Role" "RoleBinding" "Pod") }}
---
apiVersion: {{ get (dict "ServiceAccount" "v1" "Pod" "v1") $kind | default "rbac.authorization.k8s.io/v1" }}
kind: {{ $kind }}
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace }}
  labels: { app.kubernetes.io/instance: {{ $.Release.Name }}, app.kubernetes.io/component: test }
  annotations:
    helm.sh/hook: test
    helm.sh/hook-weight: {{ eq $kind "Pod" | ternary "1" "0" | quote }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- if eq $kind "Role" }}
rules:
  - { apiGroups: [""], resources: [pods], resourceNames: [{{ $pod }}], verbs: [get] }
  - { apiGroups: [""], resources: [pods/exec], resourceNames: [{{ $pod }}], verbs: [create, get] }
{{- else if eq $kind "RoleBinding" }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects: [{ kind: ServiceAccount, name: {{ $name }}, namespace: {{ $.Release.Namespace }} }]
{{- else if eq $kind "Pod" }}
spec:
  serviceAccountName: {{ $name }}
  restartPolicy: Never
  {{- with $.Values.imagePullSecrets }}
  imagePullSecrets: {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    - name: test
      image: {{ include "flotilla.image" $ }}
      imagePullPolicy: {{ $.Values.image.pullPolicy }}
      # The image starts other programs than `up` as they are.
      args:
        - sh
        - -ec
        - |
          unset KUBECONFIG
          kubectl exec {{ $pod }} -- kubectl wait --for=condition=Ready node --all --timeout=5m
          kubectl exec {{ $pod }} -- flotilla kubeconfig --server https://${{ $service }}:6443 > /tmp/kubeconfig
          kubectl --kubeconfig /tmp/kubeconfig get nodes
{{- end }}
{{- end }}
