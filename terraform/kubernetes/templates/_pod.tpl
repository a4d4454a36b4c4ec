{{/* Settings of all pods: they don't run as root, write only to mounted volumes, and have no access to the Kubernetes API. */}}
{{- define "isochrone.podSecurity" -}}
automountServiceAccountToken: false
enableServiceLinks: false
{{- with .Values.image_pull_secrets }}
imagePullSecrets: {{- toYaml . | nindent 2 }}
{{- end }}
securityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
{{- end }}

{{/* The same with the files of servers. */}}
{{- define "isochrone.pod" -}}
{{ include "isochrone.podSecurity" . }}
volumes:
  - name: configuration
    projected:
      defaultMode: 0440
      sources:
        - configMap: { name: isochrone-{{ .Values.region }}-founding }
        - configMap: { name: isochrone-{{ .Values.region }} }
        - secret:
            name: {{ .Values.certificates.secret }}
            items:
              - { key: {{ .Values.certificates.ca }}, path: tls/ca.crt }
              - { key: {{ .Values.certificates.client_ca }}, path: tls/client-ca.crt }
              - { key: {{ .Values.certificates.cert }}, path: tls/node.crt }
              - { key: {{ .Values.certificates.key }}, path: tls/node.key }
        {{- with .Values.certificates.revoked }}
        - configMap: { name: {{ . }}, items: [{ key: revoked.crl, path: tls/revoked.crl }] }
        {{- end }}
  - name: tmp
    emptyDir: { sizeLimit: 1Gi }
{{- end }}

{{- define "isochrone.container" -}}
image: {{ .Values.image | default (printf "isochrone:%s" .Chart.AppVersion) }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
{{- end }}

{{/*
Settings of TLS that earlier releases refuse. As variables they change together with the image; the files also reach pods that
still have the old one.
*/}}
{{- define "isochrone.tlsVariables" -}}
{{- $it := .Values.certificates -}}
{{- $any := include "isochrone.host" (dict "root" . "server" "*" "region" "*" "zone" "*") -}}
{{- with $it.server_names | default (ternary (list $any) (list) (eq $it.ca $it.client_ca)) }}
- { name: ISOCHRONE_TLS_SERVER_NAMES, value: {{ join "," . | quote }} }
{{- end }}
{{- if $it.revoked }}
- { name: ISOCHRONE_TLS_CRL, value: tls/revoked.crl }
{{- end }}
{{- end }}

{{- define "isochrone.mounts" -}}
- { name: configuration, mountPath: /etc/isochrone, readOnly: true }
- { name: tmp, mountPath: /tmp }
{{- end }}

{{/* The name of the nodes' service account; empty if they use the default one of the namespace. */}}
{{- define "isochrone.nodeAccount" -}}
{{- $it := .Values.node_service_account -}}
{{- if $it.name }}{{ $it.name }}{{ else if $it.annotations }}isochrone-{{ .Values.region }}-node{{ end -}}
{{- end }}
