language: Java
fixed: --system=system.yaml
syncs:
  log: {site: 'fsync:N.wal:Store.handle/Store.appendToLog'}
  new-log:
    site: fsync:.:Store.handle/Store.syncDirectory
    skip: &name Only POSIX lets a synced file lose its name.
    postpone: &early It completes before anything depends on it.
  first-log: {site: 'fsync:.:Store.main/Store.syncDirectory@f4d952', skip: *name, postpone: *early}
  flush-segment: {site: 'fsync:N.seg:Store.main/Store.writeFile@9d8f50', postpone: *early}
  flush-segment-name: {site: 'fsync:.:Store.main/Store.syncDirectory@6177be', skip: *name, postpone: *early}
  flush-manifest: {site: 'fsync:MANIFEST.tmp:Store.main/Store.writeFile@caf733'}
  flush-manifest-name:
    site: fsync:.:Store.main/Store.syncDirectory@d8dfd0
    skip: &order Only POSIX lets a deletion persist without an earlier rename in its directory.
    postpone: *order
  compaction-segment: {site: 'fsync:N.seg:Store.main/Store.writeFile@9b9ed5', postpone: *early}
  compaction-segment-name: {site: 'fsync:.:Store.main/Store.syncDirectory@00f165', skip: *name, postpone: *early}
  compaction-manifest: {site: 'fsync:MANIFEST.tmp:Store.main/Store.writeFile@953fe8'}
  compaction-manifest-name: {site: 'fsync:.:Store.main/Store.syncDirectory@73fc2f', skip: *order, postpone: *order}
  recovery-segment: {site: 'fsync:N.seg:Store.main/Store.writeFile@73bac5', postpone: *early}
  recovery-segment-name: {site: 'fsync:.:Store.main/Store.syncDirectory@de9791', skip: *name, postpone: *early}
  recovery-manifest: {site: 'fsync:MANIFEST.tmp:Store.main/Store.writeFile@c9e943'}
  recovery-manifest-name: {site: 'fsync:.:Store.main/Store.syncDirectory@31eaba', skip: *order, postpone: *order}
