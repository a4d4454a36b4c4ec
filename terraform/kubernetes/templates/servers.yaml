{{- /* One StatefulSet for the controllers, and one for the nodes of each zone. Pods have the same names as servers in ../modules/topology. */}}
{{- $region := .Values.region }}
{{- $it := index .Values.regions $region }}
{{- $sets := list (dict "name" "ctl" "kind" "controller" "zones" $it.zones "replicas" ($it.controllers | default 1)) }}
{{- if not $it.witness }}
{{- range $it.zones }}
{{- $sets = append $sets (dict "name" . "kind" "node" "zones" (list .) "replicas" (include "isochrone.nodesPerZone" (dict "root" $ "region" $region) | atoi)) }}
{{- end }}
{{- end }}
{{- range $set := $sets }}
{{- $name := printf "%s-%s" $region $set.name }}
{{- $said := index $.Values $set.kind }}
{{- $secret := and (eq $set.kind "node") $.Values.node_secret }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "isochrone.labels" (dict "region" $region "kind" $set.kind) | nindent 4 }}
spec:
  serviceName: isochrone-{{ $region }}
  replicas: {{ $set.replicas }}
  podManagementPolicy: Parallel
  # StatefulSets update independently of each other, so with RollingUpdate all zones would restart at once. With OnDelete, an operator
  # replaces pods by deleting them one by one: docs/operating/upgrade.md.
  updateStrategy: { type: OnDelete }
  selector:
    matchLabels: { app.kubernetes.io/instance: {{ $name }} }
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: {{ $name }}
        {{- include "isochrone.labels" (dict "region" $region "kind" $set.kind) | nindent 8 }}
      {{- with $.Values.pod_annotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- with and (eq $set.kind "node") (include "isochrone.nodeAccount" $) }}
      serviceAccountName: {{ . | quote }}
      {{- end }}
      {{- include "isochrone.pod" $ | nindent 6 }}
        {{- with $secret }}
        - name: secrets
          secret: { secretName: {{ . | quote }}, defaultMode: 0440 }
        {{- end }}
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions:
                  - key: topology.kubernetes.io/zone
                    operator: In
                    values:
                      {{- range $set.zones }}
                      - {{ $.Values.zone_label | replace "{zone}" . | quote }}
                      {{- end }}
      topologySpreadConstraints:
        {{- range $key, $otherwise := dict "topology.kubernetes.io/zone" "DoNotSchedule" "kubernetes.io/hostname" "ScheduleAnyway" }}
        - topologyKey: {{ $key }}
          maxSkew: 1
          whenUnsatisfiable: {{ $otherwise }}
          labelSelector: { matchLabels: { app.kubernetes.io/instance: {{ $name }} } }
        {{- end }}
      terminationGracePeriodSeconds: 60
      containers:
        - name: {{ $set.kind }}
          {{- include "isochrone.container" $ | nindent 10 }}
          args: [{{ $set.kind }}, --config, /etc/isochrone/$(SERVER).yaml]
          env:
            - name: SERVER
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            {{- include "isochrone.tlsVariables" $ | indent 12 }}
            {{- range $variable, $value := $.Values.environment }}
            - { name: {{ $variable }}, value: {{ $value | quote }} }
            {{- end }}
          ports:
            {{- if eq $set.kind "node" }}
            - { name: client, containerPort: 7400 }
            - { name: sql, containerPort: 7404 }
            {{- end }}
            - { name: internal, containerPort: 7401 }
            - { name: raft, containerPort: 7402 }
            - { name: http, containerPort: 7403 }
          # A node has no HTTP pages until it has joined, and the first nodes can't join until controllers and nodes of all regions run.
          startupProbe:
            httpGet: { path: /healthz, port: http, scheme: HTTPS }
            periodSeconds: 5
            failureThreshold: 720
          livenessProbe:
            httpGet: { path: /healthz, port: http, scheme: HTTPS }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Not /balancer: while no node has a region lease, pods must still become ready, so that they can be evicted and replaced.
          readinessProbe:
            httpGet: { path: /readyz, port: http, scheme: HTTPS }
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{- toYaml $said.resources | nindent 12 }}
          volumeMounts:
            {{- include "isochrone.mounts" $ | nindent 12 }}
            - { name: data, mountPath: /var/lib/isochrone }
            {{- if $secret }}
            - { name: secrets, mountPath: /etc/isochrone-secrets, readOnly: true }
            {{- end }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $.Values.storage_class }}
        storageClassName: {{ . }}
        {{- end }}
        resources: { requests: { storage: {{ $said.storage }} } }
{{- end }}
