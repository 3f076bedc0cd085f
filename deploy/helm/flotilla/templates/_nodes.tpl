{{/*
The objects of a cluster with one pod per node. Each is a host, as with `flotilla init` and `flotilla join`.
*/}}
{{- define "flotilla.nodes" -}}
{{- $name := include "flotilla.fullname" . }}
{{- if .Values.clusterFile }}
{{- fail "with podPerNode, clusterFile has no effect: leave it out" }}
{{- end }}
{{- $join := printf "%s-join" $name }}
{{- $old := (lookup "v1" "Secret" .Release.Namespace $join).data | default dict }}
{{- $token := printf "%s.%s" (randAlphaNum 6 | lower) (randAlphaNum 16 | lower) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $join }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "flotilla.labels" . | nindent 4 }}
data:
  # The credentials with which nodes join. The first control plane accepts their current values.
  token: {{ $old.token | default ($token | b64enc) }}
  certificate-key: {{ index $old "certificate-key" | default (randAlphaNum 64 | sha256sum | b64enc) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  namespace: {{ .Release.Namespace }}
  labels: {{- include "flotilla.labels" . | nindent 4 }}
spec:
  # Nodes find each other by this Service's DNS names, even before they are ready.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "flotilla.selector" . | nindent 4 }}
  ports: [{ name: kubelet, port: 10250 }]
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "flotilla.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "flotilla.selector" . | nindent 4 }}
    flotilla.dev/role: cp
  {{- with .Values.service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  ports:
    - name: api
      port: 6443
      {{- with .Values.service.nodePorts.api }}
      nodePort: {{ . }}
      {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-dashboard
  namespace: {{ .Release.Namespace }}
  labels: {{- include "flotilla.labels" . | nindent 4 }}
spec:
  # Each control plane has a dashboard with its own recording. It must stay reachable while an experiment has stopped the API server.
  publishNotReadyAddresses: true
  selector: { statefulset.kubernetes.io/pod-name: {{ $name }}-cp-0 }
  ports: [{ name: dashboard, port: 7069 }]
{{- range $role, $count := dict "cp" .Values.controlPlanes "worker" .Values.workers }}
{{- $isControlPlane := eq $role "cp" }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}-{{ $role }}
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "flotilla.labels" $ | nindent 4 }}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ mul $count $.Values.replicas }}
  # After all of them have failed, etcd needs a quorum before any of them is ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "flotilla.selector" $ | nindent 6 }}
      flotilla.dev/role: {{ $role }}
  {{- if $.Values.persistence.enabled }}
  persistentVolumeClaimRetentionPolicy: { whenDeleted: {{ $.Values.persistence.whenDeleted }}, whenScaled: Retain }
  volumeClaimTemplates:
    - metadata: { name: state }
      spec:
        accessModes: {{ toJson $.Values.persistence.accessModes }}
        {{- with $.Values.persistence.storageClassName }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources: { requests: { storage: {{ $.Values.persistence.size }} } }
  {{- end }}
  template:
    metadata:
      labels:
        {{- include "flotilla.selector" $ | nindent 8 }}
        flotilla.dev/role: {{ $role }}
        {{- with $.Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- with $.Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # The node is powered off, which takes no time.
      terminationGracePeriodSeconds: 10
      {{- with include "flotilla.placement" $ | trim }}{{ . | nindent 6 }}{{ end }}
      # A failed node of the host cluster should take down few nested nodes.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "flotilla.selector" $ | nindent 14 }}
              flotilla.dev/role: {{ $role }}
      containers:
        - name: node
          image: {{ include "flotilla.image" $ }}
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          args:
            - pod-node
            - --nodes-service={{ $name }}-nodes
            - --endpoint={{ $name }}.{{ $.Release.Namespace }}.svc:6443
            - --node-cidr={{ $.Values.ranges.nodes }}
            - --pod-cidr={{ $.Values.ranges.pods }}
            - --service-cidr={{ $.Values.ranges.services }}
            - --failover={{ $.Values.failover }}
            {{- if and $isControlPlane $.Values.ingress.enabled }}
            - --dashboard-url={{ include "flotilla.dashboardUrl" $ }}
            {{- end }}
            {{- if and $isControlPlane $.Values.dashboardTokenSecret }}
            - --dashboard-token-file=/etc/flotilla-dashboard/token
            {{- end }}
          env:
            - { name: FLOTILLA_COMMAND, value: "kubectl exec -it -n {{ $.Release.Namespace }} {{ $name }}-cp-0 -- flotilla" }
            {{- if $isControlPlane }}
            - { name: KUBECONFIG, value: /etc/kubernetes/admin.conf }
            {{- end }}
            {{- with $.Values.env }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - { name: kubelet, containerPort: 10250 }
            - { name: agent, containerPort: 10270 }
            {{- if $isControlPlane }}
            - { name: api, containerPort: 6443 }
            - { name: dashboard, containerPort: 7069 }
            {{- end }}
          # There is no liveness probe: experiments make components fail on purpose, and Flotilla restarts them.
          readinessProbe:
            {{- if $isControlPlane }}
            httpGet: { scheme: HTTPS, port: api, path: /readyz }
            {{- else }}
            tcpSocket: { port: kubelet }
            {{- end }}
            timeoutSeconds: 5
          resources: {{- toYaml $.Values.nodeResources | nindent 12 }}
          securityContext: {{- toYaml $.Values.securityContext | nindent 12 }}
          volumeMounts:
            - { name: join, mountPath: /etc/flotilla-join, readOnly: true }
            {{- if and $isControlPlane $.Values.dashboardTokenSecret }}
            - { name: dashboard-token, mountPath: /etc/flotilla-dashboard, readOnly: true }
            {{- end }}
            {{- range $path := list "etc/kubernetes" "var/lib/etcd" "var/lib/kubelet" "var/lib/flotilla" "var/log" }}
            - { name: state, mountPath: /{{ $path }}, subPath: {{ $path | replace "/" "-" }} }
            {{- end }}
      volumes:
        - { name: join, secret: { secretName: {{ $join }}, defaultMode: 0400 } }
        {{- if and $isControlPlane $.Values.dashboardTokenSecret }}
        - { name: dashboard-token, secret: { secretName: {{ $.Values.dashboardTokenSecret }} } }
        {{- end }}
        {{- if not $.Values.persistence.enabled }}
        - { name: state, emptyDir: {} }
        {{- end }}
{{- end }}
{{- end }}
