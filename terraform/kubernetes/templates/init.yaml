{{- $region := .Values.region }}
# Creates the cluster as soon as controllers in a majority of the regions answer. Every region runs this Job; in an existing cluster
# it only sets `failover`, which the immutable founding file therefore lacks. A Job can't be changed, so each revision of the release has its own.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $region }}-init-{{ .Release.Revision }}
  labels: {{- include "isochrone.labels" (dict "region" $region "kind" "init") | nindent 4 }}
spec:
  backoffLimit: 100
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      labels: {{- include "isochrone.labels" (dict "region" $region "kind" "init") | nindent 8 }}
      {{- with .Values.pod_annotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "isochrone.pod" . | nindent 6 }}
      restartPolicy: OnFailure
      containers:
        - name: init
          {{- include "isochrone.container" . | nindent 10 }}
          args: [init, -f, /etc/isochrone/world.yaml, --timeout, "300"{{ with .Values.failover }}, --failover, {{ . }}{{ end }}]
          env:
            - { name: ISOCHRONE_TLS_CA, value: /etc/isochrone/tls/ca.crt }
            - { name: ISOCHRONE_TLS_CERT, value: /etc/isochrone/tls/node.crt }
            - { name: ISOCHRONE_TLS_KEY, value: /etc/isochrone/tls/node.key }
            - { name: ISOCHRONE_JAVA_OPTS, value: -Xmx256m }
          resources:
            requests: { cpu: 100m, memory: 512Mi }
            limits: { memory: 512Mi }
          volumeMounts: {{- include "isochrone.mounts" . | nindent 12 }}
