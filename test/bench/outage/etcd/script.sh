is_up() { curl -fsm 5 127.0.0.1:2379/health >/dev/null && is_active; }
is_stopped() { ! pgrep -x etcd >/dev/null && ! is_open 2379 && ! is_open 2380; }
is_voting() { is_up && [ "$(etcdctl member list | grep -c 'false$')" = ${#NODES[@]} ]; }
read_raft() { curl -fsm 5 127.0.0.1:2379/debug/vars | grep raft.status; }
print_if_leader() { is_voting && if [[ $(read_raft) = *StateLeader* ]]; then hostname; fi; }

# To the follower with the longest log.
move_leader() {
  local raft own
  raft=$(read_raft) && own=$(cut -d'"' -f6 <<<"$raft") || return
  etcdctl move-leader "$(grep -oP '\w+":{"match":\d+' <<<"$raft" | grep -v "$own" | sort -t: -k3nr | head -1 | cut -d'"' -f1)"
}

# A leader that stops together with its successor waits for a timeout.
restart() {
  local node
  for node in "${NODES[@]}"; do on "$node" stop_node; done
  on_each "${NODES[*]}" start_node
}

roll() {
  local leader node
  leader=$(on_each "${NODES[*]}" print_if_leader) || refuse "a member is not healthy"
  for node in $(all_but "$leader") "$leader"; do
    [ "$node" != "$leader" ] || on "$node" move_leader
    on_each "$(all_but "$node")" await is_voting
    on "$node" restart_node
  done
}
