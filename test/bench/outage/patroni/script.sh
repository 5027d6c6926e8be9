query() { setpriv --reuid=postgres /usr/lib/postgresql/*/bin/psql -AtXqc "$1" 2>/dev/null; }
ask_patroni() { curl -fsm 5 "127.0.0.1:8008/$1"; }
is_leader() { ask_patroni primary >/dev/null; }
is_following() {
  ask_patroni 'replica?lag=1MB' >/dev/null && [ "$(query 'select status from pg_stat_wal_receiver')" = streaming ]
}
is_up() { { is_following || { is_leader && [ "$(query 'select pg_is_in_recovery()')" = f ]; }; } && is_active; }
is_stopped() { ! pgrep -x 'postgres|patroni' >/dev/null && ! is_open 5432 && ! is_open 8008; }

# Fails in maintenance mode, and on a member that runs and is not well.
print_if_leader() {
  is_active || return 0
  is_up && [[ $(ask_patroni patroni) != *'"pause": true'* ]] && if is_leader; then hostname; fi
}

# To the replica that has flushed most. patronictl exits 0 also when Patroni refuses.
switch_over() {
  local candidate
  candidate=$(query "select application_name from pg_stat_replication where state = 'streaming' order by flush_lsn desc nulls last limit 1")
  patronictl -c /etc/patroni/config.yml switchover --leader "$(hostname)" --candidate "$candidate" --force | grep Successfully
}

restart() {
  local leader node
  leader=$(on_each "${NODES[*]}" print_if_leader) || refuse "a member lags, or Patroni is paused"
  for node in $(all_but "$leader"); do on "$node" stop_node; done
  on "$leader" restart_node
  on_each "$(all_but "$leader")" start_node
}

roll() {
  local leader node
  leader=$(on_each "${NODES[*]}" 'is_active && print_if_leader') || refuse "a member is not up, or Patroni is paused"
  for node in $(all_but "$leader") "$leader"; do
    [ "$node" != "$leader" ] || on "$node" 'switch_over && await is_following'
    on_each "$(all_but "$node")" await is_up
    on "$node" restart_node
  done
}
