# yaml-language-server: $schema=schemas/campaign.schema.json
# The campaign that CI runs. The job needs Docker, to build and pull the images.
name: nightly
system: system.yaml
time: 1h
matrix:
  - hunt: 30m            # Random loads, faults and crash points, in the simulator.
