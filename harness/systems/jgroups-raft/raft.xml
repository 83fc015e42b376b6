<config xmlns="urn:org:jgroups">
  <TCP bind_addr="${host}" bind_port="${port}" port_range="0" diag.enabled="false"/>
  <TCPPING initial_hosts="${hosts}" port_range="0"/>
  <MERGE3 min_interval="500" max_interval="2000"/>
  <FD_ALL3 timeout="2000" interval="500"/>
  <VERIFY_SUSPECT2 timeout="500"/>
  <pbcast.NAKACK2 use_mcast_xmit="false"/>
  <UNICAST3/>
  <pbcast.STABLE/>
  <raft.NO_DUPES/>
  <pbcast.GMS join_timeout="500"/>
  <UFC/>
  <MFC/>
  <FRAG4/>
  <raft.ELECTION/>
  <raft.RAFT members="${members}" raft_id="${node}" log_dir="${data}" log_use_fsync="${fsync}"
             max_log_size="${log_size}"/>
  <raft.REDIRECT/>
</config>
