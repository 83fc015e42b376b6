# Kubernetes: each pod of an Indexed Job builds your system at one commit and runs one shard of chaos/nightly.yaml.
# The Job completes whatever the verdict, and fails only if a shard could not run.
#
#   kubectl create configmap faultline --from-literal=REPOSITORY=URL --from-literal=COMMIT=SHA \
#     --from-literal=FAULTLINE_REPOSITORY=URL --from-literal=FAULTLINE_REF=SHA
#   kubectl create -f kubernetes.yaml
#
# When the Job has ended, also by a failure or its deadline, merge the shards on a machine that mounts the same volume.
# The merge reports the verdict and writes faultline-results/latest/junit.xml for your CI server. This script also
# removes the merged shards:
#
#   faultline campaign merge shards/* --out faultline-results --keep 14 --keep-size 20GB && code=0 || code=$?
#   [ "$code" -gt 2 ] || rm -r shards
#   exit "$code"
#
# The volume keeps files in which secrets cannot be masked. Run docs/ci/remove-unmasked before you publish a directory,
# and leave out .faultline-builds, which holds the builds of failing runs.
apiVersion: batch/v1
kind: Job
metadata:
  generateName: faultline-nightly-
spec:
  completionMode: Indexed
  completions: 4
  parallelism: 4
  backoffLimitPerIndex: 0 # A failed shard is not retried, and the others continue.
  activeDeadlineSeconds: 18000
  template:
    spec:
      restartPolicy: Never
      # Makes the volume writable. By default, `fsGroup` is not applied to ReadWriteMany volumes.
      initContainers:
        - name: owner
          image: maven:3-eclipse-temurin-25
          command: [chown, "1000:1000", /results]
          securityContext: {runAsUser: 0}
          volumeMounts:
            - name: results
              mountPath: /results
      containers:
        - name: faultline
          image: maven:3-eclipse-temurin-25 # Any image with Git, JDK 25 (25.0.3+), and your build tools.
          securityContext:
            runAsNonRoot: true
            runAsUser: 1000
            # Only hunts and simulated runs of Linux programs need these two. Remove them for other campaigns.
            seccompProfile: {type: Unconfined}
            appArmorProfile: {type: Unconfined} # Kubernetes 1.30 or later.
          envFrom:
            - configMapRef: {name: faultline}
          env:
            - {name: HOME, value: /tmp}
            - {name: MAVEN_OPTS, value: -Duser.home=/tmp}
          command: [sh, -euc]
          # JOB_COMPLETION_INDEX counts from 0. Exit codes 1 and 2 are verdicts, which the merge reports.
          args:
            - |
              git clone "$FAULTLINE_REPOSITORY" /tmp/faultline
              git -C /tmp/faultline checkout "${FAULTLINE_REF:-HEAD}"
              git clone "$REPOSITORY" /tmp/project
              cd /tmp/project
              git checkout "$COMMIT"
              chaos/build.sh
              mkdir -p /results/faultline-results # Its series-state tells the shards what to retest.
              /tmp/faultline/faultline campaign chaos/nightly.yaml --shard-index "$JOB_COMPLETION_INDEX/4" \
                --label "$COMMIT" --against /results/faultline-results \
                --out "/results/shards/$JOB_COMPLETION_INDEX" || [ $? -le 2 ]
          resources:
            requests: {cpu: "2", memory: 4Gi} # Nodes that share a processor time out more often.
            limits: {cpu: "2", memory: 4Gi} # Faultline derives its number of workers from these.
          volumeMounts:
            - name: results
              mountPath: /results
            - name: shm # Simulated disks are in /dev/shm, which has only 64 MB by default.
              mountPath: /dev/shm
      volumes:
        - name: shm
          emptyDir: {medium: Memory}
        - name: results
          persistentVolumeClaim:
            claimName: faultline # Must be ReadWriteMany if the pods run on several machines.
