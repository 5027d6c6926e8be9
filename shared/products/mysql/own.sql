-- This server's settings, and whether it is joining or leaving a group.
SELECT @@server_uuid AS id, COALESCE(@@group_replication_group_name, '') AS name, @@group_replication_single_primary_mode AS single,
  @@group_replication_bootstrap_group AS bootstrap, @@group_replication_start_on_boot AS on_boot, @@offline_mode AS offline,
  @@super_read_only AS fenced, COALESCE(@@group_replication_group_seeds, '') AS seeds, @@group_replication_member_weight AS weight,
  (SELECT COUNT(*) FROM performance_schema.threads WHERE name = 'thread/group_rpl/THD_delayed_initialization'
    OR UPPER(processlist_info) LIKE 'START GROUP_REPLICATION%') AS joining,
  (SELECT COUNT(*) FROM performance_schema.threads WHERE UPPER(processlist_info) LIKE 'STOP GROUP_REPLICATION%') AS leaving
