sql() { mysql -N --raw -e "$1" 2>/dev/null; }
members() { sql "select $1 from performance_schema.replication_group_members ${2:-}"; }
is_up() { [ "$(members "sum(member_id = @@server_uuid and member_state = 'ONLINE') and avg(member_state = 'ONLINE') > 0.5")" = 1 ]; }
is_stopped() { ! pgrep -x mysqld >/dev/null && ! is_open 3306; }
find_primary() { members member_host "where member_role = 'PRIMARY'" | grep .; }
leave() { sql 'stop group_replication'; }
start_server() { systemctl start "$UNIT" && await sql 'do 0'; }
join() { sql 'start group_replication' && await is_up; }
hand_over() { sql "do group_replication_set_as_primary('$(members member_id "where member_role = 'SECONDARY' limit 1")')"; }
bootstrap() {
  sql 'set global group_replication_bootstrap_group = on; start group_replication'
  sql 'set global group_replication_bootstrap_group = off' && await is_up
}

# The primary leaves last, so it has every write.
restart() {
  local primary node
  primary=$(on "${NODES[0]}" find_primary || on "${NODES[1]}" find_primary) || refuse "there is no primary"
  for node in $(all_but "$primary") "$primary"; do on "$node" 'is_stopped || leave'; done
  on_each "${NODES[*]}" stop_node
  on_each "${NODES[*]}" start_server
  on "$primary" bootstrap
  for node in $(all_but "$primary"); do on "$node" join; done
}

roll() {
  local primary node
  on_each "${NODES[*]}" is_up || refuse "a member is not ONLINE"
  primary=$(on "${NODES[0]}" find_primary)
  for node in $(all_but "$primary") "$primary"; do
    on_each "$(all_but "$node")" await is_up
    [ "$node" != "$primary" ] || on "$node" hand_over
    on "$node" 'leave && stop_node && start_server && join'
  done
}
