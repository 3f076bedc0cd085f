{{/* The pod spec of one of the programs. Its arguments are the program and the chart's values. */}}
{{- define "pod" }}
volumes:
  - name: app
    configMap: {name: shop}
containers:
  - name: {{ .program }}
    image: node:26-alpine
    command: [node, /app/shop.js, {{ .program }}]
    volumeMounts:
      - {name: app, mountPath: /app}
    {{- with .values }}
    env:
      - {name: VERSION, value: {{ quote .version }}}
      - {name: KEEP_OLD_COLUMN, value: {{ quote .keepOldColumn }}}
    {{- end }}
    {{- if ne .program "migrate" }}
    readinessProbe:
      tcpSocket: {port: 8080}
      periodSeconds: 1
    lifecycle:
      preStop:
        sleep: {seconds: 3}
    {{- end }}
{{- end }}
