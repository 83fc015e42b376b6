# GitLab CI, for a scheduled pipeline: four jobs build your system at this commit and each run one shard of
# chaos/nightly.yaml. A last job merges the results.
# Faultline is built from source. Set the CI/CD variable FAULTLINE_REPOSITORY to the Git URL of a copy of it.
# Optionally, FAULTLINE_REF pins a commit.
# Secrets are masked. Data directories and packet captures cannot be, so they are uploaded only if the environment has
# FAULTLINE_UPLOAD_UNMASKED=true.
#
# A hunt or simulated run of a Linux program needs system calls that Docker's default seccomp profile forbids. A job
# cannot change that, so add these lines to the runner's config.toml:
#
#   [runners.docker]
#     cap_add = ["SYS_PTRACE"]
#     security_opt = ["seccomp:unconfined", "apparmor:unconfined"]
#     shm_size = 2147483648 # Simulated disks are in /dev/shm.
stages: [shards, merge]

.faultline:
  image: maven:3-eclipse-temurin-25 # Any image with Git and JDK 25 (25.0.3+). chaos/build.sh installs the rest.
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" || $CI_PIPELINE_SOURCE == "web"
  before_script: &clone
    - git clone "${FAULTLINE_REPOSITORY:?set it to the Git URL of Faultline}" /tmp/faultline
    - git -C /tmp/faultline checkout "${FAULTLINE_REF:-HEAD}"

# The shards of a Compose project extend this job, to build and pull its images. It needs a privileged runner.
.faultline-with-docker:
  extends: .faultline
  services: ["docker:dind"]
  variables: {DOCKER_HOST: "tcp://docker:2375", DOCKER_TLS_CERTDIR: ""}
  before_script:
    - *clone
    - apt-get update && apt-get install -y docker.io docker-buildx docker-compose-v2

faultline-shard:
  extends: .faultline
  stage: shards
  parallel: 4
  timeout: 3h # The limit of GitLab's hosted runners.
  cache: # Its series-state tells the shards what to retest, and where to continue.
    key: faultline-results
    paths: [faultline-results/]
    policy: pull
  script:
    - chaos/build.sh
    - mkdir -p faultline-results shards
    - code=0
    # A job that reaches its own timeout uploads nothing, so stop before that, with time for the builds above.
    - >
      timeout -k 2m 150m /tmp/faultline/faultline campaign chaos/nightly.yaml --shard "$CI_NODE_INDEX/$CI_NODE_TOTAL"
      --label "$CI_COMMIT_SHORT_SHA" --against faultline-results --out faultline-shard || code=$?
    # Only what has passed this step is in the artifact's path.
    - /tmp/faultline/docs/ci/remove-unmasked faultline-shard
    - if [ -d faultline-shard ]; then mv faultline-shard "shards/$CI_NODE_INDEX"; fi
    - if [ "$code" -gt 2 ]; then mkdir -p "shards/$CI_NODE_INDEX" && touch "shards/$CI_NODE_INDEX/failed"; fi
    - test "$code" -le 2 # Exit codes 1 and 2 are verdicts, which the merge reports.
  artifacts:
    when: always
    access: none # They contain your builds, so only the merge gets them.
    expire_in: 1 day
    paths: [shards/]
    exclude: ["shards/*/latest"] # A symbolic link.

faultline-merge:
  extends: .faultline
  stage: merge
  timeout: 30m
  when: always # A failed or stopped shard makes the campaign UNKNOWN, and its findings are kept.
  resource_group: faultline # Each merge reads the cache that the previous one saved.
  cache: # Earlier campaigns determine which findings are new. It also has the builds of the findings.
    key: faultline-results
    paths: [faultline-results/]
    when: always
  script:
    - code=0
    - /tmp/faultline/faultline campaign merge shards/* --out faultline-results --keep 14 --keep-size 2GB || code=$?
    - if [ "$code" -le 2 ]; then cp -R faultline-results/latest/. campaign; fi
    - find shards -maxdepth 2 -name failed -exec sh -c 'mkdir -p campaign && cp -R "${1%/*}"/2* campaign' sh {} \;
    - exit "$code"
  artifacts:
    when: always
    paths: [campaign/]
    reports:
      junit: campaign/junit.xml
