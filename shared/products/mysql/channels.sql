-- Asynchronous replication channels into this member whose receiver or applier runs.
SELECT channel_name AS name
FROM performance_schema.replication_connection_status receiver JOIN performance_schema.replication_applier_status applier USING (channel_name)
WHERE channel_name NOT IN ('group_replication_applier', 'group_replication_recovery')
  AND (receiver.service_state <> 'OFF' OR applier.service_state <> 'OFF')
ORDER BY name LIMIT 3
