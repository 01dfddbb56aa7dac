# A sweep as an indexed job. It needs an image with quorate and your programs, and a volume that all
# pods can write.
# Replace COMMIT with your commit, and DATE with the output of `date +%y%m%d`. So each night has its
# own job, seeds and folder of results.
# A pod that dies is started again, and a pod that finds a violation counts as complete.
# Afterwards run `quorate merge /data/DATE` wherever the volume is mounted.
apiVersion: batch/v1
kind: Job
metadata: {name: sweep-DATE}
spec:
  completionMode: Indexed
  completions: 16
  parallelism: 16
  backoffLimitPerIndex: 3
  podReplacementPolicy: Failed  # the next pod resumes from the result that this one saves
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: sweep
          image: registry.example.com/quorate:COMMIT
          command: [sh, -c]
          args:
            - |
              trap 'kill $!; wait $!; exit 143' TERM  # saves the result, but does not complete
              quorate sweep /app/system.json --for 1h --jobs 2 --commit COMMIT \
                --first-seed DATE000000000 --shard auto/16 --results /data/DATE &
              wait $! || [ $? = 1 ]
          resources: {requests: {cpu: "2"}}
          volumeMounts: [{name: data, mountPath: /data}]
      volumes: [{name: data, persistentVolumeClaim: {claimName: sweep}}]
