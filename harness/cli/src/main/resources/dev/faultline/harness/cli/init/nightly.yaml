# yaml-language-server: $schema=schemas/campaign.schema.json
# The campaign that CI runs: every combination in `matrix`, each with several random seeds.
name: nightly
system: system.yaml
time: 1h                 # No run starts that would end after this limit.
seeds: 4
duration: 1m
matrix:
  - faults: [kill, pause, [kill, pause]]
  - hunt: 20m            # Random workloads, faults and crash points, in the simulator.
    optional: true       # Skipped, with the reason, if the system cannot be simulated.
