name: Faultline
description: Runs a Faultline command, adds its summary to the job's page, and uploads its masked reports.

inputs:
  command:
    description: >
      The command and its options, such as "campaign chaos/nightly.yaml". It is split at white space and wildcards are
      expanded; quotes and other shell syntax have no meaning. Do not pass --out.
    required: true
  out:
    description: Directory for the results, passed as --out. Cache it to keep earlier campaigns and failing builds.
    default: faultline-results
  artifact:
    description: Name of the uploaded artifact. It must be unique within the workflow run.
    default: faultline
  fail-on-verdict:
    description: Whether INVALID and UNKNOWN fail the step. Set it to false for shards that a later job merges.
    default: "true"

outputs:
  exit-code:
    description: 0 for VALID, 1 for INVALID, 2 for UNKNOWN. Any other code means that there is no verdict.
    value: ${{ steps.run.outputs.exit-code }}
  results:
    description: Directory with the summary.md, junit.xml and HTML report of this command; empty if there is no verdict.
    value: ${{ steps.run.outputs.results }}

runs:
  using: composite
  steps:
    - id: before
      shell: bash
      run: |
        echo "java-home=${JAVA_HOME:-}" >>"$GITHUB_OUTPUT"
        java=$(command -v java) || exit 0
        echo "java-bin=$(dirname "$(readlink -f "$java")")" >>"$GITHUB_OUTPUT"
    - id: java
      uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: "25"
        check-latest: true
        settings-path: ${{ runner.temp }}/faultline-maven # Leaves the job's settings.xml and toolchains.xml alone.
    - name: Restore the job's default JDK
      shell: bash
      env:
        PREVIOUS_HOME: ${{ steps.before.outputs.java-home }}
        PREVIOUS_BIN: ${{ steps.before.outputs.java-bin }}
      run: |
        echo "JAVA_HOME=$PREVIOUS_HOME" >>"$GITHUB_ENV"
        [ -z "$PREVIOUS_BIN" ] || echo "$PREVIOUS_BIN" >>"$GITHUB_PATH"
    # Faultline is built from the checkout that contains this action. Its dependencies are cached.
    # Restoring them would overwrite the jars that an earlier step has installed, so that case goes without the cache.
    - id: maven
      shell: bash
      run: |
        [ -d ~/.m2/repository ] || echo "empty=true" >>"$GITHUB_OUTPUT"
    - uses: actions/cache@v5
      if: ${{ steps.maven.outputs.empty == 'true' }}
      with:
        path: |
          ~/.m2/repository
          ~/.m2/wrapper
        key: faultline-maven-${{ runner.os }}-${{ hashFiles('**/pom.xml') }}
        restore-keys: faultline-maven-${{ runner.os }}-
    # Ubuntu restricts the user namespaces that simulated images need. Only a disposable runner's setting is changed.
    - if: ${{ runner.environment == 'github-hosted' && runner.os == 'Linux' }}
      shell: bash
      run: |
        setting=kernel.apparmor_restrict_unprivileged_userns
        if [ "$(sysctl -n "$setting" 2>/dev/null)" = 1 ]; then
          sudo -n sysctl "$setting=0" || echo "::warning::Simulated images require $setting=0."
        fi
    - id: run
      shell: bash
      env:
        JAVA_HOME: ${{ steps.java.outputs.path }}
        COMMAND: ${{ inputs.command }}
        OUT: ${{ inputs.out }}
        FAIL_ON_VERDICT: ${{ inputs.fail-on-verdict }}
      run: PATH=$JAVA_HOME/bin:$PATH exec bash "$GITHUB_ACTION_PATH/run.sh" "$GITHUB_ACTION_PATH/../../../faultline"
    - uses: actions/upload-artifact@v6
      if: ${{ always() && steps.run.outputs.upload != '' }}
      with:
        name: ${{ inputs.artifact }}
        path: ${{ steps.run.outputs.upload }}
        include-hidden-files: true # Nodes may have such files.
