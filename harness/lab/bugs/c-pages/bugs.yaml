language: C
fixed: --system=system.yaml
syncs:
  journal: {site: 'fsync:journal:main/write_journal'}
  pages: {site: 'fsync:pages:main/write_pages'}
  cleared-journal: {site: 'fsync:journal:main/clear_journal@844327'}
  rolled-back-pages: {site: 'fsync:pages:main/roll_back'}
  recovered-journal: {site: 'fsync:journal:main/clear_journal@048992'}
  directory:
    site: fsync:.:main/open_files
    skip: Only POSIX lets a synced file lose its name.
    postpone: Recovery writes before the store listens.
