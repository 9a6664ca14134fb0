{{- /* After `--reuse-values`, the key can be missing. */}}
{{- if ne (toString .Values.checkBeforeUpgrade) "false" }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-check
  labels: {{- include "folkmoot.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    # A job that has failed stays for its log.
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 240
  # Without the labels of the nodes, so that no service leads to this pod.
  template:
    spec:
      restartPolicy: Never
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 7443
        seccompProfile: { type: RuntimeDefault }
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with (first .Values.regions).nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with (first .Values.regions).tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: check
          image: {{ include "folkmoot.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command:
            - bash
            - -c
            - | {{- include "folkmoot.script" (.Files.Get "files/check.sh") | nindent 14 }}
          env:
            - { name: NODES, value: "{{ include "folkmoot.domain" . }}:7446" }
            - { name: TEMPORARY_NODES, value: "{{ .Release.Name }}-temporary.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}" }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
{{- end }}
