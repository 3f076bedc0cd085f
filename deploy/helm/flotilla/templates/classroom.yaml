{{- if .Values.classroom.enabled }}
{{- $name := include "flotilla.fullname" . }}
{{- $key := (lookup "v1" "Secret" .Release.Namespace $name).data | default dict }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "flotilla.labels" . | nindent 4 }}
data:
  # The links of all students follow from it, so an upgrade keeps it.
  key: {{ $key.key | default (randAlphaNum 48 | b64enc) }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "flotilla.labels" . | nindent 4 }}
data:
  cluster.yaml: |
    {{- include "flotilla.student" . | nindent 4 }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "flotilla.labels" . | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "flotilla.labels" . | nindent 4 }}
rules:
  - { apiGroups: [flotilla.dev], resources: [classrooms], verbs: [get, list, watch] }
  - { apiGroups: [flotilla.dev], resources: [classrooms/status], verbs: [get, patch, update] }
  # Some clusters only let those name an owner who may set its finalizers.
  - { apiGroups: [flotilla.dev], resources: [classrooms/finalizers], verbs: [update] }
  - { apiGroups: [apps], resources: [statefulsets], verbs: [get, list, watch, create, patch, delete] }
  - { apiGroups: [""], resources: [configmaps], verbs: [get, list, watch, create, patch, delete] }
  # It reads them to check that it owns them.
  - { apiGroups: [""], resources: [services, secrets], verbs: [get, create, patch, delete] }
  - { apiGroups: [""], resources: [pods], verbs: [get, list, watch] }
  - { apiGroups: [""], resources: [events], verbs: [create, patch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "flotilla.labels" . | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects: [{ kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace }} }]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "flotilla.labels" . | nindent 4 }}
spec:
  replicas: 1
  selector:
    matchLabels: {{- include "flotilla.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "flotilla.selector" . | nindent 8 }}
      annotations:
        # The controller reads these files when it starts.
        checksum/template: {{ include "flotilla.student" . | sha256sum }}
    spec:
      serviceAccountName: {{ $name }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext: { runAsNonRoot: true, runAsUser: 65534, runAsGroup: 65534, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: classroom
          image: {{ include "flotilla.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - node
            - /opt/flotilla/dist/classroom.mjs
            - --kubernetes=https://$(KUBERNETES_SERVICE_HOST):$(KUBERNETES_SERVICE_PORT)
            - --namespace={{ .Release.Namespace }}
            - --template=/etc/flotilla/cluster.yaml
            - --key-file=/etc/flotilla-key/key
          ports:
            - { name: dashboard, containerPort: 8080 }
            - { name: health, containerPort: 8081 }
          livenessProbe: { httpGet: { port: health, path: /healthz }, periodSeconds: 20, timeoutSeconds: 5 }
          readinessProbe: { httpGet: { port: health, path: /healthz }, timeoutSeconds: 5 }
          resources: {{- toYaml .Values.classroom.resources | nindent 12 }}
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: template, mountPath: /etc/flotilla, readOnly: true }
            - { name: key, mountPath: /etc/flotilla-key, readOnly: true }
      volumes:
        - { name: template, configMap: { name: {{ $name }} } }
        - { name: key, secret: { secretName: {{ $name }} } }
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "flotilla.labels" . | nindent 4 }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "flotilla.selector" . | nindent 4 }}
  ports: [{ name: dashboard, port: 80, targetPort: dashboard }]
---
# Students have root in their pods. Only the controller's proxy may connect to these pods, so no student reaches another's cluster.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-students
  namespace: {{ .Release.Namespace }}
  labels: {{- include "flotilla.labels" . | nindent 4 }}
spec:
  podSelector:
    matchExpressions: [{ key: flotilla.dev/student, operator: Exists }]
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "flotilla.selector" . | nindent 14 }}
            matchExpressions: [{ key: flotilla.dev/student, operator: DoesNotExist }]
      ports: [{ port: 7069, protocol: TCP }]
{{- end }}
