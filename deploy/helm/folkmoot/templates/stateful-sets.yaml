{{- range $region := .Values.regions }}
{{- include "folkmoot.checkTemporary" (list $ $region) }}
{{- range $isTemporary := ternary (list false true) (list false) (not (empty ($region.temporary).enabled)) }}
{{- /* Not in values.yaml, whose new keys `--reuse-values` leaves out. */}}
{{- $defaults := dict "calls" "off" "log_format" "json" "admin_login" "on" "listen" "0.0.0.0:7443" "gossip" "0.0.0.0:7444" "metrics" "0.0.0.0:7446" }}
{{- if $.Values.certificateSecret }}
{{- $_ := set $defaults "certificate" "/etc/folkmoot/tls/tls.crt" }}
{{- $_ := set $defaults "certificate_key" "/etc/folkmoot/tls/tls.key" }}
{{- end }}
{{- $config := mergeOverwrite $defaults $.Values.config ($region.config | default dict) }}
{{- $name := printf "%s-%v" $.Release.Name $region.name }}
{{- $label := printf "folkmoot/region: %s" (quote $region.name) }}
{{- $pods := dict "nodeSelector" $region.nodeSelector "tolerations" $region.tolerations "resources" $.Values.resources }}
{{- if $isTemporary }}
{{- $name = include "folkmoot.temporarySet" (list $ $region) }}
{{- /* With `folkmoot/region`, these pods would match the selector of the permanent set, which cannot change. */}}
{{- $label = printf "folkmoot/temporary-region: %s" (quote $region.name) }}
{{- range $key, $value := pick $region.temporary "nodeSelector" "tolerations" "resources" }}
{{- $_ := set $pods $key $value }}
{{- end }}
{{- /* Permanent nodes without clients leave them to these. */}}
{{- if eq (toString $config.sessions) "0" }}
{{- $_ := unset $config "sessions" }}
{{- end }}
{{- $config = mergeOverwrite $config ($region.temporary.config | default dict) (dict "votes" "off" "temporary" "on") }}
{{- if and $config.url (not $config.certificate) (not (hasKey $config "acme")) }}
{{- fail "temporary nodes need `certificateSecret`: each would order a certificate, and Let's Encrypt issues 5 a week. If a proxy ends TLS, set `config.acme` to off" }}
{{- end }}
{{- else if hasKey $config "temporary" }}
{{- fail "`temporary` is not for `config`: set `temporary.enabled` in a region" }}
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "folkmoot.labels" $ | nindent 4 }}
spec:
  serviceName: {{ $.Release.Name }}-nodes
  {{- /* An upgrade leaves alone only those fields that the chart never sets. */}}
  {{- if not $isTemporary }}
  replicas: {{ $region.replicas }}
  {{- end }}
  # After a stop of all pods, none becomes ready without a majority.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  updateStrategy:
    type: {{ $.Values.updateStrategy | default "RollingUpdate" }}
    {{- if ne (toString $.Values.updateStrategy) "OnDelete" }}
    rollingUpdate: { partition: {{ ternary 0 $region.partition $isTemporary | default 0 }} }
    {{- end }}
  selector:
    matchLabels: {{- include "folkmoot.selector" $ | nindent 6 }}
      {{ $label }}
  template:
    metadata:
      labels: {{- include "folkmoot.labels" $ | nindent 8 }}
        {{ $label }}
      {{- if $isTemporary }}
        folkmoot/temporary: "true"
      annotations:
        # Otherwise an emptyDir keeps its machine from being removed.
        cluster-autoscaler.kubernetes.io/safe-to-evict: "true"
      {{- end }}
    spec:
      enableServiceLinks: false
      {{- with $.Values.serviceAccountName }}
      serviceAccountName: {{ . | quote }}
      {{- end }}
      automountServiceAccountToken: false
      # A node moves its clients for up to 45 seconds, and then hands over its work.
      terminationGracePeriodSeconds: 90
      securityContext:
        runAsNonRoot: true
        runAsUser: 7443
        fsGroup: 7443
        # Otherwise each start would open the node's keys to the group again.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      {{- with $.Values.image.pullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $pods.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $pods.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "folkmoot.selector" $ | nindent 20 }}
                  {{- include "folkmoot.onlyPermanent" $ | nindent 18 }}
      topologySpreadConstraints:
        {{- range $key := list "topology.kubernetes.io/zone" "kubernetes.io/hostname" }}
        - topologyKey: {{ $key }}
          maxSkew: 1
          whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" (and (not $isTemporary) (has $key ($.Values.mustSpreadOver | default list))) }}
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: {{- include "folkmoot.selector" $ | nindent 14 }}
              {{ $label }}
        {{- end }}
      containers:
        - name: folkmoot
          image: {{ include "folkmoot.image" $ | quote }}
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          command:
            - bash
            - -c
            - | {{- include "folkmoot.script" ($.Files.Get (ternary "files/start-temporary.sh" "files/start.sh" $isTemporary)) | nindent 14 }}
          envFrom:
            - secretRef: { name: {{ $.Values.secret | quote }} }
          env:
            - name: FOLKMOOT_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: FOLKMOOT_JOIN_SECRET
              valueFrom: { secretKeyRef: { name: {{ $.Values.secret | quote }}, key: FOLKMOOT_JOIN_SECRET } }
            - { name: FOLKMOOT_DATA, value: /var/lib/folkmoot/data }
            - { name: FOLKMOOT_REGION, value: {{ $region.name | quote }} }
            - { name: FOLKMOOT_ADVERTISE, value: "$(FOLKMOOT_NAME).{{ include "folkmoot.domain" $ }}:7443" }
            - { name: FOUNDER, value: {{ include "folkmoot.founder" $ | quote }} }
            - { name: FOUNDER_ADDRESS, value: "{{ include "folkmoot.founder" $ }}.{{ include "folkmoot.domain" $ }}:7443" }
            - { name: READY_NODES, value: "{{ $.Release.Name }}-ready.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}:7443" }
            - { name: SITES, value: {{ join " " ($region.sites | default list) | quote }} }
            - name: ZONE
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } }
            {{- range $key, $value := $config }}
            - name: FOLKMOOT_{{ upper $key }}
              {{- /* YAML reads `on` and `off` as booleans, and Helm prints large numbers with an exponent. */}}
              {{- if kindIs "bool" $value }}
              value: {{ ternary "on" "off" $value | quote }}
              {{- else if kindIs "float64" $value }}
              value: {{ int64 $value | quote }}
              {{- else if kindIs "slice" $value }}
              value: {{ join "," $value | quote }}
              {{- else }}
              value: {{ $value | quote }}
              {{- end }}
            {{- end }}
          ports:
            - { name: https, containerPort: 7443, protocol: TCP }
            - { name: quic, containerPort: 7443, protocol: UDP }
            - { name: gossip, containerPort: 7444, protocol: UDP }
            - { name: metrics, containerPort: 7446, protocol: TCP }
          # Joining, or opening a large store, takes a while.
          startupProbe:
            httpGet: { path: /livez, port: metrics }
            periodSeconds: 5
            failureThreshold: 360
          livenessProbe:
            httpGet: { path: /livez, port: metrics }
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: metrics }
            periodSeconds: 5
          resources: {{- toYaml $pods.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/folkmoot }
            - { name: tmp, mountPath: /tmp }
            {{- if $.Values.certificateSecret }}
            - { name: tls, mountPath: /etc/folkmoot/tls, readOnly: true }
            {{- end }}
      volumes:
        {{- if $isTemporary }}
        - { name: data, emptyDir: {} }
        {{- end }}
        # For imports and `backup check --deep`.
        - { name: tmp, emptyDir: {} }
        {{- if $.Values.certificateSecret }}
        - name: tls
          secret: { secretName: {{ $.Values.certificateSecret | quote }} }
        {{- end }}
  {{- if not $isTemporary }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $.Values.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests: { storage: {{ $.Values.storage.size }} }
  {{- end }}
{{- end }}
{{- end }}
