#!/bin/bash
# Gives conda-forge's RabbitMQ in /opt/conda the user, folders, commands and unit that a distribution's package has: prepare-conda.sh ROOT
set -euo pipefail
root=$1

chroot "$root" useradd --system --user-group --home-dir /var/lib/rabbitmq rabbitmq
chroot "$root" install -d -o rabbitmq -g rabbitmq /var/lib/rabbitmq /var/lib/rabbitmq/mnesia /var/log/rabbitmq /etc/rabbitmq
sed -i 's/^SYS_PREFIX=.*/SYS_PREFIX=/' "$root/opt/conda/lib/rabbitmq/sbin/rabbitmq-defaults"

for command in rabbitmqctl rabbitmq-queues rabbitmq-server rabbitmq-upgrade; do
  cat >"$root/usr/sbin/$command" <<'END'
#!/bin/sh
cd /var/lib/rabbitmq
[ "$(id -u)" != 0 ] || exec runuser -u rabbitmq -- "$0" "$@"
HOME=$PWD LANG=C.UTF-8 PATH=$PATH:/opt/conda/bin exec "/opt/conda/lib/rabbitmq/sbin/${0##*/}" "$@"
END
  chmod 755 "$root/usr/sbin/$command"
done

cat >"$root/usr/lib/systemd/system/rabbitmq-server.service" <<'END'
[Service]
Type=notify
NotifyAccess=all
User=rabbitmq
TimeoutStartSec=600
LimitNOFILE=65536
Restart=on-failure
RestartSec=10
ExecStart=/usr/sbin/rabbitmq-server
ExecStop=/usr/sbin/rabbitmqctl shutdown
SuccessExitStatus=69
END
