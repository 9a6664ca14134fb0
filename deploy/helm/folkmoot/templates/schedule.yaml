{{- range $region := .Values.regions }}
{{- include "folkmoot.checkTemporary" (list $ $region) }}
{{- $temporary := $region.temporary | default dict }}
{{- if and $temporary.enabled $temporary.schedule }}
{{- $set := include "folkmoot.temporarySet" (list $ $region) }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $set }}-schedule
  labels: {{- include "folkmoot.labels" $ | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $set }}-schedule
  labels: {{- include "folkmoot.labels" $ | nindent 4 }}
rules:
  {{- if $temporary.autoscaler }}
  - { apiGroups: [autoscaling], resources: [horizontalpodautoscalers], resourceNames: [{{ quote $temporary.autoscaler }}], verbs: [get, patch] }
  {{- else }}
  # kubectl reads the set before it scales it.
  - { apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ $set }}], verbs: [get] }
  - { apiGroups: [apps], resources: [statefulsets/scale], resourceNames: [{{ $set }}], verbs: [get, patch] }
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $set }}-schedule
  labels: {{- include "folkmoot.labels" $ | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $set }}-schedule }
subjects:
  - { kind: ServiceAccount, name: {{ $set }}-schedule, namespace: {{ $.Release.Namespace | quote }} }
{{- range $index, $entry := $temporary.schedule }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $set }}-{{ $index }}
  labels: {{- include "folkmoot.labels" $ | nindent 4 }}
spec:
  schedule: {{ $entry.cron | quote }}
  timeZone: {{ $temporary.timeZone | default "Etc/UTC" | quote }}
  concurrencyPolicy: Replace
  # Without the two deadlines, the job of the evening could run after that of the next morning.
  startingDeadlineSeconds: 900
  successfulJobsHistoryLimit: 1
  jobTemplate:
    spec:
      activeDeadlineSeconds: 900
      # Without the labels of the nodes, so that no service or disruption budget selects this pod.
      template:
        spec:
          restartPolicy: Never
          enableServiceLinks: false
          serviceAccountName: {{ $set }}-schedule
          securityContext:
            runAsNonRoot: true
            runAsUser: 7443
            seccompProfile: { type: RuntimeDefault }
          {{- with $.Values.image.pullSecrets }}
          imagePullSecrets: {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- /* Beside the permanent pods, because the machines for the temporary ones may be gone. */}}
          {{- with $region.nodeSelector }}
          nodeSelector: {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- with $region.tolerations }}
          tolerations: {{- toYaml . | nindent 12 }}
          {{- end }}
          containers:
            - name: scale
              image: {{ required "`schedule` needs `kubectlImage`" $.Values.kubectlImage | quote }}
              {{- if $temporary.autoscaler }}
              # An autoscaler would undo a change of the set itself.
              command: [kubectl, patch, "hpa/{{ $temporary.autoscaler }}", --type=merge, '--patch={"spec":{"minReplicas":{{ int $entry.replicas }}}}']
              {{- else }}
              command: [kubectl, scale, statefulset/{{ $set }}, --replicas={{ int $entry.replicas }}]
              {{- end }}
              resources:
                requests: { cpu: 10m, memory: 64Mi }
                limits: { cpu: 500m, memory: 256Mi }
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: [ALL] }
{{- end }}
{{- end }}
{{- end }}
