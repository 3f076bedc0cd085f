{{/* The objects of one cluster. A Classroom makes them once for each student. */}}
{{- define "flotilla.cluster" -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "flotilla.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "flotilla.labels" . | nindent 4 }}
data:
  # The container applies each change of this file to the running cluster.
  cluster.yaml: |
    {{- $nodes := list }}
    {{- range until (int .Values.controlPlanes) }}{{ $nodes = append $nodes (dict "role" "control-plane") }}{{ end }}
    {{- range until (int .Values.workers) }}{{ $nodes = append $nodes (dict "role" "worker") }}{{ end }}
    {{- $file := dict "kind" "Cluster" "apiVersion" "flotilla.dev/v1alpha1" "runtime" "process" "failover" .Values.failover "nodes" $nodes }}
    {{- mergeOverwrite $file (deepCopy .Values.clusterFile) | toYaml | nindent 4 }}
---
{{- $name := include "flotilla.fullname" . }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "flotilla.labels" . | nindent 4 }}
spec:
  serviceName: {{ $name }}
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels: {{- include "flotilla.selector" . | nindent 6 }}
  {{- if .Values.persistence.enabled }}
  persistentVolumeClaimRetentionPolicy: { whenDeleted: {{ .Values.persistence.whenDeleted }}, whenScaled: Retain }
  volumeClaimTemplates:
    - metadata: { name: state }
      spec:
        accessModes: {{ toJson .Values.persistence.accessModes }}
        {{- with .Values.persistence.storageClassName }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources: { requests: { storage: {{ .Values.persistence.size }} } }
  {{- end }}
  template:
    metadata:
      labels:
        {{- include "flotilla.selector" . | nindent 8 }}
        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      # Nothing in the pod uses the API of the cluster that it runs in.
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      {{- with include "flotilla.placement" . | trim }}{{ . | nindent 6 }}{{ end }}
      containers:
        - name: flotilla
          image: {{ include "flotilla.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [up, --config=/etc/flotilla/cluster.yaml]
          env:
            # How the commands that Flotilla prints begin, and the one that removes the cluster.
            - { name: FLOTILLA_COMMAND, value: "kubectl exec -it -n {{ .Release.Namespace }} {{ $name }}-0 -- flotilla" }
            - { name: FLOTILLA_REMOVAL, value: "{{ .Values.removal | default (printf "helm uninstall %s -n %s" .Release.Name .Release.Namespace) }}" }
            {{- if .Values.ingress.enabled }}
            - { name: FLOTILLAD_DASHBOARD_URL, value: {{ include "flotilla.dashboardUrl" . }} }
            {{- end }}
            {{- if .Values.dashboardTokenSecret }}
            - { name: FLOTILLAD_DASHBOARD_TOKEN_FILE, value: /etc/flotilla-dashboard/token }
            {{- end }}
            {{- with .Values.env }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - { name: api, containerPort: 6443 }
            - { name: dashboard, containerPort: 7069 }
            - { name: services, containerPort: 7080 }
          # There is no liveness probe: experiments make the API fail on purpose, and Flotilla starts again what has died.
          readinessProbe:
            httpGet: { scheme: HTTPS, port: api, path: /readyz }
            timeoutSeconds: 5
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext: {{- toYaml .Values.securityContext | nindent 12 }}
          volumeMounts:
            - { name: state, mountPath: /var/lib/flotilla }
            - { name: cluster-file, mountPath: /etc/flotilla, readOnly: true }
            {{- if .Values.dashboardTokenSecret }}
            - { name: dashboard-token, mountPath: /etc/flotilla-dashboard, readOnly: true }
            {{- end }}
      volumes:
        - { name: cluster-file, configMap: { name: {{ $name }} } }
        {{- with .Values.dashboardTokenSecret }}
        - { name: dashboard-token, secret: { secretName: {{ . }} } }
        {{- end }}
        {{- if not .Values.persistence.enabled }}
        - { name: state, emptyDir: {} }
        {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "flotilla.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "flotilla.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "flotilla.selector" . | nindent 4 }}
  # The dashboard must stay reachable while an experiment has stopped the API server.
  publishNotReadyAddresses: true
  {{- with .Values.service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  ports:
    {{- $nodePorts := .Values.service.nodePorts }}
    {{- range $name, $port := dict "api" 6443 "dashboard" 7069 "services" 7080 }}
    - name: {{ $name }}
      port: {{ $port }}
      targetPort: {{ $name }}
      {{- with get $nodePorts $name }}
      nodePort: {{ . }}
      {{- end }}
    {{- end }}
{{- end }}
