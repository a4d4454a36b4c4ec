{{- $region := .Values.region }}
{{- $labels := include "isochrone.labels" (dict "region" $region "kind" "backup") }}
{{- range $name, $it := .Values.backups }}
{{- $instance := printf "%s-backup-%s" $region $name }}
{{- $nodes := list }}
{{- range $zone := (index $.Values.regions $region).zones }}
{{- $nodes = append $nodes (printf "%s:7400" (include "isochrone.host" (dict "root" $ "server" (printf "%s-%s-0" $region $zone) "region" $region "zone" $zone))) }}
{{- end }}
---
# A backup is a client, so it gets no server's certificate. A second pod would take the backup over from the first.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $instance }}
  labels: {{- $labels | nindent 4 }}
spec:
  replicas: 1
  strategy: { type: Recreate }
  selector:
    matchLabels: { app.kubernetes.io/instance: {{ $instance }} }
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: {{ $instance }}
        {{- $labels | nindent 8 }}
      {{- with $.Values.pod_annotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- with $it.service_account }}
      serviceAccountName: {{ . | quote }}
      {{- end }}
      {{- include "isochrone.podSecurity" $ | nindent 6 }}
      volumes:
        - { name: tmp, emptyDir: { sizeLimit: 1Gi } }
        - { name: secrets, secret: { secretName: {{ $it.secret | quote }}, defaultMode: 0440 } }
        {{- with $it.claim }}
        - { name: backup, persistentVolumeClaim: { claimName: {{ . | quote }} } }
        {{- end }}
      containers:
        - name: backup
          {{- include "isochrone.container" $ | nindent 10 }}
          args: {{ concat (list "backup" "run" "--name" $name "--region" $region) $it.options | toJson }}
          env:
            - { name: ISOCHRONE_ENDPOINTS, value: {{ join "," $nodes | quote }} }
            - { name: ISOCHRONE_TLS_CA, value: /etc/isochrone-secrets/ca.crt }
            - { name: ISOCHRONE_TLS_CERT, value: /etc/isochrone-secrets/backup.crt }
            - { name: ISOCHRONE_TLS_KEY, value: /etc/isochrone-secrets/backup.key }
            - { name: AWS_SHARED_CREDENTIALS_FILE, value: /etc/isochrone-secrets/credentials }
            - { name: ISOCHRONE_JAVA_OPTS, value: -Xmx512m }
          resources:
            requests: { cpu: 250m, memory: 1Gi }
            limits: { memory: 1Gi }
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
            - { name: secrets, mountPath: /etc/isochrone-secrets, readOnly: true }
            {{- if $it.claim }}
            - { name: backup, mountPath: /backup }
            {{- end }}
{{- end }}
{{- if .Values.backups }}
{{- $backups := dict "podSelector" (dict "matchLabels" (dict "app.kubernetes.io/name" "isochrone" "app.kubernetes.io/component" "backup")) }}
{{- $ours := dict "podSelector" (dict "matchLabels" (dict "app.kubernetes.io/name" "isochrone")) }}
---
# Lets backups call nodes. They reach their store through `access.services`.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: isochrone-{{ $region }}-backups
  labels: {{- $labels | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "isochrone.labels" (dict "region" $region) | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from: {{- toYaml (list $backups) | nindent 8 }}
      ports: [{ port: 7400 }]
  egress:
    - to: {{- toYaml (prepend .Values.access.servers $ours) | nindent 8 }}
      ports: [{ port: 7400 }]
{{- end }}
