-- The running values of the settings that all members of a group must share.
SELECT variable_name AS name, LOWER(variable_value) AS value FROM performance_schema.global_variables
WHERE variable_name IN ('group_replication_group_name', 'group_replication_communication_stack', 'group_replication_gtid_assignment_block_size',
  'group_replication_view_change_uuid', 'group_replication_single_primary_mode', 'group_replication_enforce_update_everywhere_checks',
  'lower_case_table_names')
