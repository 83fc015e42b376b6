# Peers hide these losses, unless a majority depends on the node that has crashed.
language: C
fixed: --system=system.yaml
syncs:
  log: {site: 'fsync:log:store'}
  recovered-log: {site: 'fsync:log:recover'}
  directory:
    site: fsync:.:recover
    skip: &name Only POSIX lets a synced file lose its name.
    postpone: *name
