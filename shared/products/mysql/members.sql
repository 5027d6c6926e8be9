-- The group, as this member sees it.
SELECT member_id AS id, member_host AS host, member_state AS state, member_role AS role, INET_ATON(member_version) AS version,
  CAST(COALESCE(count_transactions_in_queue + count_transactions_remote_in_applier_queue, 0) AS SIGNED) AS backlog
FROM performance_schema.replication_group_members LEFT JOIN performance_schema.replication_group_member_stats USING (member_id)
ORDER BY member_host
