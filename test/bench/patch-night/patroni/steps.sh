is_following() { curl -fsm 5 '127.0.0.1:8008/replica?lag=1MB' >/dev/null; }

stop_node() { systemctl stop patroni; }
start_node() { systemctl start patroni && await is_following; }
