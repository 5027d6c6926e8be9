-- This server's settings, whether it is joining or leaving a group, and the locks that keep it from applying the group's writes.
SELECT @@server_uuid AS id, COALESCE(@@group_replication_group_name, '') AS name, @@group_replication_single_primary_mode AS single,
  @@group_replication_bootstrap_group AS bootstrap, @@group_replication_start_on_boot AS on_boot, @@offline_mode AS offline,
  @@super_read_only AS fenced, COALESCE(@@group_replication_group_seeds, '') AS seeds, @@group_replication_member_weight AS weight,
  (SELECT COUNT(*) FROM performance_schema.threads WHERE name = 'thread/group_rpl/THD_delayed_initialization'
    OR UPPER(processlist_info) LIKE 'START GROUP_REPLICATION%') AS joining,
  (SELECT COUNT(*) FROM performance_schema.threads WHERE UPPER(processlist_info) LIKE 'STOP GROUP_REPLICATION%') AS leaving,
  (SELECT COUNT(*) FROM performance_schema.metadata_locks WHERE object_type = 'GLOBAL' AND lock_type = 'SHARED' AND lock_status = 'GRANTED') +
  (SELECT COUNT(*) FROM performance_schema.threads WHERE name REGEXP '^thread/sql/(slave|replica)_(sql|worker)$'
    AND processlist_state LIKE 'Waiting for % lock') AS locks
